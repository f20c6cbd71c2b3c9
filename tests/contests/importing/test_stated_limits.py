"""Only a plain label in a statement sets a limit. Any other line is quoted, in every format."""

import pytest

from contests.importing.formats import convert
from contests.importing.problems.own_limits import add_stated_limits
from runners.agent.packages.icpc.package import read_package
from runners.agent.rules.findings import finding_of
from tests.support.problems.foreign_problems import pairs, write_files

pytestmark = pytest.mark.quick

DEFAULT_MEGABYTES = 2048


@pytest.fixture(params=["folder", "package"])
def read(request, tmp_path):
    """Return the seconds, the megabytes and the warnings of a problem with this statement."""

    def read_statement(text):
        root = tmp_path / "package"
        if request.param == "folder":
            files = pairs("{}.in", "{}.out") | {"statement.md": text}
            notes = convert(write_files(tmp_path / "sum", files), root)
        else:
            files = {"problem.yaml": "name: Sum", "statement/problem.en.md": text}
            write_files(root, files | {"data/secret/1.in": "1\n", "data/secret/1.ans": "3\n"})
            notes = add_stated_limits(root)
        limits = read_package(root).limits
        warnings = [one for one in map(finding_of, notes) if one.gravity == "warning"]
        return limits.time_ms and limits.time_ms / 1000, limits.memory_bytes >> 20, warnings

    return read_statement


@pytest.mark.parametrize(
    ("text", "seconds", "megabytes"),
    [
        ("**Time limit:** 2 seconds, **Memory limit:** 256 MB", 2, 256),
        ("time limit per test\n1.5 s\nmemory limit per test\n1 GB\ninput\nstandard input", 1.5, 1024),
        ("时间限制: 1000ms 内存限制: 128MB", 1, 128),
        ("実行時間制限: 2 sec / メモリ制限: 1024 MB", 2, 1024),
        ("Thời gian chạy: 1 giây\nGiới hạn bộ nhớ: 256 MB", 1, 256),
        ("| Time limit | 0,5 s |\n| Memory limit | 64 MiB |", 0.5, 64),
        ("<p><b>Time limit:</b> 3\u00a0s</p>\n<p><b>Memory limit:</b> 64 MB</p>", 3, 64),
        ("<h1>Sum</h1><p>Time limit: 2 s</p><p>Memory limit: 256 MB</p><p>Add them.</p>", 2, 256),
        ("Sum<br>Time limit: 2 s<br/>Memory limit: 256 MB<br>Add them.", 2, 256),
        ("Time limit: 2 s | Memory limit: 256 MB | Input: stdin", 2, 256),
        ("Execution time limit: 2 seconds", 2, DEFAULT_MEGABYTES),
        ("Time limit: 1 second(s)", 1, DEFAULT_MEGABYTES),
        ("# Oak\n\n> Time limit: 2 s\n> Memory limit: 256 MB\n\nCount the trees.", 2, 256),
        ("Time limit:\n2 s\nMemory limit:\n256 MB", 2, 256),
        ("> Time limit: 2 seconds per test.\n\nYou have 30 seconds.", 2, DEFAULT_MEGABYTES),
        ("A slow program gets Time limit exceeded on test 3.", None, DEFAULT_MEGABYTES),
    ],
)
def test_a_label_is_applied(read, text, seconds, megabytes):
    assert read(f"# Sum\n\n{text}\n") == (seconds, megabytes, [])


@pytest.mark.parametrize(
    ("line", "proposed"),
    [
        ("A router drops a packet if it is late: its time limit is 100 ms.", 0.1),
        ("In the quiz show, the time limit is 30 seconds for each question.", 30),
        ("The robot's memory limit is 64 MB. How many files fit?", 64),
        ("Time limit: 1 second (doubled for Python)", 1),
        ("Time limit: 30 seconds for each question", 30),
        ("Time limit is 3 seconds.", 3),
        ("The sign says: Time limit: 30 seconds.", 30),
        ("Quiz time limit: 30 seconds", 30),
        ('"Time limit: 30 seconds"', 30),
        ("The game has a time limit of 30 seconds.", 30),
        ("比赛的时间限制 30 秒", 30),
        ("Time limit: 1 s for C++, 5 s for Python", None),
        ("Time limit: .5 s", None),
        ("Time limit: 1,000 ms", None),
        ("Time limit: 100 seconds", None),
        ("The race has a time limit of 3 hours.", None),
    ],
)
def test_any_other_line_sets_nothing_and_is_quoted(read, line, proposed):
    seconds, megabytes, [warning] = read(f"# Sum\n\n{line}\n")

    assert (seconds, megabytes) == (None, DEFAULT_MEGABYTES)
    assert (warning.detail, warning.amount, warning.basis) == (f'"{line}"', proposed, "text")


@pytest.mark.parametrize(
    "text",
    [
        "Each round has a\ntime limit: 30 seconds\nfor each question.",
        "Each round has a\ntime limit: 30 seconds.",
        "Time limit: 1 second\n(doubled for Python)",
        "Time limit: 1 s\nPython: 5 s",
        "Time limit: 1 s\n\nPython: 5 s",
    ],
)
def test_a_label_that_other_lines_continue_sets_nothing(read, text):
    seconds, _, [warning] = read(text)

    assert (seconds, warning.kind) == (None, "suggested time limit")
    assert warning.detail.endswith(f'{text.splitlines()[-1]}"')


@pytest.mark.parametrize(
    "text",
    [
        "In the quiz show, the\ntime limit: 30 seconds\nfor each question, and\nmore.",
        "Time limit: 30 seconds\n(doubled for Python and Java, see the rules:\nthey are long)",
        "Time limit: 30 seconds | doubled for Python",
        "## Sample\n\n```\nTime limit: 30 seconds\n```",
        "## Sample\n\n~~~\nTime limit: 30 seconds\n~~~",
        "The sign on the door reads as follows.\n\n> Time limit: 30 seconds",
        "<p>Read the sign.</p>\n<blockquote>\nTime limit: 30 seconds\n</blockquote>",
        "Read the sign.\n\\begin{quote}\nTime limit: 30 seconds\n\\end{quote}",
        "The quiz has these rules:\n\n* Two players\n* Time limit: 30 seconds\n* No help",
        "<p>Its rules:</p><ul><li>Two players</li>\n<li>Time limit: 30 seconds</li></ul>",
    ],
)
def test_a_label_in_a_story_or_a_sample_is_only_proposed(read, text):
    seconds, _, [warning] = read(text)

    assert (seconds, warning.kind, warning.amount) == (None, "suggested time limit", 30)


def test_a_limit_below_the_heading_of_its_column_is_quoted(read):
    seconds, _, [warning] = read("| Time limit | Points |\n|---|---|\n| 3 s | 100 |")

    assert (seconds, warning.kind) == (None, "suggested time limit")
    assert "| 3 s |" in warning.detail


@pytest.mark.parametrize(
    ("name", "text", "is_named"),
    [
        ("constraints.md", "Time limit: 5 s", True),
        ("README.md", "**Time limit:** 5 s", True),
        ("constraints.py", "time_limit = 5", True),
        ("README.md", "Time limit: 2 s", False),
        ("constraints.py", "LIMIT = 5", False),
    ],
)
def test_an_unused_file_with_another_limit_gets_a_warning(tmp_path, name, text, is_named):
    files = pairs("{}.in", "{}.out") | {"statement.md": "Time limit: 2 s", name: text}

    notes = convert(write_files(tmp_path / "sum", files), tmp_path / "package")

    warned = [one.files for one in map(finding_of, notes) if one.gravity == "warning"]
    assert warned == [(name,)] * is_named

"""A problem is ready only if a wrong program fails, a language is left, and its driver is the present one."""

import json
import os
from datetime import timedelta

import pytest
from django.utils import timezone

from contests.features.writing import content
from contests.features.writing.content import Comparison, ModelSolution, PointsRule, Written, WrittenTest, WrittenTests
from contests.features.writing.functions import checks
from contests.features.writing.tests_writer import check_calls, settings_of, write_settings, write_tests
from contests.models import Assignment, ContestOptions
from contests.problems.wrong_programs.finding import weaknesses_of
from contests.problems.wrong_programs.sources import for_interactor
from contests.schedule.kinds import KINDS
from judging import queue
from judging.errors import Refusal
from judging.files import open_file
from judging.models import Verification, VerificationItem
from judging.queue import Report
from judging.verification import wrong_programs
from runners.agent.packages.icpc.package import read_package
from runners.agent.rules.details import details
from runners.agent.rules.hidden_code import NAME_TAKEN, HiddenCode
from runners.agent.rules.taken_names import taken_name
from tests import factories
from tests.support.harness import needs
from tests.support.pages.reading import words
from tests.support.problems import converted_problems
from tests.support.problems.writing import Form
from tests.support.problems.written_problems import compute, files, our_runner, package_in, released_driver, version

pytestmark = pytest.mark.quick

LIST = "/admin/contest/cup/problems/"
WRITE, EDIT = f"{LIST}write", f"{LIST}A/edit?language=en"
CALLS = {"written": Written.FUNCTION, "comparison": Comparison.NUMBERS, "tolerance": 1e-6}
NUMBERS = {"comparison": Comparison.NUMBERS, "tolerance": 1e-6}


def package_of(folder, pairs, **how):
    """The first pair is the sample."""
    rows = [WrittenTest(f"{given}\n", f"{answer}\n", is_sample=not place, points=place) for place, (given, answer) in enumerate(pairs)]
    root = folder / "package"
    root.mkdir()
    write_tests(root, WrittenTests(tuple(rows), **how), was_written=Written.PROGRAM, title="Exercise", files={}, scratch=folder)
    write_settings(root, settings_of(root), limits={"time_limit": 2, "memory": 256})
    return read_package(root)


def weaknesses(package):
    return weaknesses_of(package, own_program="", model=next(package.root.glob("submissions/accepted/model.*"), None))


@pytest.mark.parametrize(
    ("pairs", "how", "expected"),
    [
        ([("1", "1"), ("2", "2")], {}, []),
        ([("", "Hello")], {}, []),
        ([("1", "Yes"), ("2", "Yes")], {}, ["always prints the same answer"]),
        ([("1", "Yes"), ("2", "yes")], {}, []),
        ([("1", "Yes"), ("2", "yes")], {"comparison": Comparison.ANY_CASE}, ["always prints"]),
        ([("1", ""), ("2", "")], {}, ["an empty program"]),
        ([("1", "1"), ("2", ""), ("3", "3")], {}, []),
        ([("1", "1"), ("2", "")], {"points_rule": PointsRule.TESTS}, ["an empty program"]),
        ([("1", "6.674e-11"), ("2", "9.3436e-08")], NUMBERS, ["0 is accepted for 6.674e-11", "always prints"]),
        ([("1", "0.5"), ("2", "0.0"), ("3", "12345678.25")], NUMBERS, []),
        ([("1", "0.5"), ("2", "10000000")], NUMBERS, ["10000001 is accepted for 10000000"]),
        ([("1", "0.5"), ("2", "10000000"), ("3", "2.5")], NUMBERS, []),
        ([("force(1)", "6.674e-11"), ("force(70)", "9.3436e-08")], CALLS, []),
        ([("half(1)", "0.5"), ("half(9)", "4.5")], CALLS | {"tolerance": 0.5}, ["0 is accepted for 0.5"]),
        ([("cosine(0)", "1.0"), ("cosine(90)", "6.123233995736766e-17")], CALLS, ["If that is a rounding error"]),
        ([("sort_days([3, 1])", "None"), ("sort_days([5, 4])", "None")], CALLS, ["in which sort_days does nothing"]),
        ([("twice(1)", "2"), ("twice(2)", "4"), ("show(2)", "None")], CALLS, ["in which show does nothing"]),
        ([("is_odd(1)", "True"), ("is_odd(3)", "True")], CALLS, ["always returns the same value"]),
        ([("f(1)", "5"), ("f(2)", "0"), ("f(3)", "0")], CALLS | {"points_rule": PointsRule.TESTS}, ["always returns"]),
        ([("1", "5"), ("2", "0"), ("3", "0")], {"points_rule": PointsRule.TESTS}, ["always prints"]),
        ([("1", "5"), ("2", "7")], {"points_rule": PointsRule.TESTS}, []),
        ([("is_odd(1)", "True"), ("is_odd(2)", "False")], CALLS, []),
        ([("greet()", "'Hello'")], CALLS, []),
    ],
)
def test_the_answers_alone_show_what_passes(tmp_path, pairs, how, expected):
    found = weaknesses(package_of(tmp_path, pairs, **how))

    assert found.programs == (), "No runner is needed."
    assert len(found.warnings) == len(expected), found.warnings
    assert all(part in warning for part, warning in zip(expected, found.warnings, strict=True)), found.warnings


@pytest.mark.parametrize(("body", "is_tried"), [("return x", True), ("return 0", False), ("pass", False)])
def test_starter_code_that_computes_something_is_tried(tmp_path, body, is_tried):
    package = package_of(tmp_path, [("f(1)", "1"), ("f(2)", "2")], **CALLS)
    folder = package.root / "attachments/template/python3"
    folder.mkdir(parents=True)
    (folder / "main.py").write_text(f"def f(x):\n    {body}\n")

    assert [one.description for one in weaknesses(package).programs] == ["the unchanged starter code"] * is_tried


def test_zero_is_tried_where_the_tests_only_compare(tmp_path):
    package = package_of(tmp_path, [("f(2) < 1", "True"), ("f(3) > 5", "False")], **CALLS)

    assert "a function that always returns 0" in [one.description for one in weaknesses(package).programs]


@pytest.fixture(scope="module")
def sandbox(tmp_path_factory):
    needs.sandbox()
    return converted_problems.Runner(tmp_path_factory.mktemp("runner"), f"w{os.getpid()}")


SORTS = ModelSolution("python3", "def sort_days(days):\n    days.sort()\ndef unused(): return 1\n")
READS = HiddenCode("days = input().split()\n", "sort_days(days)\nprint(*days)\n")
IN_CPP = {"cpp": HiddenCode("#include <cstdio>\n", 'int main() { int n; scanf("%d", &n); printf("%d", sign(n)); }\n')}
SIGN = ModelSolution("cpp", "int sign(int n) {\n  if (n < 0) { return -1; } // }\n  return 1;\n}\n")


@pytest.mark.parametrize(("answers", "warned"), [(("1", "1"), True), (("1", "-1"), False), (("OK", "OK"), False)])
def test_hidden_code_without_a_model_is_judged_by_its_answers(tmp_path, answers, warned):
    package = package_of(tmp_path, list(zip(("5", "7"), answers, strict=True)), written=Written.PART, hidden_code=IN_CPP)

    assert any("always prints" in warning for warning in weaknesses(package).warnings) is warned


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("pairs", "how", "passing"),
    [
        ([("d = [3, 1]\nsort_days(d)\nd", "[1, 3]")], CALLS | {"solution": SORTS}, []),
        ([("d = [3, 1]\nsort_days(d)\nlen(d)", "2")], CALLS | {"solution": SORTS}, ["sort_days does nothing", "always returns"]),
        ([("d = [1, 3]\nsort_days(d)\nd", "[1, 3]")], CALLS, ["sort_days does nothing", "always returns"]),
        ([("1 3", "1 3")], {"written": Written.PART, "hidden_code": {"python": READS}}, ["sort_days does nothing", "always returns"]),
        ([("3 1", "1 3")], {"written": Written.PART, "hidden_code": {"python": READS}, "solution": SORTS}, []),
        pytest.param(
            [("3", "1"), ("5", "1")],
            {"written": Written.PART, "hidden_code": IN_CPP, "solution": SIGN},
            ["always returns"],
            marks=pytest.mark.languages("cpp"),
        ),
    ],
)
def test_a_runner_judges_the_wrong_programs_where_the_answers_cannot_tell(sandbox, tmp_path, pairs, how, passing):
    package = package_of(tmp_path, pairs, **how)
    programs = weaknesses(package).programs

    names = {"python3": "a.py", "cpp": "a.cpp"}
    accepted = [one.description for one in programs if sandbox.judge(package, one.source, names[one.language]).verdict == "Accepted"]

    assert len(programs) > 1
    assert len(accepted) == len(passing), accepted
    assert all(part in description for part, description in zip(passing, accepted, strict=True))


TOTAL = "def total(items):\n    return sum(items)\n"
AROUND_TOTAL = {
    "python": HiddenCode(
        "import sys\nnumbers = list(map(int, input().split()))\nscale = 1\n", "factor = len(numbers)\nprint(max(0, total(numbers)))\n"
    ),
    "java": HiddenCode(
        "package school;\npublic class Main {\n", "public static void main(String[] a) { System.out.println(total(4, 5)); }}\n"
    ),
    "cpp": HiddenCode("#include <cstdio>\nstruct Solution {\n", '};\nint main() { printf("%d", Solution().total(4, 5)); }\n'),
}
JAVA_TOTAL = "static int total(int a, int b) { List<Integer> both = List.of(a, b); return both.get(0) + b; }\n"


def part(name, code, verdict, message=""):
    return pytest.param(name, code, verdict, message, marks=pytest.mark.languages(name.partition(".")[2].replace("py", "python3")))


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("name", "code", "verdict", "message"),
    [
        part(
            "a.py", f"{TOTAL}numbers = [1, 2, 3]\nassert total(numbers) == 6", "Compilation error", f"a.py:3: error: numbers: {NAME_TAKEN}"
        ),
        part(
            "a.py", f"{TOTAL}if __name__ == '__main__':\n    for numbers in ([1], [2]): pass", "Compilation error", "a.py:4: error: numbers"
        ),
        part("a.py", f"{TOTAL}max = 3", "Compilation error", "a.py:3: error: max"),
        part("a.py", "factor = 1\ndef total(items): return sum(items) * factor", "Compilation error", "a.py:1: error: factor"),
        part("a.py", f"import sys\ninput = sys.stdin.readline\nscale = factor = 2\nnumbers = sorted(numbers)\n{TOTAL}", "Accepted"),
        part("a.py", "def total(numbers):\n    numbers = [n for n in numbers]\n    return sum(numbers)", "Accepted"),
        part("a.py", f'"""Sums."""\n# Mine\nfrom __future__ import annotations\n{TOTAL}', "Accepted"),
        part("a.py", "from __future__ import annotations\ndef total(items):\nreturn 1", "Compilation error", "(a.py, line 3)"),
        part("Main.java", f"/* Mine */\nimport java.util.*; // all\n\n{JAVA_TOTAL}", "Accepted"),
        part("Main.java", f"\nimport java.utl.*;\n{JAVA_TOTAL}", "Compilation error", "Main.java:2: error: package java.utl"),
        part("Main.java", f"import java.util.*;\n{JAVA_TOTAL}int x = ;", "Compilation error", "Main.java:3: error"),
        part("a.cpp", "#include <vector>\nusing namespace std;\nint total(int a, int b) { return vector<int>{a}[0] + b; }", "Accepted"),
    ],
)
def test_a_right_part_is_accepted_or_reads_what_to_change(sandbox, tmp_path, *, name, code, verdict, message):
    package = package_of(tmp_path, [("4 5", "9")], written=Written.PART, hidden_code=AROUND_TOTAL)

    judgement = sandbox.judge(package, code, name)

    assert (judgement.verdict, message in judgement.compiler_log) == (verdict, True), judgement.whole_compiler_log


def test_uploaded_calls_have_a_limit_together_that_stored_ones_do_not_count_for(tmp_path):
    path = tmp_path / "call"
    path.write_text(f"size('{'x' * (checks.MAX_BYTES - 99)}')")
    uploads = [content.TestFile(str(number), 1, "call") for number in range(40)]
    tests = WrittenTests(tuple(WrittenTest(upload, "1\n") for upload in uploads), written=Written.FUNCTION)
    paths = {upload.sha256: path for upload in uploads}

    check_calls(tests, tests, paths)
    with pytest.raises(Refusal, match="Test 3: The new calls and values can have 1 MB together"):
        check_calls(tests, WrittenTests(), paths)


@pytest.fixture
def teacher(transactional_db):
    now = timezone.now()
    KINDS["class"].create_options(
        factories.ActivityFactory(slug="cup", opens_at=now - timedelta(hours=1), closes_at=now + timedelta(hours=9))
    )
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


def exercise(teacher, *pairs, **fields):
    form = Form(teacher, WRITE).fill(title="Exercise", text="Write it.", written="function", **fields)
    for number, (call, value) in enumerate(pairs, start=1):
        form.row(number, input=call, output=value)
    form.save()


def notes(teacher):
    return words(teacher.get("/admin/contest/cup/problems/A/preview/"))


def state(teacher):
    return words(teacher.get(LIST))


def judge_trial(sandbox, folder):
    """Do a runner's part for all that a trial has sent in."""
    queue.sweep()
    runner, package = our_runner(), package_in(folder)
    while isinstance(claimed := queue.claim(runner.id), queue.ClaimedJob):
        with open_file(VerificationItem.objects.get(job=claimed.row.id).files.get(role="source").file) as source:
            judgement = sandbox.judge(package, source.read().decode(), "main.py")
        told = factories.stored_file(json.dumps(details(judgement)).encode(), name="details", uploaded_by=runner.id)
        report = Report(verdict=str(judgement.verdict), files=(("details", told.id),))
        queue.report(claimed.row.id, report, token=claimed.row.token, runner=runner.id)
    queue.sweep()
    queue.sweep()


@pytest.mark.exhaustive
def test_pages_tell_of_an_exercise_that_tests_nothing_and_of_one_without_a_language(teacher):
    exercise(teacher, ("sort_days([3, 1])", "None"), ("sort_days([5, 4])", "None"))
    assert "Full points go to a program in which sort_days does nothing." in notes(teacher)
    assert not VerificationItem.objects.exists()

    Form(teacher, EDIT).row(2, input="sort_days([5])", output="[5]").save()
    assert "Full points" not in notes(teacher)
    assert "No language is left" not in words(teacher.get("/admin/contest/cup/"))

    ContestOptions.objects.update(languages=["java"])
    assert "has no language left" in state(teacher)
    assert "No language is left for A." in words(teacher.get("/admin/contest/cup/"))


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_the_trial_warns_of_calls_that_an_empty_function_passes(teacher, sandbox, tmp_path):
    exercise(teacher, ("days = [1, 3]\nsort_days(days)\ndays", "[1, 3]"), solution=SORTS.code)
    assert "Full points" not in notes(teacher)

    judge_trial(sandbox, tmp_path)

    assert "Full points go to a program in which sort_days does nothing." in notes(teacher)
    assert "1 as expected" in state(teacher), "The wrong programs are no solutions."


def test_the_list_offers_to_repeat_a_trial_that_left_out_the_wrong_programs(teacher):
    exercise(teacher, ("days = [1, 3]\nsort_days(days)\ndays", "[1, 3]"), solution=SORTS.code)
    # Earlier releases have stored such trials.
    wrong_ones = VerificationItem.objects.filter(name__startswith=wrong_programs.PREFIX)
    wrong_ones.delete()
    queue.sweep()
    VerificationItem.objects.update(state="kept", found="Accepted")
    Verification.objects.update(state="done", settled_at=timezone.now())
    assert "wrong programs not tried" in state(teacher)

    teacher.post(f"{LIST}try")

    assert wrong_ones.exists()


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_an_exercise_with_the_old_driver_is_marked_and_renewed_with_new_values(teacher, sandbox, tmp_path):
    with released_driver():
        exercise(teacher, ("add(3)\nscore", ""), solution="score = 0\ndef add(n):\n    global score\n    score += n")
    compute(sandbox, tmp_path)
    renew = f"/admin/contests/assignment/{Assignment.objects.get().id}/renew/"
    assert files()["data/sample/001.ans"] == b"0\n"

    assert "all verdicts hold" in words(teacher.get(Form(teacher, EDIT).fill(text="Another text.").save().url))
    assert "It tests function calls as an earlier release did." in state(teacher)
    assert renew.encode() in teacher.get("/admin/contest/cup/").content
    assert "are computed again" in words(teacher.get(renew))

    assert teacher.post(renew).status_code == 302
    compute(sandbox, tmp_path)

    assert files()["data/sample/001.ans"] == b"3\n"
    assert "earlier release" not in state(teacher) + words(teacher.get("/admin/contest/cup/"))
    number = version().number
    assert "needs no renewal" in words(teacher.post(renew))
    assert version().number == number


READS_ROWS = "n = int(input())\nrows = []\nfor i in range(n):\n    rows.append(input())\n"


@pytest.mark.parametrize(
    ("leftover", "taken"),
    [
        ("n = 5\nfor i in range(n): total([i])", None),
        ("row = result = 1", None),
        ("rows += []", None),
        ("def sum(items): return 0", None),
        ("rows, n = [1], 1", "rows"),
        ("print = 3", "print"),
        ("def count(): return n\nn = 5", "n"),
    ],
)
def test_a_name_is_taken_only_if_its_other_value_would_be_read(leftover, taken):
    after = "for i, row in enumerate(rows):\n    result = total(row)\n    print(i, result, sum([result]))\n"

    found = taken_name(TOTAL + leftover, before=READS_ROWS, after=after)

    assert (found and found.name) == taken


@pytest.mark.parametrize(
    ("code", "before", "after", "taken"),
    [
        ("MOD = 1000000007\ndef f(n): return n % MOD", "MOD = 10**9 + 7\n", "print(f(1))", None),
        ("seen = dict()\ndef f(n): return seen.get(n)", "seen = {}\n", "print(f(1))", None),
        ("seen = []\ndef f(n): return seen", "", "seen = []\nprint(f(1))", None),
        ("rows = [1]\nf = lambda row: row", READS_ROWS, "print(f(rows))", "rows"),
        ("rows = [1]\ndef f(row): return row", READS_ROWS, "print(f(rows))\nrows = None", "rows"),
    ],
)
def test_shared_constants_are_free_and_a_later_value_does_not_hide_a_clash(code, before, after, taken):
    found = taken_name(code, before=before, after=after)

    assert (found and found.name) == taken


def test_statements_may_change_the_hidden_variables():
    assert taken_name("rows = [1]\n", before=READS_ROWS, after="print(rows)\n") is None


@pytest.mark.parametrize(("allowed", "chosen"), [((), ["python3"]), (("java", "cpp"), ["cpp"]), (("rust",), [])])
def test_an_interactor_meets_an_empty_program_in_a_language_that_it_takes(allowed, chosen):
    assert [program.language for program in for_interactor(allowed)] == chosen

"""Problems of Hydro, Sinol, BOCA, UOJ and FPS keep their title, limits, points and statement, or are refused with the true reason."""

import base64

import pytest

from contests.importing.formats import Format, format_of
from contests.importing.formats.fps_files import is_fps, split
from runners.agent.errors import Invalid
from runners.agent.packages.features import LIMIT_FACTORS
from runners.agent.rules.language_table import language_of
from tests.support.problems.foreign_problems import ADD, PDF, TESTS, cms, converted, pairs, write_files
from tests.support.problems.other_systems import boca, boca_limits, fps, fps_file, fps_item, hydro, hydro_subtasks, sinol, uoj

PLAIN = pairs("{}.in", "{}.out")
SYSTEMS = {Format.HYDRO: hydro(), Format.SINOL: sinol(), Format.BOCA: boca(), Format.UOJ: uoj(), Format.FPS: fps()}
LOCAL = '#ifndef ONLINE_JUDGE\n#include "debug.h"\n#endif\nint main() {}'
SAMPLE = "<sample_input>{}</sample_input><sample_output>{}</sample_output>"


def data(package):
    return [(case.input.read_text(), case.answer.read_text()) for case in package.cases]


def samples(package):
    return [case.input.read_text() for case in package.cases if case.group == "sample"]


def points(package, depth=1):
    return [share.most for name, share in package.points.shares.items() if name.count("/") == depth]


def files_in(package, folder):
    return {path.name: path.read_bytes() for path in (package.root / folder).rglob("*") if path.is_file()}


def warnings(notes):
    return [note for note in notes.splitlines() if note.startswith("warning:")]


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        *[(files, kind) for kind, files in SYSTEMS.items()],
        (hydro(None), Format.HYDRO),
        (PLAIN | {"config.yml": "subtasks:\n- cases: [{input: 1.in, output: 1.out}]"}, Format.HYDRO),
        (pairs("data/{}.in", "data/{}.out") | {"data/config.yaml": "checker_type: default"}, Format.HYDRO),
        (sinol() | {"config.yml": None}, Format.SINOL),
        (pairs("in/{}.in", "out/{}.out"), Format.PLAIN),
        ({"config.yml": "groups: []\ntime: 1s"}, Format.NATIVE),
        ({"config.yml": "a: [", "tests/1a.in": ""}, Format.NATIVE),
        ({"problem.yaml": "title: Sum", "data/secret/1.in": ""}, Format.NATIVE),
        ({"config.yml": "theme: dark", "a/problem.yaml": ""}, None),
        ({"problem.conf": "[server]"}, None),
    ],
)
def test_a_shared_file_name_is_told_by_its_content(tmp_path, files, expected):
    assert format_of(write_files(tmp_path, files)) is expected


@pytest.mark.parametrize(
    "settings",
    [{"config.yml": "1.in: {timeLimit: 1000}"}, {"problem.yaml": "id: 5"}, {"problem.json": "{}"}, {"problem.xml": "<CATS/>"}],
)
def test_the_settings_of_an_unknown_system_leave_a_plain_folder_with_a_warning(tmp_path, settings):
    package, notes = converted(tmp_path, PLAIN | settings)

    assert data(package) == TESTS
    assert f"warning: {next(iter(settings))} is of a system that Assize does not know" in notes


@pytest.mark.parametrize("saved", [str.encode, lambda text: text.replace("\n", "\r\n").encode("utf-16")], ids=["unix", "windows"])
@pytest.mark.parametrize("kind", SYSTEMS)
def test_title_limits_tests_and_statement_are_carried_over(tmp_path, kind, saved):
    package, notes = converted(tmp_path, {name: saved(text) if isinstance(text, str) else text for name, text in SYSTEMS[kind].items()})

    assert (package.limits.time_ms, package.limits.memory_bytes) == (1500, 256 << 20)
    assert list(dict.fromkeys(data(package))) == TESTS
    assert ("name: sum" if kind is Format.UOJ else "name: Sum") in (package.root / "problem.yaml").read_text()
    assert len(files_in(package, "statement")) == (kind is not Format.UOJ)
    assert warnings(notes) == []


@pytest.mark.parametrize(
    ("files", "subtasks", "tests"),
    [
        (hydro(), [100], [33, 33, 34]),
        (hydro_subtasks(), [30, 70], []),
        (hydro("subtasks: [{id: 2, score: 90, type: min}]", pairs("testdata/a{}-1.in", "testdata/a{}-1.ans")), [5, 90, 5], []),
        (hydro("cases: [{input: 1.in, output: 1.out, score: 10}, {input: 2.in, output: 2.out}]"), [100], [10, 90]),
        (hydro("", pairs("testdata/input{}.txt", "testdata/output{}.txt")), [100], [33, 33, 34]),
        (sinol(), [30, 70], []),
        (sinol("") | {"in/add10.in": "", "out/add10.out": "", "in/add1ocen.in": "", "out/add1ocen.out": ""}, [0, 33, 33, 34], []),
        (uoj(), [99, 1], []),
        (uoj("use_builtin_checker wcmp\npoint_score 10\npoint_score_3 80"), [100], [10, 10, 80]),
        (uoj("use_builtin_checker wcmp\nn_subtasks 2\nsubtask_end_1 2\nsubtask_end_2 3"), [50, 50], []),
        (fps(names=("a.1[10]", "a.2[20]", "b[70]")), [30, 70], []),
    ],
)
def test_points_are_divided_as_in_the_original_system(tmp_path, files, subtasks, tests):
    package, _ = converted(tmp_path, files)

    assert (points(package), points(package, depth=2)) == (subtasks, tests)


@pytest.mark.parametrize("files", [boca(), fps(), sinol("sinol_contest_type: icpc")])
def test_a_problem_without_points_is_passed_or_failed(tmp_path, files):
    package, _ = converted(tmp_path, files)

    assert "pass-fail" in (package.root / "problem.yaml").read_text()


def times(package, name, config):
    """Return each test's time limit for a source of this name."""
    allowance = package.configured(config)
    return [package.declared.limit_factors.limits_of(allowance, language_of(name), case.name).time_ms for case in package.cases]


@pytest.mark.parametrize(
    ("files", "in_c", "in_python"),
    [
        (hydro(""), [1000] * 3, [1000] * 3),
        (hydro_subtasks(second="time: 2500,", more="time_limit_rate: {py.py3: 2}\n"), [1000, 1000, 2500], [2000, 2000, 5000]),
        (sinol("time_limits: {0: 9000, 2: 3000, 2a: 4000}"), [9000, 1500, 4000], [9000, 1500, 4000]),
        (sinol("override_limits: {py: {time_limits: {2: 5000}}}"), [1500] * 3, [1500, 1500, 5000]),
        (uoj("use_builtin_checker wcmp\npoint_score 50\ntime_limit_2 3"), [1500, 3000, 1500], [1500, 3000, 1500]),
        (boca() | {"limits/py2": boca_limits(20), "limits/py3": boca_limits(6)}, [1500] * 3, [3000] * 3),
    ],
)
def test_tests_and_languages_keep_their_own_limits(tmp_path, files, in_c, in_python):
    package, _ = converted(tmp_path, files)

    assert (times(package, "a.c", {}), times(package, "a.py", {})) == (in_c, in_python)
    assert (LIMIT_FACTORS in package.declared.features) == (len({*in_c, *in_python}) > 1)


def test_own_limits_follow_the_configured_limit_and_yield_to_that_of_a_language(tmp_path):
    package, _ = converted(tmp_path, hydro_subtasks(second="time: 2s,", more="time_limit_rate: {py: 2}\n"))
    config = {"limits": {"timeMs": 4000}, "overrideLimits": {"python": {"timeMs": 700}}}

    assert (times(package, "a.c", config), times(package, "a.py", config)) == ([2000, 2000, 4000], [700] * 3)


def test_a_boca_script_that_computes_its_limits_is_not_run(tmp_path):
    package, notes = converted(tmp_path, boca() | {"limits/cpp": "T=1\necho $T\n"})

    assert package.limits.time_ms is None
    assert "warning: These scripts do not just print their limits, and are not run: limits/cpp" in notes


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (hydro("type: objective"), "Hydro problem: It is a quiz"),
        (hydro("", {}), "Hydro problem: It has no tests"),
        (hydro("time: 1s\nmulti_pass: 2"), "multi_pass"),
        (hydro("time: soon"), "time must be like 1s"),
        (hydro_subtasks(first="type: max,"), "type max"),
        (hydro_subtasks(first="if: [2],", second="if: [1],"), "in a circle"),
        (hydro_subtasks() | {"testdata/3.out": None}, "3.out, which is missing"),
        (hydro("checker_type: testlib\nchecker: c.cc"), "c.cc, which is missing"),
        (hydro("time: 1s\nuser_extra_files: [execute.sh]") | {"testdata/execute.sh": ""}, "user_extra_files has execute.sh"),
        (sinol() | {"in/add2a.in": None}, "Sinol package: scores has subtasks without tests in in/: 2"),
        (sinol("") | {"in/add1a.in": None, "in/add2a.in": None}, "only samples"),
        (sinol() | {"out/add1a.out": None}, "out/add1a.out is missing. Generate"),
        (sinol("num_processes: 2") | {"prog/addsoc.cpp": ""}, "several processes"),
        (boca() | {"output/A_2": None}, "BOCA package: output/A_2 is missing"),
        (boca() | {"run/cpp": "./interactor.exe in out"}, "starts an interactor"),
        (uoj("use_builtin_checker ncmp\nwith_implementer on"), "UOJ problem: with_implementer is on, but require/implementer.cpp"),
        (uoj("use_builtin_judger off"), "a judger of its own"),
        (uoj(""), "chk.cpp is missing"),
        (uoj("use_builtin_checker xcmp"), "checker xcmp is not supported"),
        (fps(SAMPLE.format(1, 1), names=()), "FPS problem: It has no tests, at most a sample"),
        (fps("<test_input>4</test_input>"), "lack their test_input or test_output: test3"),
        (fps('<append language="C++">int main() {}</append>'), "only a part of a program"),
        (cms() | {"input/input0.txt": None}, "input/ has input1.txt and input2.txt"),
    ],
)
def test_what_cannot_be_converted_is_refused_with_the_reason(tmp_path, files, reason):
    with pytest.raises(Invalid) as refusal:
        converted(tmp_path, files)

    assert reason in refusal.value.faults[0]


@pytest.mark.parametrize("tests", [pairs("input/input{:02}.txt", "output/output{:02}.txt", 0), pairs("input/{}.in", "output/{}.out", 9)])
def test_the_tests_of_a_cms_task_can_have_other_names(tmp_path, tests):
    settings = {name: text for name, text in cms().items() if not name.startswith(("input", "output"))}

    package, notes = converted(tmp_path, settings | tests)

    assert (data(package), points(package)) == (TESTS, [30, 70])
    assert "do not have CMS's names" in notes


@pytest.mark.parametrize("title", ["007", "No", "1.10"])
@pytest.mark.parametrize(("files", "name"), [(hydro(), "problem.yaml"), (sinol(), "config.yml"), (cms(), "task.yaml")])
def test_a_title_stays_as_it_is_written(tmp_path, files, name, title):
    package, _ = converted(tmp_path, files | {name: files[name].replace("Sum", title)})

    assert f"name: '{title}'" in (package.root / "problem.yaml").read_text()


def test_a_hydro_statement_gets_its_pictures_and_attachments_but_no_solution(tmp_path):
    text = "![map](file://the%20map.png?type=additional_file) [Big](file://big.zip)\n\n```input1\n1 2\n```\n"
    public = {f"additional_file/{name}": name for name in ("the map.png", "big.zip", "std.cpp", "题解.pdf")}
    files = hydro() | public | {"problem_en.md": text, "problem_zh.md": "@[pdf](file://zh.pdf)", "additional_file/zh.pdf": PDF}

    package, _ = converted(tmp_path, files | {"problem.yaml": "title: \tSum", "solution/1.md": "Add."})

    assert files_in(package, "statement") == {
        "problem.en.md": b"![map](en-md-1.png) Big (`big.zip`)\n\n\n**Input 1**\n\n```\n1 2\n```\n",
        "en-md-1.png": b"the map.png",
        "problem.zh.pdf": PDF,
    }
    assert list(files_in(package, "attachments")) == ["big.zip"]


def test_a_sinol_package_shows_its_statements_and_group_0_only(tmp_path):
    more = {"doc/addzad-en.pdf": PDF + b"en", "doc/addopr.pdf": PDF + b"editorial", "dlazaw/tool.py": ADD}
    unscored = {"in/add1ocen.in": "5 5\n", "out/add1ocen.out": "10\n"}

    package, _ = converted(tmp_path, sinol("title_en: Total") | more | unscored)

    assert files_in(package, "statement") == {"problem.pl.pdf": PDF, "problem.en.pdf": PDF + b"en"}
    assert "en: Total\n  pl: Sum" in (package.root / "problem.yaml").read_text()
    assert (samples(package), list(files_in(package, "attachments"))) == (["1 2\n"], ["tool.py"])


def test_the_compiler_flags_of_a_sinol_package_get_a_warning(tmp_path):
    _, notes = converted(tmp_path, sinol("extra_compilation_args: {cpp: -DLARGE}"))

    assert warnings(notes) == ["warning: Submissions in cpp are compiled without these flags of extra_compilation_args: -DLARGE."]


def test_only_the_first_extra_tests_of_uoj_are_samples(tmp_path):
    files = uoj("use_builtin_checker ncmp\nn_ex_tests 3\nn_sample_tests 1\nmemeory_limit 1") | pairs("ex_t{}.in", "ex_t{}.out")

    package, notes = converted(tmp_path, files | {"download/a.txt": "a", "require/secret.h": ""})

    assert (samples(package), list(files_in(package, "attachments"))) == (["1 2\n"], ["a.txt"])
    assert "no effect here: memeory_limit" in notes


@pytest.mark.parametrize(
    "files", [uoj() | {"std.cpp": LOCAL}, hydro() | {"std/a.cpp": LOCAL}, fps(f'<solution language="C++">{LOCAL}</solution>')]
)
def test_a_solution_from_an_online_judge_gets_its_macro(tmp_path, files):
    package, _ = converted(tmp_path, files)

    assert list(files_in(package, "submissions/accepted").values()) == [f"#define ONLINE_JUDGE 1\n{LOCAL}".encode()]


def test_a_boca_checker_that_needs_other_files_gets_a_warning(tmp_path):
    _, notes = converted(tmp_path, boca() | {"compare/cpp": '#!/bin/bash\n../checker.exe "$3" "$1" "$2" && exit 4\nexit 6'})

    assert "warning: compare/cpp is a checker that cannot be run here" in notes


def test_an_fps_statement_gets_its_pictures_formulas_and_sample(tmp_path):
    picture = f"<img><src>http://oj.example/a.gif</src><base64>{base64.b64encode(b'GIF').decode()}</base64></img>"
    description = '<img src="http://oj.example/a.gif"> $a<1$ costs $5 or $6 <code>$b$</code>'

    package, _ = converted(tmp_path, fps(picture + SAMPLE.format("5 5", "10"), description=description))

    assert files_in(package, "statement") == {
        "problem.en.html": b'<h2>Description</h2>\n\n<img src="picture-1.gif"> \\(a<1\\) costs $5 or $6 <code>$b$</code>\n',
        "picture-1.gif": b"GIF",
    }
    assert samples(package) == ["5 5"]


def test_an_fps_sample_that_holds_several_is_printed_and_not_judged(tmp_path):
    package, _ = converted(tmp_path, fps(SAMPLE.format("样例1\n1 2", "样例1\n3"), description="[md]**求和**[/md]"))

    assert samples(package) == []
    assert "**求和**\n\n<h2>样例</h2>\n\n<pre>样例1\n1 2</pre>" in files_in(package, "statement")["problem.zh.md"].decode()


@pytest.mark.parametrize("encoding", ["UTF-8", "GBK", "UTF-16"])
def test_an_fps_file_is_split_into_one_folder_for_each_problem(tmp_path, encoding):
    items = [fps_item(title=title) for title in ("求和", "../A/B", "求和")]
    path = tmp_path / "set.xml"
    path.write_bytes(("\n" + fps_file(*items, encoding=encoding)).encode(encoding))

    folders = split(path, tmp_path / "split", most=3)

    assert is_fps(path)
    assert [(folder.name, format_of(folder)) for folder in folders] == [(name, Format.FPS) for name in ("求和", "A B", "求和-2")]


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        (fps_file(), "has no problem"),
        (fps_file(fps_item(), fps_item()), "limit of 1 problems"),
        (fps_file(fps_item())[:-20], "not readable XML"),
        (fps_file(fps_item("<a>" * 30 + "</a>" * 30)), "20 levels"),
        (fps_file(fps_item(), encoding="zip"), "unknown encoding"),
        ('<!DOCTYPE fps [<!ENTITY a "b">]><fps>&a;</fps>', "entities"),
    ],
    ids=range(6),
)
def test_an_fps_file_that_cannot_be_split_is_refused(tmp_path, text, reason):
    with pytest.raises(Invalid, match=reason):
        split(write_files(tmp_path, {"set.xml": text}) / "set.xml", tmp_path / "split", most=1)

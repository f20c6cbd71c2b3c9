"""From the button through the reference runner's sandbox to the result on the page."""

import json

import pytest

from tests.support.pages.reading import attributes, texts, words
from tests.support.scenes.runs import ADD, SECRET, SUM

pytestmark = pytest.mark.sandbox

ECHO = "import sys\nsys.stdout.write(repr(sys.stdin.read()))\n"
STANDARD = {
    "config.yml": "limits: {timeMs: 1000, memoryBytes: 134217728}\nchecker: {source: checker.py, language: python3}\n"
    "groups:\n- {group: 1, points: 0, examples: true}\n- {group: 2, points: 100}\n",
    "checker.py": "import sys\nassert open(sys.argv[1]).read() == '1 2\\n'\n"
    "print('OK' if open(sys.argv[2]).read() == 'any\\n' else 'WRONG')\n",
    "tests/1a.in": "1 2\n",
    "tests/1a.out": "3\n",
    "tests/2a.in": SECRET,
    "tests/2a.out": "987655\n",
}
# It fails, and with it the run, on any input but the samples'.
VALIDATOR = "import sys\nassert open(sys.argv[1]).read() in ('1 2\\n', '-4 11\\n')\nsys.exit(42 if input() == 'any' else 43)\n"


@pytest.fixture
def ran(lesson, tools):
    """`ran(code)`: the result as the page's script gets it."""

    def result(code, **more):
        address = lesson.start(code, **more)
        transcript = lesson.work(tools)
        assert SECRET.split()[0] not in json.dumps(transcript)
        return lesson.read(address)

    return result


@pytest.mark.exhaustive
def test_samples_are_compared_as_they_are_judged_and_the_difference_is_marked(lesson, ran):
    page = ran("print(sum(abs(int(word)) for word in input().split()))")
    assert texts(page, "summary") == ["Sample 1: Passed", "Sample 2: Wrong answer"]
    assert "Samples passed: 1 of 2" in words(page)
    assert "Expected 7, found 15 in line 1" in words(page)
    assert texts(page, "mark") == ["7", "15"]

    tolerant = {"data/test_group.yaml": "output_validator_args: [float_tolerance, '0.01']\n", "data/sample/1.ans": "0.333\n5\n"}
    lesson.add(SUM | tolerant)
    assert "Expected 5, found 6 in line 2" in words(ran("print(1 / 3)\nprint(6)", problem="B"))


@pytest.mark.exhaustive
def test_own_input_arrives_as_a_test_would(ran):
    page = ran(ECHO, own="\r\nłódź 2\r\n3")
    assert texts(page, "[data-summary]") == ["Finished"]
    assert texts(page, "[data-output]") == [r"'\nłódź 2\n3\n'"]
    assert texts(ran(ECHO, own=""), "[data-output]") == ["''"]


@pytest.mark.exhaustive
def test_errors_name_their_lines_without_the_paths_of_the_sandbox(ran):
    crash = ran("s=0\n\n\ns+=input()\n", own="1")
    assert texts(crash, "[data-summary]") == ["Runtime error"]
    assert "unsupported operand type(s) for +=: 'int' and 'str'" in words(crash)
    assert texts(crash, "[data-line='4']") == ['"main.py", line 4']

    typo = ran("x = 1\nprint(x\n")
    assert texts(typo, "[data-summary]") == ["Compilation error"]
    assert attributes(typo, "[data-line]", "data-line") == ["2"]
    assert "/box" not in words(crash) + words(typo)


@pytest.mark.exhaustive
@pytest.mark.languages("c")
def test_an_included_grader_is_compiled_with_the_program_and_its_lines_are_no_links(lesson, ran):
    grader = '#include <stdio.h>\nint add(int, int);\nint main() { int a, b; scanf("%d %d", &a, &b); printf("%d\\n", add(a, b)); }\n'
    lesson.add(SUM | {"include/c/grader.c": grader})
    in_c = {"problem": "B", "language": "c"}

    assert texts(ran("int add(int a, int b) { return a + b; }", own="30 12", **in_c), "[data-output]") == ["42"]
    assert set(texts(ran("\nint add(int a, int b) { return c; }", **in_c), "[data-line]")) == {"./submitted.c:2"}


@pytest.mark.exhaustive
@pytest.mark.parametrize("files", [STANDARD, SUM | {"output_validator/check.py": VALIDATOR}], ids=["standard-io", "icpc"])
def test_a_checker_judges_the_samples_and_never_gets_own_input(lesson, ran, files):
    lesson.add(files)

    assert texts(ran("print('any')", problem="B"), "summary")[0] == "Sample 1: Passed"
    assert "The checker rejected your output." in words(ran(ECHO, problem="B"))
    assert texts(ran(ADD, own="5 6", problem="B"), "[data-summary], [data-output]") == ["Finished", "11"]


@pytest.mark.exhaustive
def test_a_sample_that_the_page_hides_behind_another_text_is_not_run(lesson, ran):
    lesson.add(SUM | {"data/sample/1.in": SECRET, "data/sample/1.in.statement": "two numbers\n"})

    page = ran(ECHO, problem="B")

    assert texts(page, "summary") == ["Sample 2: Wrong answer"]
    assert "Samples that were not run: 1" in words(page)


@pytest.mark.exhaustive
def test_a_run_is_short_whatever_the_problem_allows(lesson, ran, monkeypatch):
    lesson.add(SUM | {"problem.yaml": SUM["problem.yaml"].replace("time_limit: 1", "time_limit: 600")})
    monkeypatch.setattr("runners.agent.jobs.team_run.transcript.LONGEST_MS", 200)
    endless = ran("print('begun', flush=True)\nwhile True: pass", problem="B")
    assert texts(endless, "summary, [data-output]") == ["Sample 1: Stopped", "begun"]

    monkeypatch.setattr("runners.agent.jobs.team_run.kind.ALL_INPUTS_SECONDS", 0.2)
    assert texts(ran("import time\ntime.sleep(600)", own="", problem="B"), "[data-summary]") == ["Stopped"]

    monkeypatch.setattr("runners.agent.jobs.team_run.kind.COMPILE_SECONDS", 0)
    assert "Compiling took more than" in words(ran("print('slow to compile')", problem="B"))

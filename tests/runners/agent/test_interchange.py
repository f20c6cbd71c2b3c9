"""`standard-io@1` packages that are made for other runners of the protocol are judged the same here."""

import io
import os

import pytest

from runners.agent.engines.verify import verify
from runners.agent.errors import InfrastructureFailure, Invalid
from runners.agent.packages.standard_io.package import read_package
from runners.agent.sandbox import BoxSettings
from tests.support.runner.judging import PLAIN, SUM

PUBLISHED = """format: standard-io
version: 1
limits: {timeMs: 1000, memoryBytes: 268435456}
overrideLimits:
  python: {timeMs: 3000}
groups:
  - {group: 0, points: 0, examples: true}
  - {group: 1, points: 40}
  - {group: 2, points: 60, limits: {timeMs: 2000}}
checker: {source: checker/checker.py, language: python}
modelSolutions:
  - {source: solutions/model.cpp, language: cpp}
  - {source: solutions/model.py, language: python}
calibration:
  time: {factor: 3, add: 0, roundTo: 100}
  memory: {factor: 1, add: 16777216, roundTo: 1048576}
extraCompilationFiles: [library/adding.h]
"""
"""Every key of the published format, except the interactor's."""

TESTS = {"0a": ("1 2\n", "3\n"), "1a": ("20 22\n", "42\n"), "2a": ("5 5\n", "10\n")}
CHECKER = """import sys
task, said, wanted = (open(name).read().split() for name in sys.argv[1:4])
if said == wanted: print('OK')
elif said == ['half']: print('OK\\nnearly\\n50')
elif said == ['fails']: print('OK'); sys.exit(3)
elif said == ['much']: print('OK\\n\\n101')
else: print('WRONG\\nthis is not the sum\\n100')
"""
FILES = {
    "checker/checker.py": CHECKER,
    "library/adding.h": "inline int add(int a, int b) { return a + b; }\n",
    "solutions/model.cpp": """#include <iostream>
#include "adding.h"
int main() { int a, b; std::cin >> a >> b; std::cout << add(a, b); }
""",
    "solutions/model.py": "print(sum(map(int, input().split())))\n",
}


@pytest.fixture
def published(package):
    return package(PUBLISHED, TESTS, FILES)


@pytest.mark.quick
def test_every_key_of_the_published_format_is_known(published):
    (published / "statement.en.md").write_text("Add.")

    assert read_package(published).notes == ()


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("said", "verdict", "score"),
    [("sum(map(int, input().split()))", "Accepted", 100), ("'half'", "Partial", 50), ("0", "Wrong answer", 0)],
)
def test_a_checker_says_its_judgement_in_words(published, judge, said, verdict, score):
    judgement = judge(published, "python", "a.py", f"print({said})")

    assert (judgement.verdict, judgement.score) == (verdict, score)


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize(("said", "why"), [("fails", "ended with 3"), ("much", "from 0 to 100: '101'")])
def test_a_checker_that_fails_after_its_word_has_judged_nothing(published, judge, said, why):
    with pytest.raises(InfrastructureFailure, match=why):
        judge(published, "python", "a.py", f"print('{said}')")


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_submission_is_compiled_with_the_packages_files(published, judge):
    assert judge(published, "cpp", "a.cpp", FILES["solutions/model.cpp"]).verdict == "Accepted"


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_participant_cannot_put_a_file_in_the_place_of_the_packages(package, judge):
    library = "int secret() { return 7; }\n"
    root = package(PLAIN + "extraCompilationFiles: [library/lib.cpp]\n", {"1a": ("", "7")}, {"library/lib.cpp": library})
    main = '#include <cstdio>\nint secret();\nint main() { std::printf("%d", secret()); }\n'

    assert judge(root, "cpp", "a.cpp", main).verdict == "Accepted"
    assert judge(root, "cpp", "lib.cpp", main).verdict == "Accepted", "an honest program may have any name"
    assert judge(root, "cpp", "lib.cpp", main + "int secret() { return 8; }\n").verdict == "Compilation error"


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("cpp")
def test_the_model_solutions_are_verified(published, tmp_path):
    out = io.StringIO()

    assert verify(published, BoxSettings(tmp_path / "work" / "scratch", f"v{os.getpid()}"), out) == 0, out.getvalue()
    assert "ok   solutions/model.cpp: Accepted" in out.getvalue()
    assert "ok   solutions/model.py: Accepted" in out.getvalue()


INTERACTOR = """import sys
given, word, answer = sys.argv[1:4]
assert open(given).read() == '' and open(answer).read() == ''
said = input()
open(word, 'w').write({'right': 'OK\\n', 'half': 'OK\\n\\n50\\n'}.get(said, 'WRONG\\n'))
"""


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize(("said", "verdict", "score"), [("right", "Accepted", 10), ("half", "Partial", 5), ("x", "Wrong answer", 0)])
def test_an_interactor_writes_its_judgement_to_a_file_and_needs_no_tests_of_the_package(package, judge, said, verdict, score):
    config = "limits: {timeMs: 500, memoryBytes: 67108864}\ngroups: [{group: 1, points: 10, tests: 2}]\n"
    config += "interactor: {source: interactor/talk.py, language: python}\n"
    judgement = judge(package(config, {}, {"interactor/talk.py": INTERACTOR}), "python", "a.py", f"print('{said}')")

    assert (judgement.verdict, judgement.score) == (verdict, score)
    assert [one.test.name for one in judgement.tests] == ["1a", "1b"]


@pytest.mark.quick
@pytest.mark.parametrize("source", ["../outside.py", "/etc/passwd", "checker/none.py", "checker", "x" * 290])
def test_a_path_begins_at_the_packages_root_and_never_leads_out_of_it(package, source):
    config = PLAIN + f"checker: {{source: {source}, language: python}}\nextraCompilationFiles: [{source}]\n"
    root = package(config, SUM, {"checker/c.py": ""})
    (root.parent / "outside.py").write_text("")

    with pytest.raises(Invalid) as caught:
        read_package(root)

    assert len(caught.value.faults) == 2


@pytest.mark.quick
@pytest.mark.parametrize("source", [".", "solutions/none.py"])
def test_a_model_solution_that_is_missing_is_a_note(package, source):
    read = read_package(package(PLAIN + f"modelSolution: {{source: {source}, language: python}}\n"))

    assert read.notes == (f"config.modelSolutions: {source} is no file of the package",)


@pytest.mark.quick
def test_a_key_that_means_nothing_is_a_note_in_a_package_and_a_fault_in_a_jobs_configuration(package):
    read = read_package(package(PLAIN + "colour: red\n", SUM, {"tests/README": ""}))

    assert read.notes[:2] == ("config: unknown key 'colour'", "tests/README: not a test: tests are called like 1a.in and 1a.out")
    assert read.configured({}).max_score == 100
    with pytest.raises(Invalid, match="unknown key 'shape'"):
        read.configured({"shape": "round"})


def test_a_problem_with_a_checker_needs_no_answers(package):
    config = PLAIN + "checker: {source: checker/check.py, language: python}\n"
    folder = package(config, SUM, {"checker/check.py": "print('OK')"})
    for answer in folder.glob("tests/*.out"):
        answer.unlink()

    assert {test.answer for test in read_package(folder).tests} == {None}

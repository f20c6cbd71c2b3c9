"""What the versions of the ICPC format have beside tests and validators, by real programs in the real box."""

import io
import os
import zipfile

import pytest

from runners.agent.engines.icpc.engine import IcpcEngine
from runners.agent.engines.verify import verify
from runners.agent.errors import InfrastructureFailure, Unjudgeable
from runners.agent.packages.formats import unpacked
from runners.agent.packages.icpc.package import read_package
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.judgement import Submission
from runners.agent.sandbox import BoxSettings
from runners.agent.sandbox.memfd import Blob, holding
from tests.runners.agent.icpc import ADD, NEW, legacy, new, scoring
from tests.support.runner.judging import never

pytestmark = pytest.mark.sandbox
SUBTRACT = "a, b = map(int, input().split())\nprint(b - a)\n"


@pytest.fixture(scope="module")
def cache(tmp_path_factory):
    return Cache(tmp_path_factory.mktemp("icpc") / "cache").open()


def packed(files):
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for name, text in files.items():
            if text is not None:
                archive.writestr(name, text)
    buffer.seek(0)
    return buffer


@pytest.fixture
def judge(sandbox, installations, cache, tmp_path):
    """`judge(files, source)`: the judgement of a submission by a zipped package of these files."""
    tools = Tools(sandbox, installations, cache)
    made = iter(range(100))

    def judged(files, source, language="python3", name="a.py", config=None):
        folder = tmp_path / f"package{next(made)}"
        package = read_package(folder, notes=unpacked(packed(files), folder))
        blob = Blob.of(source.encode() if isinstance(source, str) else source)
        with holding(blob):
            return IcpcEngine(Executor(tools, never)).judge(package, config or {}, Submission(blob, name, language))

    return judged


DRAFT = NEW.replace("2025-09", "2023-07-draft")


@pytest.mark.exhaustive
def test_a_package_of_2023_07_draft_is_judged(judge):
    source = "import sys\nprint(sum(map(int, input().split())) if sys.argv[1:] in ([], ['-n', '3']) else 0)\n"
    files = new(**{"data/secret/1.args": "-n 3\n", "data/sample/statement/9.in": "no test\n", "data/sample/statement/9.ans": "\n"})
    files |= {
        "problem.yaml": DRAFT + "author: somebody\nverified: yes\n",
        "data/testdata.yaml": "output_validator_args: float_tolerance 0.1\n",
    }

    assert judge(files | {"data/secret/1.ans": "42.05\n"}, source).verdict == "Accepted"
    assert judge(files | {"data/secret/1.ans": "60\n"}, source).verdict == "Wrong answer"


@pytest.mark.exhaustive
def test_a_package_with_samples_only_is_judged_by_them(judge):
    files = {name: text for name, text in legacy().items() if not name.startswith("data/secret")}

    assert [(one.verdict, one.score) for one in (judge(files, ADD), judge(files, "print(0)"))] == [("Accepted", 1), ("Wrong answer", 0)]


@pytest.mark.exhaustive
def test_constants_stand_in_programs_and_settings_but_not_in_tests(judge):
    check = "import sys\nassert sys.argv[4:] == ['7']\nsys.exit(42 if int(sys.stdin.read()) <= {{most}} and '{{odd}}'[0] == '{' else 43)\n"
    files = new("constants: {most: 7}\n", **{"output_validator/v.py": check, "include/python3/limits.py": "MOST = {{most}}\n"})
    files |= {"data/test_group.yaml": "output_validator_args: ['{{most}}']\n", "data/secret/1.in": "{{most}}\n"}

    assert judge(files, "from limits import MOST\nprint(MOST if input() != '7' else 0)").verdict == "Accepted"
    assert judge(files, "from limits import MOST\nprint(MOST + 1)").verdict == "Wrong answer"


GRADER = """import sys
flags, results = sys.argv[1:], [line.split() for line in sys.stdin]
assert flags == ['most'] and all(len(result) == 2 for result in results)
won = sum(verdict == 'AC' for verdict, _ in results)
if won == 0: print('JE 0')
else: print('AC' if 2 * won >= len(results) else 'WA', 10 * won)
"""
OWN = {
    "graders/half.py": GRADER,
    "data/testdata.yaml": "on_reject: continue\ngrader_flags: ignore_sample\n",
    "data/secret/testdata.yaml": "grading: custom\ngrader_flags: most\non_reject: continue\nrange: 0 20\n",
}


@pytest.mark.exhaustive
def test_a_packages_own_grader_decides_of_its_folder(judge):
    one_wrong = "a, b = map(int, input().split())\nprint(0 if a == 5 else a + b)"
    points, plain = scoring(OWN), legacy() | OWN

    assert [(one.verdict, one.score) for one in (judge(points, ADD), judge(points, one_wrong))] == [("Accepted", 20), ("Partial", 10)]
    assert [(one.verdict, one.score) for one in (judge(plain, ADD), judge(plain, one_wrong))] == [("Accepted", 1), ("Accepted", 1)]
    with pytest.raises(InfrastructureFailure, match="the grader gave no result"):
        judge(points, "print(0)")


@pytest.mark.exhaustive
def test_flags_of_the_default_grader_count_in_pass_fail_problems_too(judge):
    files = legacy() | {"data/secret/testdata.yaml": "on_reject: continue\ngrader_flags: accept_if_any_accepted\n"}
    crashes_and_fails = "a, b = map(int, input().split())\nprint(a + b if a == 1 else 0)\nexit(a == 5)"

    assert judge(files, "a, b = map(int, input().split())\nprint(0 if a == 5 else a + b)").verdict == "Accepted"
    assert judge(files, crashes_and_fails).verdict == "Runtime error", "the worst result of all, not the first"


@pytest.mark.quick
def test_a_scoring_problem_of_2025_09_is_judged_from_end_to_end(judge):
    check = "import sys\nif int(input()) > 5: open(sys.argv[3] + 'score_multiplier.txt', 'w').write('0.5')\nsys.exit(42)\n"
    files = new("type: scoring\n", **{"output_validator/v.py": check})

    judgement = judge(files, ADD)

    assert (judgement.verdict, judgement.score, judgement.max_score) == ("Partial", 50, 100)
    assert [(group.group.group, group.score) for group in judgement.groups] == [("sample", 0), ("secret", 50)]


ANSWERS = new("type: submit-answer\n")


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("name", "files", "verdict"),
    [
        ("a.zip", {"1.out": "42", "2.ans": "10"}, "Accepted"),
        ("a.zip", {"secret/1.out": "42", "secret/2.txt": "10\n"}, "Accepted"),
        ("a.zip", {"mine/secret/1": "42", "mine/secret/2": "10\n", "mine/sample/1": "3"}, "Accepted"),
        ("a.zip", {"secret/1.out": "42", "secret/2.out": "11"}, "Wrong answer"),
        ("a.zip", {"secret/1.out": "42"}, "Wrong answer"),
        ("a.zip", {"../x": ""}, "Compilation error"),
    ],
)
def test_answers_to_a_submit_answer_problem_are_compared(judge, name, files, verdict):
    assert judge(ANSWERS, packed(files).getvalue(), "zip", name).verdict == verdict


@pytest.mark.exhaustive
def test_one_answer_needs_no_archive_and_a_validator_may_read_it(judge):
    check = "import sys\nsys.exit(42 if sys.stdin.read().strip() == open(sys.argv[2]).read().strip() else 43)\n"
    files = {name: text for name, text in ANSWERS.items() if not name.startswith("data/secret/2")} | {"output_validator/v.py": check}

    assert judge(files, "42", "zip", "mine.txt").verdict == "Accepted"
    assert judge(files, "41", "zip", "mine.txt").verdict == "Wrong answer"
    with pytest.raises(Unjudgeable, match="Answers are sent in the language 'zip'"):
        judge(files, ADD)


READER = """import os, sys
language, entry, feedback, *most = sys.argv[1:]
assert language == 'python3' and entry == 'main.py' and os.path.isdir(feedback)
sys.exit(42 if len(open(entry).read()) <= int(most[0]) else 43)
"""


@pytest.mark.exhaustive
def test_a_static_validator_reads_the_sources(judge):
    files = new(
        **{
            "static_validator/main.py": READER,
            "data/secret/test_group.yaml": "static_validation_score: pass-fail\nstatic_validator_args: ['99']\n",
        }
    )

    assert judge(files, ADD, name="main.py").verdict == "Accepted"
    assert judge(files, ADD, name="../../usr/main.py").verdict == "Accepted", "a name cannot lead out of the directory"
    judgement = judge(files, ADD + "#" * 99, name="main.py")
    assert (judgement.verdict, judgement.tests[1].reason) == ("Wrong answer", "refused by the static validator")


@pytest.mark.parametrize("more", [{}, {"output_validator/data.txt": "kept"}])
def test_an_output_validator_finds_the_source_and_imports_nothing_of_it(judge, more):
    validator = f"""import glob, sys
try:
    import helpful
except ImportError:
    pass
assert {not more} or open("data.txt").read() == "kept"
texts = [open(name).read() for name in glob.glob("*.py") if name != "check.py"]
sys.exit(42 if len(texts) == 1 and "# short" in texts[0] else 43)"""
    files = new(**{"output_validator/check.py": validator}, **more)

    assert judge(files, ADD + "# short", name="a.py").verdict == "Accepted"
    forged = "import sys\nsys.exit(42 if __name__ == 'helpful' else 0)"
    assert judge(files, forged, name="helpful.py").verdict == "Wrong answer"


@pytest.mark.exhaustive
def test_answers_that_a_package_brings_along_are_verified(tmp_path):
    folder = tmp_path / "package"
    files = {name: text for name, text in ANSWERS.items() if not name.startswith("submissions/")}
    files |= {"submissions/accepted/a/1.ans": "3", "submissions/accepted/a/secret/1.ans": "42", "submissions/accepted/a/secret/2.ans": "10"}
    files |= {"submissions/wrong_answer/b/secret/1.ans": "0"}
    unpacked(packed(files), folder)
    out = io.StringIO()

    assert verify(folder, BoxSettings(tmp_path / "work" / "scratch", f"v{os.getpid()}"), out) == 0, out.getvalue()
    assert "2 as expected, 0 not" in out.getvalue()

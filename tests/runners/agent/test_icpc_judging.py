"""Submissions against ICPC packages, by real programs in the real box: default and custom validators, dialogues, passes."""

import json
from pathlib import Path

import pytest

from runners.agent.engines.icpc.engine import IcpcEngine
from runners.agent.errors import InfrastructureFailure
from runners.agent.packages.icpc.package import read_package
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.details import details, log
from runners.agent.rules.judgement import Submission
from runners.agent.sandbox.memfd import Blob, holding
from tests.runners.agent.icpc import ADD, legacy, new, written
from tests.support.harness.levels import first_in_gate
from tests.support.harness.patience import until
from tests.support.runner.judging import never

pytestmark = pytest.mark.sandbox


@pytest.fixture(scope="module")
def cache(tmp_path_factory):
    """Validators are built once for all tests."""
    return Cache(tmp_path_factory.mktemp("icpc") / "cache").open()


@pytest.fixture
def judge(sandbox, installations, cache, tmp_path):
    """`judge(files, source)`: the judgement of a submission by a package of these files."""
    tools = Tools(sandbox, installations, cache)

    def judged(files, source, language="python3", name="a.py", config=None):
        package = read_package(written(tmp_path / "package", files))
        blob = Blob.of(source.encode())
        with holding(blob):
            return IcpcEngine(Executor(tools, never)).judge(package, config or {}, Submission(blob, name, language))

    return judged


def statuses(judgement):
    return [one.status for one in judgement.tests]


@pytest.mark.exhaustive
def test_an_accepted_submission_is_worth_one(judge):
    judgement = judge(legacy(), ADD)

    assert (judgement.verdict, judgement.score, judgement.max_score) == ("Accepted", 1, 1)
    assert details(judgement)["type"] == "icpc@1"
    assert [(group["group"], group["score"]) for group in details(judgement)["groups"]] == [("sample", 0), ("secret", 1)]


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("source", "verdict"),
    [
        ("print(0)", "Wrong answer"),
        ("while True: pass", "Time limit exceeded"),
        ("x = []\nwhile True: x.append(bytearray(1 << 20))", "Memory limit exceeded"),
        ("while True: print('x' * 10000)", "Output limit exceeded"),
        ("exit(3)", "Runtime error"),
        ("print(", "Compilation error"),
    ],
)
def test_every_word(judge, source, verdict):
    config = {"limits": {"timeMs": 300, "memoryBytes": 64 << 20, "outputBytes": 1 << 20}}

    assert judge(legacy(), source, config=config).verdict == verdict


def test_the_first_failing_test_decides_and_the_rest_is_not_run(judge):
    judgement = judge(new(), "a, b = map(int, input().split())\nexit(1) if a == 5 else print(0 if a == 20 else a + b)")

    assert (judgement.verdict, judgement.score) == ("Wrong answer", 0)
    assert statuses(judgement) == ["Accepted", "Wrong answer", "Skipped"]


@pytest.mark.exhaustive
def test_a_failed_sample_is_the_verdict_too(judge):
    judgement = judge(new(), "a, b = map(int, input().split())\nprint(0 if a == 1 else a + b)")

    assert (judgement.verdict, judgement.score) == ("Wrong answer", 0)
    assert details(judgement)["groups"][1]["status"] == "Skipped"


def test_told_so_by_the_configuration_all_tests_are_run(judge):
    source = "a, b = map(int, input().split())\nexit(1) if a == 5 else print(0 if a == 20 else a + b)"

    assert statuses(judge(new(), source, config={"allTests": True})) == ["Accepted", "Wrong answer", "Runtime error"]


def test_each_test_has_its_own_arguments_flags_and_files(judge):
    files = new(
        **{
            "data/secret/1.yaml": "args: [--add, 'a b']\noutput_validator_args: [float_tolerance, 0.1]\n",
            "data/secret/1.ans": "42.05\n",
            "data/secret/2.files/deep/n": "10",
        }
    )
    source = """import os, sys
if os.path.exists('deep/n'): print(open('deep/n').read())
else: print(sum(map(int, input().split())) if sys.argv[1:] in ([], ['--add', 'a b']) else sys.argv)"""

    assert judge(files, source).verdict == "Accepted"


@pytest.mark.exhaustive
@pytest.mark.languages("cpp")
def test_what_is_included_is_compiled_along_and_may_be_what_is_started(judge):
    driver = "#include <iostream>\nint add(int, int);\nint main() { int a, b; std::cin >> a >> b; std::cout << add(a, b); }\n"
    main = "from a import add\nprint(add(*map(int, input().split())))\n"
    files = legacy(**{"include/cpp/driver.cpp": driver, "include/python3/main.py": main})

    assert judge(files, "int add(int a, int b) { return a + b; }", "cpp17", "mine.cpp").verdict == "Accepted"
    assert judge(files, "def add(a, b): return a + b").verdict == "Accepted"


def test_a_language_the_problem_excludes_is_a_verdict(judge):
    assert judge(new(yaml="languages: [cpp]\n"), ADD).verdict == "PolicyViolation"


CUSTOM = "name: Sum\nvalidation: custom\nvalidator_flags: by 1\n"
# By what the submission says: another number of itself decides how the validator ends.
CHECK = """import os, signal, sys, time
given, answer, feedback, *flags = sys.argv[1:]
assert flags == ['by', '1'] and feedback.endswith('/')
said, wanted = sys.stdin.read().split(), open(answer).read().split()
open(given).read()
open(feedback + 'judgemessage.txt', 'w').write(f'said {said}\\nwanted {wanted}\\n')
if said[:1] == ['exit']: sys.exit(int(said[1]))
if said == ['crash']: os.kill(os.getpid(), signal.SIGSEGV)
if said == ['raise']: raise ValueError
if said == ['sleep']: time.sleep(60)
if said == ['loop']:
    while True: pass
if said == ['link']: os.symlink('/etc/passwd', feedback + 'x')
sys.exit(42 if abs(int(said[0]) - int(wanted[0])) <= 1 else 43)
"""
CHECKED = legacy(CUSTOM, **{"output_validators/check.py": CHECK})


@pytest.mark.exhaustive
def test_a_custom_validator_decides_and_what_it_says_is_for_the_jury_only(judge):
    near = judge(CHECKED, "print(sum(map(int, input().split())) + 1)")
    far = judge(CHECKED, "print(9)")

    assert (near.verdict, far.verdict) == ("Accepted", "Wrong answer")
    assert far.tests[0].reason == "refused by the output validator"
    assert "said ['9'] | wanted ['3']" in log(far, ())
    assert "wanted" not in json.dumps(details(far))


@pytest.mark.exhaustive
@pytest.mark.parametrize("said", ["exit 0", "exit 1", "exit 41", "exit 44", "crash", "raise", "sleep", "loop", "link"])
def test_a_validator_that_fails_is_never_a_participants_verdict(judge, monkeypatch, said):
    monkeypatch.setattr("runners.agent.packages.icpc.limits.VALIDATION_MS", 300)
    if said == "sleep":
        monkeypatch.setattr("runners.agent.sandbox.run.WALL_MS", 300)
    with pytest.raises(InfrastructureFailure, match="output validator check") as caught:
        judge(CHECKED, f"print('{said}')")
    if said.startswith("exit"):
        assert f"ended with {said.split()[1]}, which is no judgement; said" in str(caught.value)


HOLDS = "import sys\nsys.exit(42 if sys.stdin.read().split() == open(sys.argv[2]).read().split() else 43)\n"


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("source", "verdict"),
    [(ADD, "Accepted"), ("import sys\nfor _ in range(200): sys.stdout.write('12 ' * 100_000)", "Wrong answer")],
    ids=["honest", "writes more than the validator can hold"],
)
def test_nobody_escapes_a_verdict_by_an_output_that_the_validator_cannot_bear(judge, monkeypatch, source, verdict):
    monkeypatch.setattr("runners.agent.packages.icpc.limits.VALIDATION_MIB", 256)
    files = new(**{"output_validator/v.py": HOLDS})
    files["problem.yaml"] = files["problem.yaml"].replace("{time_limit: 1}", "{time_limit: 1, output: 100}")

    assert judge(files, source).verdict == verdict


QUOTES = """import sys
said, wanted = sys.stdin.read(), open(sys.argv[2]).read()
open(sys.argv[3] + 'judgemessage.txt', 'w').write(f'expected {wanted}, got {said!r}')
sys.exit(42 if said.split() == wanted.split() else 43)
"""


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("source", "verdict"),
    [(ADD, "Accepted"), ("print(4)", "Wrong answer"), ("import sys; sys.stdout.write(chr(1) * (8 << 20))", "Wrong answer")],
    ids=["honest", "wrong", "writes as much as it can"],
)
def test_a_validator_can_quote_all_that_a_submission_writes(judge, source, verdict):
    assert judge(new(**{"output_validator/v.py": QUOTES}), source).verdict == verdict


@pytest.mark.exhaustive
def test_all_of_several_validators_must_accept(judge):
    odd = "import sys\nsys.exit(42 if int(sys.stdin.read()) % 2 else 43)\n"
    small = "import sys\nsys.exit(42 if int(sys.stdin.read()) < 50 else 43)\n"
    files = legacy("name: Sum\nvalidation: custom\n", **{"output_validators/odd.py": odd, "output_validators/small/check.py": small})

    assert [judge(files, f"print({said})").verdict for said in (7, 8, 51)] == ["Accepted", "Wrong answer", "Wrong answer"]


@pytest.mark.exhaustive
@pytest.mark.languages("cpp")
def test_a_validator_may_bring_its_own_build_script(judge):
    build = "#!/bin/sh -e\ng++ -O1 -o checker parts/check.cc\nprintf '#!/bin/sh\\nexec ./checker \"$@\"\\n' > run\nchmod +x run\n"
    code = "#include <iostream>\nint main(int c, char **v) { int n; std::cin >> n; return c == 4 && n == 7 ? 42 : 43; }\n"
    files = new(**{"output_validator/v/build": build, "output_validator/v/parts/check.cc": code})

    assert [judge(files, f"print({said})").verdict for said in (7, 8)] == ["Accepted", "Wrong answer"]
    with pytest.raises(InfrastructureFailure, match="does not compile"):
        judge(new(**{"output_validator/v/build": "#!/bin/sh\nfalse\n"}), "print(7)")


@pytest.mark.exhaustive
@pytest.mark.languages("cpp")
def test_a_validator_of_several_cpp_files_is_compiled_together(judge):
    files = new(
        **{
            "output_validator/v/main.cpp": '#include "verdict.h"\nint main() { return verdict(); }\n',
            "output_validator/v/verdict.h": "int verdict();\n",
            "output_validator/v/verdict.cpp": '#include "verdict.h"\n#include <cmath>\nint verdict() { return std::floor(42.5); }\n',
        }
    )
    assert judge(files, "print(7)").verdict == "Accepted"


INTERACTIVE = "problem_format_version: legacy\nname: Guess\nvalidation: custom interactive\n"
GUESS = """import sys
secret = int(open(sys.argv[1]).read().split()[0])
for _ in range(10):
    line = sys.stdin.readline()
    if not line: sys.exit(43)
    guess = int(line)
    if guess == 500: sys.exit(0)
    if guess == 501: sys.exit(1)
    if guess == 600:
        for _ in range(100): print('x' * 9999, flush=True)
        sys.exit(42 if sys.stdin.readline() == '' else 43)
    while guess == 700: print('?', flush=True)
    print('<' if secret < guess else '>' if secret > guess else '=', flush=True)
    if guess == secret: sys.exit(42)
sys.exit(43)
"""
BISECT = """low, high = 1, 100
while True:
    middle = (low + high) // 2
    print(middle, flush=True)
    said = input()
    if said == '=': break
    if said == '<': high = middle - 1
    else: low = middle + 1
"""
GUESSED = legacy(INTERACTIVE, **{"output_validators/guess.py": GUESS})
QUICK = {"limits": {"timeMs": 300, "memoryBytes": 64 << 20}}
MANY = "for n in range(10): print(99, flush=True); input()\n"


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("source", "verdict"),
    [
        (BISECT, "Accepted"),
        (MANY + "input()", "Wrong answer"),
        (MANY + "while True: pass", "Wrong answer"),
        (MANY + "import time; time.sleep(1)\nwhile True: print(1, flush=True)", "Wrong answer"),
        ("pass", "Wrong answer"),
        ("print(50, flush=True); input(); exit(1)", "Runtime error"),
        ("print(50, flush=True)\nwhile True: pass", "Time limit exceeded"),
        ("input()", "Time limit exceeded"),
        (BISECT + "exit(4)", "Runtime error"),
        (BISECT + "while True: pass", "Time limit exceeded"),
        (BISECT + "for _ in range(9): print('x' * 9999, flush=True)", "Accepted"),
        (BISECT + "while True: print('x' * 9999, flush=True)", "Time limit exceeded"),
        ("print(700, flush=True)", "Wrong answer"),
        ("print(700, flush=True); exit(3)", "Runtime error"),
        ("print(600, flush=True)", "Accepted"),
        ("import os; print(600, flush=True); os.close(0); import time; time.sleep(.2)", "Accepted"),
    ],
    ids=[
        *("right", "rejected first, then a crash", "rejected first, then a loop", "rejected first, then writes on"),
        *("leaves at once", "crashes first", "loops first", "both wait", "crashes after acceptance", "loops after acceptance"),
        *("writes on after acceptance", "writes for ever after acceptance", "leaves a validator that writes for ever", "crashes it"),
        *("leaves a validator that writes on", "does not read any more"),
    ],
)
def test_a_dialogue_is_decided_as_the_format_says(judge, source, verdict):
    assert judge(GUESSED, source, config=QUICK).verdict == verdict


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("last_line", "verdict"),
    [
        ("while True: sum(range(9999)); print(37)", "Time limit exceeded"),
        ("print('37 ' * 10**6); 1 / 0", "Runtime error"),
        ("print('37 ' * 10**6)", "Accepted"),
    ],
)
def test_after_acceptance_it_counts_how_a_program_ends_and_not_what_it_writes(judge, last_line, verdict):
    assert judge(GUESSED, BISECT + last_line, config=QUICK).verdict == verdict


@pytest.mark.exhaustive
@pytest.mark.parametrize("guess", [500, 501])
def test_a_validator_that_fails_in_a_dialogue_is_the_jurys_fault_whatever_the_submission_does(judge, guess):
    for rest in ("input()", "while True: pass"):
        with pytest.raises(InfrastructureFailure, match=f"output validator guess ended with {guess - 500}"):
            judge(GUESSED, f"print({guess}, flush=True)\n{rest}", config=QUICK)


NAIVE = "import sys\nprint(1, flush=True)\nsys.exit(42 if input() == '2' else 43)\n"
"""It ends with a traceback when the submission leaves before it has said something."""


@first_in_gate(
    ("source", "verdict"),
    [
        ("print(int(input()) + 1)", "Accepted"),
        ("pass", "Wrong answer"),
        ("import os, time\nos.close(1)\ntime.sleep(.3)", "Wrong answer"),
        ("exit(1)", "Runtime error"),
        ("while True: pass", "Time limit exceeded"),
        ("x = bytearray(1 << 28)", "Memory limit exceeded"),
    ],
)
def test_nobody_escapes_a_verdict_by_leaving_a_validator_that_cannot_bear_it(judge, source, verdict):
    assert judge(legacy(INTERACTIVE, **{"output_validators/naive.py": NAIVE}), source, config=QUICK).verdict == verdict


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("source", "verdict"), [("input(); print(2)", "Accepted"), ("import os\nwhile True: os.write(1, b'x' * 65536)", "Wrong answer")]
)
def test_nobody_escapes_a_verdict_by_a_line_that_never_ends(judge, monkeypatch, source, verdict):
    monkeypatch.setattr("runners.agent.packages.icpc.limits.VALIDATION_MIB", 128)
    files = legacy(INTERACTIVE, **{"output_validators/naive.py": NAIVE})

    assert judge(files, source, config={"limits": {"timeMs": 5000}}).verdict == verdict


PASSES = """import os, sys
given, answer, feedback = sys.argv[1:4]
said, count = sys.stdin.read().split(), int(open(given).read().split()[0])
log = open(feedback + 'judgemessage.txt', 'a')
print('pass with', count, file=log)
if said == ['both']: open(feedback + 'nextpass.in', 'w').write('1'); sys.exit(43)
if said == ['ever']: open(feedback + 'nextpass.in', 'w').write('7'); sys.exit(42)
if said != [str(count - 1)]: sys.exit(43)
if count > 1: open(feedback + 'nextpass.in', 'w').write(said[0])
sys.exit(42)
"""
COUNTED = new(
    **dict.fromkeys(("data/sample/1.in", "data/sample/1.ans", "data/secret/2.in", "data/secret/2.ans")),
    **{"data/secret/1.in": "3\n", "output_validator/passes.py": PASSES},
)
COUNTED["problem.yaml"] = COUNTED["problem.yaml"].replace("{time_limit: 1}", "{time_limit: 1, validation_passes: 3}") + "type: multi-pass\n"


def test_another_pass_follows_while_the_validator_asks_for_it_and_feedback_stays(judge):
    judgement = judge(COUNTED, "print(int(input()) - 1)")

    assert judgement.verdict == "Accepted"
    assert "pass with 3 | pass with 2 | pass with 1" in judgement.tests[0].log


@pytest.mark.exhaustive
def test_a_pass_that_fails_is_the_tests_verdict(judge):
    assert judge(COUNTED, "n = int(input())\nprint(n - 1 if n > 1 else 5)").verdict == "Wrong answer"
    assert judge(COUNTED, "n = int(input())\nexit(1) if n == 2 else print(n - 1)").verdict == "Runtime error"


@pytest.mark.exhaustive
def test_each_pass_has_the_whole_time_and_the_costliest_counts(judge):
    code = "import time\nn = int(input())\nwhile time.process_time() < .2: pass\nprint(n - 1)"
    judgement = judge(COUNTED, code)

    assert judgement.verdict == "Accepted"
    assert 200 <= judgement.tests[0].time_ms < 600, "not the sum of three"


@pytest.mark.exhaustive
@pytest.mark.parametrize(("said", "why"), [("both", "rejected and asked for another pass"), ("ever", "more than 3 passes")])
def test_a_validator_that_asks_wrongly_is_the_jurys_fault(judge, said, why):
    with pytest.raises(InfrastructureFailure, match=why):
        judge(COUNTED, f"print('{said}')")


TALKS = """import sys
count = int(open(sys.argv[1]).read())
print(count, flush=True)
if sys.stdin.readline().strip() != str(count - 1): sys.exit(43)
if count > 1: open(sys.argv[3] + 'nextpass.in', 'w').write(str(count - 1))
sys.exit(42)
"""


@pytest.mark.exhaustive
def test_a_problem_may_be_both_interactive_and_multi_pass(judge):
    files = COUNTED | {"output_validator/passes.py": TALKS}
    files["problem.yaml"] = files["problem.yaml"].replace("type: multi-pass", "type: [interactive, multi-pass]")

    assert judge(files, "print(int(input()) - 1)").verdict == "Accepted"
    assert judge(files, "n = int(input())\nprint(n - 1 if n > 1 else 5)").verdict == "Wrong answer"


@pytest.mark.exhaustive
def test_descriptors_do_not_leak(judge, sandbox):
    def open_now():
        sandbox.discard_prepared()  # each box that waits for the next run holds some
        return len(list(Path("/proc/self/fd").iterdir()))

    judge(COUNTED, "print(int(input()) - 1)")
    before = open_now()
    judge(COUNTED, "print(int(input()) - 1)")
    judge(COUNTED, "print(9)")
    judge(GUESSED, BISECT)
    for files, source in ((COUNTED, "print('ever')"), (CHECKED, "print('exit 0')"), (CHECKED, "print('link')")):
        with pytest.raises(InfrastructureFailure):
            judge(files, source)

    until(lambda: open_now() <= before)


@pytest.mark.exhaustive
def test_a_folder_without_settings_is_not_a_group(judge):
    files = {name: text for name, text in new("type: scoring\n").items() if "secret" not in name}
    files["data/secret/g/test_group.yaml"] = "max_score: 100\nscore_aggregation: sum\n"
    for name, answer in {"a/1": "3", "a/2": "0", "a/3": "3", "b": "3"}.items():
        files |= {f"data/secret/g/{name}.in": "1 2", f"data/secret/g/{name}.ans": answer}

    assert judge(files, ADD).score == 75


def test_the_limit_on_source_code_is_enforced_without_the_included_files(judge):
    files = legacy("limits: {code: 1}") | {"include/default/table.txt": "x" * 5000}
    refused = judge(files, ADD.ljust(1025, "#"))

    assert (refused.verdict, refused.reason) == ("PolicyViolation", "the source code is larger than this problem's limit of 1 KiB")
    assert judge(files, ADD.ljust(1024, "#")).verdict == "Accepted"


@pytest.mark.exhaustive
@pytest.mark.languages("java")
def test_an_included_main_class_is_started_and_not_the_teams(judge):
    driver = """public class Main { public static void main(String[] a) {
        var in = new java.util.Scanner(System.in); System.out.println(Sol.add(in.nextInt(), in.nextInt())); } }"""
    source = "public class Sol { static int add(int a, int b) { return a + b; } public static void main(String[] a) {} }"

    assert judge(new() | {"include/java/Main.java": driver}, source, "java", "Sol (1).java").verdict == "Accepted"


@pytest.mark.exhaustive
def test_a_legacy_driver_is_started_in_its_subfolder(judge):
    driver = "import os\nexec(open(os.path.dirname(__file__) + '/../a.py').read())\nprint(add(*map(int, input().split())))"

    assert judge(legacy() | {"include/python3/jury/main.py": driver}, "def add(a, b): return a + b").verdict == "Accepted"


@pytest.mark.exhaustive
@pytest.mark.languages("c")
def test_a_compiled_program_finds_the_included_files(judge):
    source = '#include <stdio.h>\nint main() { int a, b; scanf("%d %d", &a, &b); printf("%d", a + b); return !fopen("d.txt", "r"); }'

    assert judge(new() | {"include/default/d.txt": "7"}, source, "c", "a.c").verdict == "Accepted"


@pytest.mark.exhaustive
@pytest.mark.languages("cpp")
@pytest.mark.parametrize("code", ["consteval int f() { return 42; }", "int f() { int concept = 42; return concept; }"])
def test_a_validator_may_be_of_cpp_20_or_of_17(judge, code):
    assert judge(new() | {"output_validator/v.cpp": code + " int main() { return f(); }"}, "").verdict == "Accepted"


@pytest.mark.exhaustive
def test_a_large_test_is_read_from_the_disk_and_is_not_the_programs_memory(judge, monkeypatch):
    monkeypatch.setattr("runners.agent.sandbox.memfd.MOST_IN_MEMORY", 1)
    validator = "import os, sys\nsys.exit(42 if int(input()) == os.fstat(os.open(sys.argv[1], os.O_RDONLY)).st_size else 43)"
    files = new() | {"data/secret/1.in": bytes(48 << 20), "output_validator/v.py": validator}
    counts = "import os\nprint(sum(map(len, iter(lambda: os.read(0, 65536), b''))))"

    judgement = judge(files, counts, config={"limits": {"memoryBytes": 40 << 20}})

    assert judgement.verdict == "Accepted"
    assert (judgement.tests[1].memory_bytes or 0) < 32 << 20


@pytest.mark.exhaustive
@pytest.mark.parametrize("most", ["100", "unbounded"])
def test_a_failed_sample_that_is_required_gives_the_verdict(judge, most):
    files = {"data/secret/test_group.yaml": f"max_score: {most}\nrequire_pass: sample\n", "output_validator/v.py": "exit(43)"}

    judgement = judge(new("type: scoring\n") | files, ADD)

    assert (judgement.verdict, judgement.score) == ("Wrong answer", 0)


@pytest.mark.exhaustive
def test_points_without_a_bound_are_reported_as_accepted_and_in_strict_json(judge):
    validator = "import sys\nopen(sys.argv[3] + 'score.txt', 'w').write('700')\nsys.exit(42)"
    files = {"data/secret/test_group.yaml": "max_score: unbounded\n", "output_validator/v.py": validator}

    judgement = judge(new("type: scoring\n") | files, ADD)

    assert (judgement.score, judgement.groups[-1].status) == (1400, "Accepted")
    assert "Infinity" not in json.dumps(details(judgement))


@pytest.mark.exhaustive
def test_a_required_folder_of_samples_gives_the_verdict(judge):
    files = new("type: scoring\n") | {
        "data/sample/more/1.in": "1 2\n",
        "data/sample/more/1.ans": "4\n",
        "data/secret/testdata.yaml": "scoring:\n  score: 100\n  require_pass: sample/more\n",
    }
    files["problem.yaml"] = files["problem.yaml"].replace("2025-09", "2023-07-draft")

    judgement = judge(files, ADD)

    assert (judgement.verdict, judgement.score) == ("Wrong answer", 0)


@pytest.mark.exhaustive
def test_a_required_sample_decides_also_when_all_tests_are_run(judge, monkeypatch):
    monkeypatch.setattr("runners.agent.packages.icpc.package.Package.wants_all_tests", lambda *_: True)
    files = new("type: scoring\n") | {"data/sample/1.in": "77\n", "data/secret/test_group.yaml": "require_pass: sample\n"}

    judgement = judge(files, "assert input() == '77'\nprint('no')")

    assert (judgement.verdict, judgement.tests[-1].verdict) == ("Wrong answer", "Runtime error")

"""A judge that is one function, without a server."""

import gzip
import json
import re
import subprocess
import sys
import textwrap
from contextlib import ExitStack, closing
from pathlib import Path
from unittest.mock import Mock

import pytest

from runners.agent import cli
from runners.agent.client.claim import Claim
from runners.agent.errors import Interrupted, Unavailable
from runners.agent.jobs.function.drivers import started_at_driver
from runners.agent.jobs.function.kind import Functions
from runners.agent.jobs.kind import HeldJob
from runners.agent.jobs.table import JobKinds
from runners.agent.machine.checkup import Checkup
from runners.agent.programs.cache import Cache
from runners.agent.programs.compilation import Program
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.hidden_code import ERROR_ELSEWHERE
from runners.agent.rules.language_table import find_language, languages
from runners.agent.sandbox import refusals
from runners.agent.sandbox.room import Room
from runners.agent.sandbox.unsafe import UnsafeBox
from tests.support.harness.patience import until
from tests.support.runner.judging import PROJECT, is_running, never, packed

PAGE = (PROJECT / "docs/contest/judge-function.md").read_text()
RIDDLE, COMPILING = re.findall(r"(?s)```python\n(.*?)```", PAGE)
COMPILING = COMPILING.replace("compile()", 'compile("c")')
HEAD = "import os, subprocess, sys, time\nfrom runners.judge import Job, Result\n"


class Author:
    """Writes a judge, and gives it jobs."""

    def __init__(self, folder, sandbox, target=None, **more):
        self.file = folder / "riddle.py"
        self.scratch = folder / "scratch"
        self.scratch.mkdir()
        self.fetched = []
        targets = {"riddle@1": target or f"{self.file}:judge"}
        self.tools = Tools(sandbox, find_installations(languages()), Cache(folder / "cache").open())
        self.functions = Functions(targets, scratch=self.scratch, **more)

    def write(self, body):
        self.file.write_text(f"{HEAD}def judge(job):\n{textwrap.indent(body, '    ')}\n")

    def judge(self, source=b"a piano", *, name="guess", cancelled=never, frame=None, **document):
        def fetch(file, target):
            self.fetched.append(file.role)
            target.write_bytes(b"piano\n" if file.role == "package" else source)

        files = [{"name": "source", "fileName": name, "fileId": "s", "sha256": "1" * 64}]
        usual = {"problemType": "riddle@1", "packageFileId": "p", "packageSha256": "2" * 64, "files": files}
        job = HeldJob(Claim("job", "token", 60, usual | document, frame or {}), fetch)
        finished = JobKinds(self.tools, {"riddle@1": self.functions}).do(job, cancelled)
        self.out_of_room = finished.out_of_room
        self.suspects = finished.suspects
        self.log = finished.attachments.get("log", b"").decode()
        assert list(self.scratch.iterdir()) == []
        return finished.report


@pytest.fixture
def author_with(tmp_path):
    with ExitStack() as stack:

        def made(sandbox=None, **more):
            author = Author(tmp_path, sandbox or UnsafeBox("prlimit", tmp_path), **more)
            stack.enter_context(closing(author.functions))
            return author

        yield made


@pytest.fixture
def author(author_with):
    return author_with()


@pytest.mark.quick
def test_the_manuals_judge_gives_both_verdicts_and_its_package_is_fetched_once(author):
    author.file.write_text(RIDDLE)

    right, wrong = author.judge("piano forte".encode("utf-8-sig")), author.judge(b"\xff\0")

    assert (right["verdict"], right["score"], right["extra"]) == ("Accepted", 100, {"words": 2, "isolated": False})
    assert wrong["verdict"] == "Wrong answer"
    assert wrong.keys().isdisjoint({"score", "metrics"})
    assert author.fetched.count("package") == 1


def test_a_module_gets_the_jobs_documents_and_keeps_nothing_between_jobs(author_with, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    author = author_with(target="riddle:judge")
    author.write(
        "sys.calls = getattr(sys, 'calls', 0) + 1\nprint('hello')\n"
        "numbers = {'calls': sys.calls, 'size': job.package.stat().st_size, 'django': int('django' in sys.modules)}\n"
        "return Result(job.files['source'].name, score=0, props=job.props | job.config, metrics=numbers)"
    )

    assert author.judge()["verdict"] == "guess"
    report = author.judge(name="../../key", props={"a": 1}, config={"b": 2}, packageFileId="")

    assert (report["verdict"], report["score"], report["props"]) == ("file", 0, {"a": 1, "b": 2})
    assert report["metrics"] == {"calls": 1, "size": 0, "django": 0}
    assert author.log == "hello\n"


@pytest.mark.parametrize(
    ("body", "cause"),
    [
        ("1 / 0", "raised ZeroDivisionError"),
        ("sys.exit(0)", "raised SystemExit"),
        ("os._exit(0)", "exited without a result"),
        ("os.kill(os.getpid(), 9)", "crashed: ended by SIGKILL"),
        ("return 'Accepted'", "returned str instead of a Result"),
        ("return Result(None)", "a verdict must be a text"),
        ("return Result('Accepted', score=float('nan'))", "raised ValueError"),
        ("return Result('Accepted', metrics={'rows': '3'})", "must be a number"),
        ("return Result('Accepted', extra={'tour': 'é' * 1024})", "at most 2048 bytes"),
        ("job.run(['ls'], keep=['a'])", "one name"),
        ("job.run(['ls'], files=[job.package])", "files by name"),
        ("job.run('ls -l')", "must be a list of strings"),
    ],
)
def test_a_failing_function_names_its_cause_and_stops_no_other_job(author, body, cause):
    author.write(body)
    report = author.judge()

    assert report["infrastructureFailure"]
    assert cause in report["failureReason"] + author.log
    assert ("Traceback" in author.log) == (" raised " in report["failureReason"])

    author.file.write_text(RIDDLE)
    assert author.judge()["verdict"] == "Accepted"


@pytest.mark.parametrize(("seconds", "frame"), [(1, {}), (600, {"timeout": 1})])
def test_a_function_that_prints_for_ever_is_killed_at_the_shorter_time(author_with, seconds, frame):
    author = author_with(seconds=seconds)
    author.write("while True: print('x' * 999)")
    author.functions.prove()

    report = author.judge(frame=frame)

    assert report["unjudgeable"]
    assert "did not end within 1 s" in report["failureReason"]
    assert ("--judge-seconds" in report["failureReason"]) == (not frame)
    assert len(author.log) == 64 << 10


def test_what_a_function_started_ends_with_its_result_or_with_a_cancel(author, tmp_path):
    author.write("return Result(str(subprocess.Popen(['sleep', '100']).pid))")
    pid = author.judge()["verdict"]
    until(lambda: not is_running(pid))

    mark = tmp_path / "pid"
    author.write(f"os.symlink(str(subprocess.Popen(['sleep', '100']).pid), '{mark}')\ntime.sleep(100)")
    with pytest.raises(Interrupted):
        author.judge(cancelled=mark.is_symlink)
    until(lambda: not is_running(mark.readlink()))


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (b"judge = 3", "has no function judge"),
        (b"", "has no function judge"),
        (RIDDLE.encode("utf-16"), "riddle.py as UTF-8"),
        ("name = 'Köln'".encode("cp1252"), "riddle.py as UTF-8"),
    ],
    ids=["number", "empty", "utf-16", "cp1252"],
)
def test_a_function_that_cannot_be_loaded_is_refused_at_the_start(author, content, cause):
    author.file.write_bytes(content)

    with pytest.raises(Unavailable, match=cause):
        author.functions.prove()


@pytest.mark.parametrize(
    ("call", "cause"),
    [
        ("['no-such-tool']", "neither below /usr"),
        ("['./main']", "not among its files"),
        ("['true'], files={'../a': ''}", "leads out"),
        ("['true'], keep='out/key'", "only a name in the working folder"),
    ],
)
def test_a_mistaken_command_is_not_the_teams_runtime_error(author, call, cause):
    author.write(f"return Result(job.run({call}).failure)")

    assert cause in author.judge()["failureReason"]


@pytest.mark.exhaustive
def test_the_sandbox_holds_a_teams_program_to_its_limits(author_with, sandbox, monkeypatch):
    author = author_with(sandbox)
    author.write(
        "run = job.run(['python3', 'a.py'], files={'a.py': job.files['source']}, seconds=1, memory_mib=64, keep='out')\n"
        "return Result(run.failure or run.kept['out'].decode())"
    )
    verdicts = {
        f"import os; print(os.path.exists('{author.file}'), end='', file=open('out', 'w'))": "False",
        "pass": "Runtime error",
        "while True: pass": "Time limit exceeded",
        "b'x' * (99 << 20)": "Memory limit exceeded",
        "while True: print('x' * 9999)": "Output limit exceeded",
    }

    assert {source: author.judge(source.encode())["verdict"] for source in verdicts} == verdicts

    monkeypatch.setattr(Room, "free", lambda _: 20 << 20)
    monkeypatch.setattr(Room, "is_crowded", lambda _: False)
    assert author.judge(b"b'x' * (50 << 20)")["infrastructureFailure"]
    assert author.out_of_room


@pytest.mark.exhaustive
@pytest.mark.languages("c")
def test_the_manuals_second_judge_compiles_and_runs(author_with, sandbox):
    author = author_with(sandbox)
    author.file.write_text(HEAD + COMPILING)
    right = b'#include <stdio.h>\nint main() { int a, b; scanf("%d %d", &a, &b); printf("%d", a + b); }'

    assert [author.judge(source)["verdict"] for source in (right, b"int")] == ["Accepted", "Compilation error"]


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_the_manuals_command_tries_a_judge(tmp_path):
    (tmp_path / "riddle.py").write_text(RIDDLE)
    [commands], [printed] = (re.findall(rf"(?s)```{kind}\n(.*?)```", PAGE) for kind in ("bash", "console"))
    script = commands.replace("assize-runner", f"PYTHONPATH={PROJECT} {sys.executable} -m runners.agent")

    assert json.loads(subprocess.check_output(["bash", "-ec", script], cwd=tmp_path)) == json.loads(printed)


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ("--judge a.py:f", "lacks a type"),
        ("--self-update", "only on the channel"),
        ("--images --transport channel", "needs Podman"),
        ("--judge a@1=a.py", "names no function"),
        ("--judge icpc@1=a.py:f", "has a judge already"),
        ("--judge a@1=a.py:f --judge a@1=b.py:f", "has a judge already"),
    ],
)
def test_a_mistyped_option_is_refused(options, reason, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    asked = cli.parser().parse_args(["run", "--server", "http://127.0.0.1:1", "--state", str(tmp_path), *options.split()])

    with pytest.raises(Unavailable, match=reason):
        asked.command(asked)


def test_both_packages_offer_the_same_module():
    assert Path(PROJECT, "runners/judge.py").read_text() == Path(PROJECT, "runners/agent/judge.py").read_text()


@pytest.mark.parametrize("name", ["RIDDLE.PY", "riddle.py.txt"])
def test_a_judge_that_notepad_saved_is_loaded(author_with, tmp_path, name):
    (tmp_path / name).write_text(RIDDLE, encoding="utf-8-sig", newline="\r\n")

    assert author_with(target=f"{tmp_path / name}:judge").judge()["verdict"] == "Accepted"


@pytest.mark.languages("c")
def test_a_broken_compiler_is_not_the_teams_compilation_error(author_with, sandbox):
    author = author_with(sandbox)
    author.file.write_text(HEAD + COMPILING)
    # The runner keeps this trial program, which would still run after the compiler has broken.
    Executor(author.tools, lambda: False).prove_running(author.tools.installations.languages["c"])
    author.tools.installations.of(author.tools.installations.languages["c"]).paths["gcc"] = "/usr/bin/false"

    assert "this runner cannot compile" in author.judge(b"int")["failureReason"]
    assert len(author.suspects) == 1


@pytest.mark.languages("c")
def test_a_crash_with_an_array_that_the_machine_refuses_gets_no_verdict(author_with, sandbox, monkeypatch):
    author = author_with(sandbox)
    author.file.write_text(HEAD + COMPILING.replace("stdin=", "memory_mib=1024, stdin="))
    monkeypatch.setattr(refusals, "largest_request", lambda: 512 << 20)

    assert author.judge(b"char large[800 << 20]; int main() { return *(volatile int *)0; }")["infrastructureFailure"]
    assert author.out_of_room


@pytest.mark.parametrize(("problem_type", "needs"), [("riddle@1", [{"c"}]), ("icpc@1", [])])
def test_an_own_problem_waits_for_a_broken_language_also_if_the_team_named_it(problem_type, needs):
    checkup = Mock(fault="", _needs={}, compilers=Mock(broken={"c": "no cc1"}))
    checkup._tools.installations.languages = {}
    claim = Claim("job", "token", 60, {"problemType": problem_type, "props": {"language": "c"}})

    assert Checkup.is_to_blame(checkup, claim, {"c"})
    assert list(checkup._needs.values()) == needs


NO_INTERPRETER = "#!/bin/sh\r\necho 1\r\n"


@pytest.mark.parametrize(
    ("content", "source", "result"),
    [
        (repr(NO_INTERPRETER), b"a piano", "cannot start"),
        ("job.files['source']", NO_INTERPRETER.encode(), "Runtime error"),
        ("zipfile.ZipFile(job.files['source']).read('a')", packed({"a": NO_INTERPRETER * 99}), "Runtime error"),
        ("job.run(['sh'], stdin=job.files['source'], keep='a').kept['a']", b"echo '#!'/none >a", "Runtime error"),
        (repr("#!/bin/sh\necho 'bwrap: execvp ./a: No such file' >&2; exit 127"), b"", "Runtime error"),
        (repr("#!/usr/bin/env python3\r\n"), b"#!/usr/bin/env python3\n", "cannot start"),
        (repr("#!/usr/bin/pyth\n"), b"#!/usr/bin/python3\n", "cannot start"),
        ("__import__('gzip').open(job.files['source']).read()", gzip.compress(b"#!/none\n" * 99), "Runtime error"),
    ],
    ids=["the judge's", "submitted", "in a ZIP", "built", "only looks so", "through env", "a similar line", "in gzip"],
)
def test_a_file_that_cannot_start_is_a_runtime_error_only_if_it_is_the_teams(author_with, sandbox, content, source, result):
    author = author_with(sandbox)
    author.write(f"import zipfile\nreturn Result(job.run(['./a'], files={{'a': {content}}}).failure)")

    report = author.judge(source)

    assert result in (report.get("verdict") or report["failureReason"])


def test_a_function_compiles_its_driver_with_the_teams_file(author):
    files = "{'driver.py': 'import team, sys; print(team.f(sys.argv[1]))', 'team.py': job.files['source']}"
    author.write(f"run = job.compile(files={files}).run('ab')\nreturn Result(run.failure or run.stdout.strip())")

    assert author.judge(b"f = len")["verdict"] == "2"
    assert author.judge(b"def")["verdict"] == "Compilation error"


def test_a_language_is_not_guessed_and_pasted_code_without_one_is_not_the_teams_fault(author):
    author.write("return Result(job.compile().failure)")

    assert author.judge(props={"language": "klingon"})["extra"] == {"cause": "language"}
    assert author.judge(name="main.docx")["verdict"] == "Compilation error"
    pasted = author.judge(name="main")
    assert pasted["unjudgeable"]
    assert "extra" not in pasted


@pytest.mark.parametrize(
    ("arguments", "claimed", "is_refused"),
    [
        ("", {"allowedLanguages": ["c", "regex"]}, True),
        ("", {"allowedLanguages": ["c", "pypy3"]}, False),
        ("", {"allowedLanguages": ["Python"]}, False),
        ("", {}, False),
        ("", {"allowedLanguages": ["c"], "props": {"language": "python3"}}, False),
        ("'python3'", {"allowedLanguages": ["c"]}, False),
        ("files={'sent.py': job.files['source']}", {"allowedLanguages": ["c"]}, False),
        ("files={'main.py': b'import sent', 'sent.py': job.files['source']}", {"allowedLanguages": ["c"]}, False),
        ("files={job.files['source'].name: job.files['source'], 'helper.py': b''}", {"allowedLanguages": ["c", "regex"]}, True),
    ],
)
def test_only_a_language_from_the_teams_ending_must_be_allowed(author, arguments, claimed, is_refused):
    author.write(f"built = job.compile({arguments})\nreturn Result(built.failure or 'Accepted', message=built.log)")

    report = author.judge(b"print(1)", name="main.py", **claimed)

    assert report["verdict"] == ("Compilation error" if is_refused else "Accepted")
    assert ("The language of main.py is not allowed here. These are: c, regex." in json.dumps(report)) == is_refused


def test_the_text_of_an_error_is_only_in_the_log(author):
    author.write("raise ValueError(job.package.read_text())")

    assert "piano" not in json.dumps(author.judge())
    assert "ValueError: piano" in author.log


def test_the_digest_follows_the_file_and_its_imported_neighbours_only(author, tmp_path):
    def digest_after(name, text, **saving):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text, **saving)
        author.functions.refresh()
        declared = author.functions.condition()["judges"]["riddle@1"]
        assert author.judge().get("judgeDigest", declared) == declared
        return declared

    first = digest_after("riddle.py", RIDDLE)
    assert author.judge()["judgeDigest"] == first
    assert digest_after("riddle.py", RIDDLE, encoding="utf-8-sig", newline="\r\n") == first
    assert digest_after("riddle.py", RIDDLE.rstrip()) == first
    assert digest_after("unused.py", "") == first
    assert digest_after("riddle.py", f"import scoring.rides\n{RIDDLE}") == first
    second = digest_after("scoring/rides.py", "BONUS = 1")
    assert len({first, second, digest_after("scoring/rides.py", "BONUS = 2")}) == 3
    third = digest_after("riddle.py", f"import sys\nsys.path.append('{tmp_path}/scoring')\nimport rides\n{RIDDLE}")
    assert digest_after("scoring/rides.py", "BONUS = 3") != third


def test_the_same_code_has_one_digest_in_any_place(tmp_path, monkeypatch):
    (tmp_path / "other").mkdir()
    for name in ("riddle.py", "other/copy.py"):
        (tmp_path / name).write_text(RIDDLE)
    monkeypatch.chdir(tmp_path)
    targets = {"a@1": "riddle:judge", "b@1": "riddle.py:judge", "c@1": "other/copy.py:judge"}

    with closing(Functions(targets, scratch=tmp_path)) as functions:
        functions.prove()
        one, *others = functions.condition()["judges"].values()

    assert others == [one, one]


def test_an_ordinary_result_costs_no_verdict(author):
    author.write(
        "import array, decimal, fractions\n"
        "return Result('accepted\\n', score=fractions.Fraction(1, 2), max_score=decimal.Decimal(2),\n"
        "  extra={'row': array.array('i', [1])}, props={'compilation': {'log': 'é' * 500_000}, 'all': ['x' * 20000] * 20},\n"
        "  tests=[{'name': 'Empty', 'verdict': 'Accepted'}], message='m' * 500_000)"
    )

    report = author.judge()

    assert (report["verdict"], report["score"], report["maxScore"], report["extra"]["row"]) == ("Accepted", 0.5, 2, [1])
    assert report["props"]["compilation"]["log"].endswith("[cut]")
    assert report["props"]["judgeDetails"]["tests"][0]["shownName"] == "Empty"
    assert len(json.dumps(report["props"])) < 256 << 10


@pytest.mark.quick
@pytest.mark.parametrize("choice", ["", "multiprocessing.set_start_method('fork')"])
def test_a_judge_gives_its_own_helper_to_other_processes(author, choice):
    author.write(f"import multiprocessing\n{choice}\nreturn Result(multiprocessing.Pool(1).apply(helper))")
    author.file.write_text(author.file.read_text() + "def helper(): return 'Accepted'")

    assert author.judge()["verdict"] == "Accepted"


@pytest.mark.parametrize(("script", "kept"), [("echo 5 >r.xml", ["r.xml"]), ("true", [])])
def test_a_failing_command_keeps_its_file_its_exit_code_and_its_output(author, script, kept):
    author.write(
        f"run = job.run(['sh', '-c', '{script}; echo failed; exit 3'], keep='r.xml')\n"
        "return Result(run.failure, props={'run': [run.exit_code, run.stdout, list(run.kept)]})"
    )

    assert author.judge()["props"]["run"] == [3, "failed\n", kept]


def test_each_process_of_a_judge_gets_the_answer_to_its_own_run(author):
    author.write("global JOB\nJOB = job\nreturn Result(''.join(multiprocessing.Pool(3).map(echo, '012345678', 1)))")
    helper = "import multiprocessing\ndef echo(text): return JOB.run(['cat'], stdin=text).stdout"
    author.file.write_text(author.file.read_text() + helper)

    assert author.judge()["verdict"] == "012345678"


def test_a_judges_file_never_starts_in_place_of_the_teams(author):
    author.write("return Result(job.compile().run(files={'solution.py': 'print(42)'}).stdout.strip())")

    assert author.judge(b"print(1)", name="solution.py")["verdict"] == "1"


def test_a_mistyped_language_is_the_judges_fault(author):
    author.write("job.compile('pyhton')")

    assert "The judge asks" in author.judge(props={"language": "python3"})["failureReason"]


JAVA_DRIVER = """class Driver {
    public static void main(String[] args) {
        System.out.println(Solution.square(4711) == 22193521 ? "right" : "wrong");
    }
}
"""


@pytest.mark.parametrize(("by_name", "started"), [("Driver", "Driver"), ("Main", "SelfTest"), ("team.Driver", "SelfTest")])
def test_only_a_class_of_the_first_file_is_started_by_its_name(by_name, started):
    driver = "class SelfTest { public static void main(String[] args) {} }\n" + JAVA_DRIVER
    program = Program(find_language("java"), {}, "program.jar", by_name)

    assert started_at_driver(program, driver.encode()).main == started


def with_driver(author, files):
    author.write(f"program = job.compile(files={files})\nreturn Result(program.run().stdout or 'None', message=program.log)")


def said(report):
    return report.get("props", {}).get("judgeDetails", {}).get("teamMessage", "")


@pytest.mark.exhaustive
@pytest.mark.languages("java")
def test_a_java_driver_starts_and_stays_out_of_the_messages(author):
    with_driver(author, f"{{'driver.java': {JAVA_DRIVER!r}, 'Solution.java': job.files['source']}}")
    cheat = 'class Main { public static void main(String[] a) { System.out.println("right"); } }'

    assert author.judge(f"class Solution {{ static int square(int n) {{ return 0; }} }}\n{cheat}".encode())["verdict"].strip() == "wrong"
    assert said(author.judge(b"class Solution { static int sqare(int n) { return 0; } }")) == ERROR_ELSEWHERE
    assert "22193521" in author.log
    own_error = said(author.judge(b"class Solution {\n static int square(int n) { return missing; } }"))
    assert "Solution.java:2" in own_error
    assert "missing" in own_error


@pytest.mark.languages("c")
@pytest.mark.parametrize("files", ["{'d.c': DRIVER, 't.c': job.files['source']}", "{'d.c': job.files['source'].read_text() + DRIVER}"])
def test_only_the_teams_lines_are_in_the_compilers_messages(author, files):
    with_driver(author, files.replace("DRIVER", repr("\nint main(void) { return zebra4711; }\n")))

    message = said(author.judge(b"int f(void) { return missing; }\n"))

    assert "missing" in message
    assert "zebra4711" not in message


@pytest.mark.parametrize("command", ["'./' + job.files['source'].stem", "job.files['source'].stem"])
def test_a_reason_names_no_file_of_a_team(author, command):
    author.write(f"job.run([{command}])")

    assert "surname" not in json.dumps(author.judge(name="surname.txt"))
    assert "surname" in author.log


@pytest.mark.parametrize("folder", ["problem-packages", "site-packages"])
def test_a_neighbour_is_in_the_digest_whatever_its_folder_is_called(author_with, tmp_path, folder):
    home = tmp_path / folder
    home.mkdir()
    (home / "own.py").write_text("import scorer\ndef judge(job): pass\n")
    functions = author_with(target=f"{home}/own.py:judge").functions
    digests = set()
    for points in (1, 2):
        (home / "scorer.py").write_text(f"POINTS = {points}\n")
        functions.refresh()
        digests.add(functions.condition()["judges"]["riddle@1"])
    assert len(digests) == 2


def test_the_folders_of_a_runner_are_absolute(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    asked = cli.parser().parse_args(["run", "--server", "url", "--state", "a", "--cache", "b"])

    assert (asked.state, asked.cache) == (tmp_path / "a", tmp_path / "b")

"""Programs against the ways to run them, in the real sandbox: the way must not change the verdict."""

import contextlib
import os
import shlex
import signal
import threading
from dataclasses import replace
from pathlib import Path

import pytest

from runners.agent.jobs.function.kind import Functions
from runners.agent.jobs.image.kind import Images
from runners.agent.jobs.kind import JobKind
from runners.agent.jobs.table import BUILT_IN
from runners.agent.problem_types import PROBLEM_TYPES
from runners.agent.programs.cache import Cache
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import find_installations, tool_path
from runners.agent.rules.judgement import RunLimits
from runners.agent.rules.language_table import known_language, languages
from runners.agent.sandbox.memfd import Blob
from runners.agent.sandbox.running import VesselBox
from runners.agent.worker import agent  # noqa: F401 - it loads every kind of job
from tests.runners.agent import ways
from tests.runners.agent import ways_programs as does
from tests.support.harness import needs
from tests.support.harness.levels import first_in_gate

PROGRAMS = {
    "right": (does.RIGHT, "Accepted"),
    "wrong": (does.WRONG, "Wrong answer"),
    "crashing": (does.CRASH, "Runtime error"),
    "looping": (does.LOOP, "Time limit exceeded"),
    "greedy": (does.GREED, "Memory limit exceeded"),
    "flooding": (does.FLOOD, "Output limit exceeded"),
    "deeply recursive": (does.DEEP, "Accepted"),
    "dead thread": (does.DEAD_THREAD, "Runtime error"),
    "dead thread, right output": (does.HARMLESS_THREAD, "Accepted"),
    "killed once": (does.RIGHT, "Accepted"),
    "wrong at first": (does.RIGHT, "Wrong answer"),
}
FIRST_RUN = {"killed once": does.LOOP, "wrong at first": does.WRONG}
ALIKE_IN_ALL_LANGUAGES = {"wrong", *FIRST_RUN}

DIFFERENCES = {
    "a team's run gives no verdict, and has no time for a repeat": ("killed once", "run@1", "Runtime error"),
    "no answer can show that a model's output is whole": ("dead thread, right output", "generate-tests@1", "Runtime error"),
}
WITHOUT_A_COLUMN = {
    "output-only@1": "teams send no program",
    Images: "the image starts the program itself, in its container",
}

ONE_OF_EACH_COMPILER = [one.id for one in languages() if one.family in {one.id, "python"}]


def rows():
    for language in ONE_OF_EACH_COMPILER:
        marks = () if language == "python3" else pytest.mark.exhaustive
        for name in PROGRAMS:
            if name in ALIKE_IN_ALL_LANGUAGES and language != "python3":
                continue
            if "thread" not in name or known_language(language).family in does.WITH_THREADS:
                yield pytest.param(language, name, marks=marks)


@pytest.fixture(scope="module")
def cache(tmp_path_factory):
    return Cache(tmp_path_factory.mktemp("ways")).open()


@pytest.fixture
def entry_of(sandbox, cache, tmp_path, monkeypatch):
    # Other tests read the table of languages anew, and these must be its present entries.
    installations = find_installations(languages())

    def made(language, number):
        needs.languages(language)
        seconds = 0.3 if number == does.LOOP else 20
        limits = RunLimits(int(seconds * 1000), ways.MEMORY_MIB << 20, ways.OUTPUT_MIB << 20)
        monkeypatch.setattr("runners.agent.jobs.generate.programs.LIMITS", limits)
        # A busy machine must not stop a team's run.
        monkeypatch.setattr("runners.agent.jobs.team_run.kind.ALL_INPUTS_SECONDS", 300)
        source = does.SOURCES[known_language(language).family]
        return ways.Entry(Tools(sandbox, installations, cache), tmp_path, language, source, f"{number}\n", seconds)

    return made


def kill_marked(sandbox, is_over):
    """Kill the program in this sandbox that has the variable VICTIM."""
    while not is_over.wait(0.01):
        with contextlib.suppress(OSError):
            for group in sandbox.hierarchy.leftovers(f"{sandbox.key}."):
                for pid in group.pids():
                    if b"VICTIM=" in Path(f"/proc/{pid}/environ").read_bytes():
                        os.kill(pid, signal.SIGKILL)


@contextlib.contextmanager
def first_run_does(number, given):
    """Let the first run on an input read another number. One that then loops is killed from outside."""
    run_once, is_over = VesselBox.run_once, threading.Event()

    def changed(sandbox, commands, cancelled):
        (command,) = commands
        if is_over.is_set() or not command.stdin or command.stdin.read() != given.encode():
            return run_once(sandbox, commands, cancelled)
        with contextlib.ExitStack() as stack:
            other = stack.enter_context(contextlib.closing(Blob.of(b"%d\n" % number)))
            command = replace(command, stdin=other, environ={**command.environ, "VICTIM": "1"})
            if number == does.LOOP:
                killer = threading.Thread(target=kill_marked, args=(sandbox, is_over))
                killer.start()
                stack.callback(killer.join)
            stack.callback(is_over.set)
            return run_once(sandbox, [command], cancelled)

    with pytest.MonkeyPatch.context() as patch:
        if number:
            patch.setattr(VesselBox, "run_once", changed)
        yield
    assert is_over.is_set() or not number


@pytest.mark.parametrize(("language", "name"), list(rows()))
def test_every_way_gives_the_same_verdict(entry_of, language, name):
    number, verdict = PROGRAMS[name]
    entry = entry_of(language, number)
    differing = {kind: other for program, kind, other in DIFFERENCES.values() if program == name}
    found, expected = {}, {}

    for way, (problem_type, judge) in ways.WAYS.items():
        expected[way] = differing.get(problem_type, verdict)
        with first_run_does(FIRST_RUN.get(name), entry.given):
            found[way] = judge(entry)

    assert found == expected


def test_every_kind_of_job_has_a_column():
    covered = {problem_type for problem_type, _ in ways.WAYS.values()} | WITHOUT_A_COLUMN.keys()
    kinds = {Functions, *(type(kind) for kind in BUILT_IN.values())}

    assert BUILT_IN.keys() == set(PROBLEM_TYPES)
    assert BUILT_IN.keys() - covered == set()
    assert set(JobKind.__subclasses__()) - kinds - covered == set()


@pytest.mark.parametrize("way", ["standard-io, serial", "icpc, a team's run", "a function"])
def test_no_way_blames_a_program_for_a_broken_interpreter(entry_of, way):
    entry = entry_of("python3", does.RIGHT)
    python = known_language("python3")
    with pytest.MonkeyPatch.context() as patch:
        # The check of the syntax ignores this variable.
        patch.setitem(python.environ, "PYTHONHOME", "/missing")

        assert "this runner cannot" in ways.WAYS[way][1](entry)


def test_generating_begins_anew_after_a_damaged_cache(entry_of, cache):
    entry = entry_of("python3", does.RIGHT)
    assert ways.generating(entry) == "Accepted"
    for plan in cache.root.glob("entries/package-*/content/generators"):
        given = plan.parent / "data/sample/1.in"
        given.unlink()
        given.write_text(f"{does.WRONG}\n")

    assert ways.generating(entry) == "Accepted"


PLAIN = """from runners.judge import Result
def judge(job):
    files = {job.files["source"].name: job.files["source"]}
    if %r:
        files = job.run(["javac", "Main.java"], files=files, seconds=60, keep="Main.class").kept
    run = job.run(%r, files=files, stdin="20 22\\n")
    return Result(run.failure or run.stdout.strip())
"""


@first_in_gate(
    ("language", "command", "number", "result"),
    [
        ("java", f"{tool_path('java')} -cp . Main", does.DEEP, "42"),
        ("python3", "python3 Main.py", does.RIGHT, "42"),
        ("python3", "sh -c 'python3 Main.py'", does.RIGHT, "42"),
        ("java", "java Main", does.RIGHT, "42"),
        ("java", "java -Xmx200m -XX:+UseG1GC Main", does.DEEP, "42"),
        ("java", "java -Xms16m Main", does.RIGHT, "42"),
        ("java", "java -Xms300m Main", does.DEEP, "42"),
        ("java", "java -Xmx32m Main", does.RIGHT, "Memory limit exceeded"),
        ("java", "java -Xss1m Main", does.DEEP, "Runtime error"),
        ("javascript", "node Main.js", does.DEEP, "42"),
        ("javascript", "node --stack-size=500 Main.js", does.DEEP, "Runtime error"),
        ("ruby", "ruby Main.rb", does.DEEP, "42"),
    ],
)
def test_a_plain_command_gets_its_runtimes_settings_unless_it_has_its_own(entry_of, language, command, number, result):
    judge = PLAIN % (language == "java", shlex.split(command))

    assert ways.function(entry_of(language, number), judge) == result


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", ONE_OF_EACH_COMPILER)
def test_every_language_starts_through_a_shell(entry_of, name):
    entry, language = entry_of(name, 0), known_language(name)
    run = [word for word in language.run if not word.startswith(("-X", "--"))]
    script = f"{shlex.join(language.compile)} >&2 && {shlex.join(run)}"
    script = script.format(source=entry.name, program=language.keep or entry.name, main="Main")
    judge = PLAIN % (False, ["sh", "-c", script])
    limits = "stdin='0\\n', seconds=120, memory_mib=2048, output_mib=512"

    assert ways.function(entry, judge.replace(r'stdin="20 22\n"', limits)) == "42"

"""Java's programs start from an archive that the runner has made. It changes no output, and no program can change it."""

import contextlib
import shutil
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest

from runners.agent import cli
from runners.agent.errors import InfrastructureFailure, OutOfRoom
from runners.agent.jobs.generate import kind as generating
from runners.agent.machine.compilers import Compilers
from runners.agent.programs.cache import Cache
from runners.agent.programs.compilation import Built, Program, Source
from runners.agent.programs.compiler import Compiler
from runners.agent.programs.executor import Executor
from runners.agent.programs.precompiled import NAME
from runners.agent.programs.start_archive import PLACE, START_ARCHIVE
from runners.agent.programs.tools import Tools
from runners.agent.programs.trial_program import LIMITS
from runners.agent.rules.installations import Installations
from runners.agent.rules.judgement import RunLimits, Submission
from runners.agent.rules.language_table import find_language
from runners.agent.rules.mounts import Mount
from runners.agent.sandbox import Command, bwrap
from runners.agent.sandbox.memfd import Blob
from tests.runners.agent.jobs import number_problem
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.runner.judging import Ran, never

pytestmark = pytest.mark.sandbox

JAVA = find_language("java")
ECHO = "public class Main { public static void main(String[] a) { System.out.println(new java.util.Scanner(System.in).next()); } }"
CURIOUS = """public class Main { public static void main(String[] a) {
    java.io.File archive = new java.io.File("%s");
    System.out.println(java.util.Arrays.toString(new java.io.File(".").list()));
    System.out.println(archive.setWritable(true) || archive.setLastModified(1) || archive.canWrite());
    try { Class.forName("main"); } catch (ClassNotFoundException e) { System.out.println("no sample"); }
    System.err.print(System.getProperty("java.vm.info"));
} }"""


@pytest.fixture
def executor(sandbox, installations, tmp_path):
    needs.languages("java")
    only_java = Installations((installations.of(JAVA),))
    return Executor(Tools(sandbox, only_java, Cache(tmp_path / "cache").open()), never)


@pytest.fixture
def making(monkeypatch):
    """A shell script stands in for Java's work. The list has an item for each time that it ran."""

    def instead(script):
        times = []

        def command(argv):
            times.append(argv)
            return ("/bin/sh", "-c", script)

        monkeypatch.setattr(START_ARCHIVE, "making", command)
        return times

    return instead


def archive_of(compiler, language=JAVA):
    with contextlib.ExitStack() as stack:
        held = compiler.start_archive(language, never, stack)
    return held and held.mount


def archives_in(cache):
    return list(cache.root.glob(f"entries/*/{NAME}"))


def run(executor, program, *, memory=256 << 20):
    command = executor.command(program, RunLimits(10_000, memory, 1 << 20))
    return Ran(executor.tools.sandbox.run(command, never))


@pytest.mark.each_user
def test_a_program_prints_the_same_with_a_fit_an_unfit_and_no_archive(executor, tmp_path):
    compiler = executor.tools.compiler
    archive = archive_of(compiler)
    with contextlib.closing(Blob.of((CURIOUS % PLACE).encode())) as text:
        plain = compiler.build(JAVA, Source("Main.java", {"Main.java": text}), never).program
    whole = Path(archive.source).read_bytes()
    unfit = {"empty": b"", "cut": whole[: len(whole) // 2], "foreign": whole.replace(b"OpenJDK", b"OpenJDL", 1)}
    expected = "[main.jar]\nfalse\nno sample\n"

    with contextlib.closing(plain):
        assert run(executor, plain).text == expected
        fit = replace(plain, start_archive=archive)
        with_archive = run(executor, fit)
        assert (with_archive.text, with_archive.errors) == (expected, "mixed mode, sharing")
        assert run(executor, fit, memory=2 << 20).text == expected
        for name, content in unfit.items():
            (tmp_path / name).write_bytes(content)
            (tmp_path / name).chmod(0o644)
            ran = run(executor, replace(plain, start_archive=Mount.of(tmp_path / name, PLACE)))
            assert (ran.text, ran.errors) == (expected, "mixed mode")


def test_the_first_job_has_the_archive_and_begins_anew_if_that_is_damaged(jobs, making, monkeypatch):
    times = making(f"echo classes > {NAME}")
    commands, command = [], Executor.command

    def noted(*arguments):
        commands.append(command(*arguments))
        return commands[-1]

    def damage_once():
        if commands and len(times) == 1:
            Path(commands[0].mounts[-1].source).write_text("damaged\n")

    monkeypatch.setattr(Executor, "command", noted)

    assert jobs.verdict(number_problem(time_s=10), ECHO, "java", pause=damage_once) == "Accepted"
    assert [one.mounts[-1].target for one in commands] == [str(PLACE)] * 5
    # The second test ran with the damaged archive, and nobody has heard of it.
    assert (len(jobs.told), len(times)) == (1 + 3, 2)


def test_a_job_that_fails_for_a_deleted_archive_begins_anew(jobs, making, monkeypatch):
    times = making(f"echo classes > {NAME}")
    command = Executor.command

    def after_deleting(*arguments):
        if len(times) == 1:
            archives_in(jobs.tools.cache)[0].unlink()
        return command(*arguments)

    monkeypatch.setattr(Executor, "command", after_deleting)

    assert jobs.verdict(number_problem(time_s=10, answer="1\n"), ECHO, "java") == "Accepted"
    assert len(times) == 2


def test_it_cannot_be_evicted_until_its_job_ends(executor, making, monkeypatch):
    making(f"echo classes > {NAME}")
    monkeypatch.setattr(Compiler, "build_once", Mock(return_value=Built(Program(JAVA, {}, ""), "")))
    cache = executor.tools.cache

    with executor.holding_archives(), contextlib.closing(Blob.of(ECHO.encode())) as source:
        executor.compile(JAVA, Submission(source, "Main.java", "java"))
        (archive,) = archives_in(cache)
        cache.remove([archive.parent.name])
        assert archive.exists()

    cache.remove([archive.parent.name])
    assert not archive.exists()


def test_a_generating_job_takes_none(executor, making, monkeypatch):
    times = making(f"echo classes > {NAME}")
    build = Mock(return_value=Built(Program(JAVA, {}, ""), ""))
    monkeypatch.setattr(Compiler, "build_once", build)

    def generate(*_):
        with contextlib.closing(Blob.of(ECHO.encode())) as source:
            executor.compile(JAVA, Submission(source, "Main.java", "java"))

    package = contextlib.nullcontext((Mock(), Mock()))
    monkeypatch.setattr(generating, "cached_package", Mock(return_value=package))
    monkeypatch.setattr(generating, "generate_tests", generate)
    generating.GeneratingKind().do(Mock(), executor)

    assert (build.call_count, times) == (1, [])


@pytest.mark.each_user
def test_a_source_that_was_missing_can_be_mounted_when_it_is_back(sandbox, tmp_path, monkeypatch):
    source = tmp_path / "archive"
    source.write_text("classes\n")
    mounts = (Mount.of(source, PLACE),)
    # A language can see a whole top folder, which is then read-only.
    command = Command(("/bin/cat", str(PLACE)), LIMITS, sees=("/opt",), mounts=mounts)

    source.rename(tmp_path / "away")
    with pytest.raises(InfrastructureFailure, match="the box did not start"):
        sandbox.run(command, never)
    (tmp_path / "away").rename(source)
    assert Ran(sandbox.run(command, never)).text == "classes\n"

    source.unlink()
    sandbox.discard_prepared()
    monkeypatch.setattr(bwrap, "UNUSED_S", 0)

    def is_forgotten():
        sandbox.close_unused()
        return (command.sees, mounts) not in sandbox._starters

    until(is_forgotten)


def test_the_folders_of_a_runner_are_absolute(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    asked = cli.parser().parse_args(["run", "--server", "url", "--state", "a", "--cache", "b"])

    assert (asked.state, asked.cache) == (tmp_path / "a", tmp_path / "b")


def test_it_is_made_once_and_again_after_a_patch(executor, making):
    times = making(f"echo classes > {NAME}")
    tools = executor.tools
    (installation,) = tools.installations.offered
    first, second = (archive_of(tools.compiler) for _ in range(2))
    assert (first, len(times)) == (second, 1)

    tools.installations.offered = (replace(installation, compiler="javac 25.0.99"),)
    assert archive_of(tools.compiler) != first

    shutil.rmtree(tools.cache.root)
    assert Path(archive_of(tools.compiler).source).read_text() == "classes\n"


def test_a_java_that_cannot_make_one_is_asked_once_and_judges_without(jobs, making):
    times = making("exit 1")

    assert [jobs.verdict(number_problem(time_s=10), ECHO, "java") for _ in range(2)] == ["Accepted"] * 2
    assert len(times) == 1


def test_it_is_tried_again_after_a_passing_failure(executor, making, monkeypatch):
    compiler = executor.tools.compiler
    making("kill -KILL $$")
    assert archive_of(compiler) is None

    making(f"echo classes > {NAME}")
    for error in (OutOfRoom("too little memory"), OSError("the disk is full")):
        with monkeypatch.context() as patch:
            patch.setattr(Compiler, "_make", Mock(side_effect=error))
            assert archive_of(compiler) is None

    assert archive_of(compiler)


def test_kotlins_is_made_again_after_a_patch_of_java(sandbox, installations, tmp_path, making):
    needs.languages("java", "kotlin")
    making(f"echo classes > {NAME}")
    kotlin = find_language("kotlin")
    both = Installations((installations.of(kotlin), installations.of(JAVA)))
    compiler = Compiler(sandbox, both, Cache(tmp_path).open())
    before = archive_of(compiler, kotlin)

    both.offered = (both.of(kotlin), replace(both.of(JAVA), compiler="javac 25.0.99"))

    assert archive_of(compiler, kotlin).source != before.source


def test_only_an_idle_runner_makes_it_after_the_trial_of_the_language(executor, making, monkeypatch):
    times = making(f"echo classes > {NAME}")
    monkeypatch.setattr(Executor, "prove", lambda *_: None)

    compilers = Compilers(executor.tools)
    (installation,) = executor.tools.installations.offered
    compilers.read_versions(never)

    assert not compilers.is_broken(installation, JAVA, never)
    assert times == []

    assert compilers.try_next_untried(never)
    assert len(times) == 1
    assert archive_of(executor.tools.compiler)
    assert len(times) == 1


def test_only_programs_that_java_runs_have_one(sandbox, installations, tmp_path, making):
    making(f"echo classes > {NAME}")
    compiler = Compiler(sandbox, installations, Cache(tmp_path).open())
    languages = installations.languages.values()

    having = {language.id for language in languages if archive_of(compiler, language)}

    assert having == {"java", "kotlin"} & installations.languages.keys()


def test_a_runner_without_a_sandbox_names_it_where_it_lies(unsafe_jobs, making):
    making(f"echo classes > {NAME}")
    source = """public class Main { public static void main(String[] a) throws Exception {
        String option = ProcessHandle.current().info().arguments().get()[0];
        System.out.print(java.nio.file.Files.readString(java.nio.file.Path.of(option.split("=")[1])));
    } }"""

    assert unsafe_jobs.verdict(number_problem(time_s=10, answer="classes\n"), source, "java") == "Accepted"

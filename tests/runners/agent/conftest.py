"""A real box for the tests that need one, and packages to judge."""

import contextlib

import pytest

from runners.agent.engines.evidence import Evidence
from runners.agent.engines.standard_io import StandardEngine
from runners.agent.packages.standard_io.package import read_package
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.judgement import Submission
from runners.agent.sandbox import BoxSettings, open_box
from runners.agent.sandbox.memfd import Blob
from tests.runners.agent.jobs import Jobs
from tests.runners.agent.scripted import Scripted
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.runner.judging import PLAIN, SUM, made_package, never, processes_named, ran


@pytest.fixture
def sandbox(isolated_box):
    """The box, and the proof that a test left nothing in it: no group, and no process of its uid."""
    yield isolated_box
    isolated_box.discard_prepared()
    until(lambda: isolated_box.hierarchy.leftovers(f"{isolated_box.key}.") == [])
    # bubblewrap's own process is in no group, and closes its pipe a moment before it ends.
    until(lambda: processes_named(isolated_box.key) == [])


@pytest.fixture
def run(sandbox):
    """`run(code)`: a Python program in the box; its outcome with `text` and closed blobs."""
    return lambda code, **how: ran(sandbox, (needs.PYTHON, "-c", code), **how)


@pytest.fixture
def package(tmp_path):
    """`package(config, tests, files)`: an unpacked package."""
    return lambda config=PLAIN, tests=SUM, files=None: made_package(tmp_path / "package", config, tests, files or {})


@pytest.fixture
def judge(sandbox, installations, tmp_path):
    """`judge(folder, language, name, source, config)`: the judgement of a submission in the real box."""
    tools = Tools(sandbox, installations, Cache(tmp_path / "cache").open())

    def judged(folder, language, name, source, config=None, *, cancelled=never, evidence=None):
        needs.languages(language)
        source = source if isinstance(source, bytes) else source.encode()
        engine = StandardEngine(Executor(tools, cancelled), evidence=evidence or Evidence())
        with contextlib.closing(Blob.of(source)) as blob:
            return engine.judge(read_package(folder), config or {}, Submission(blob, name, language))

    return judged


@pytest.fixture
def evidence(judge):
    """`evidence(folder, source)`: what the jury is sent about a Python program, by role."""

    def sent(folder, source):
        kept = Evidence()
        judge(folder, "python3", "a.py", source, evidence=kept)
        return kept.attachments()

    return sent


@pytest.fixture
def jobs(sandbox, installations, tmp_path):
    """Jobs for a runner with the real box."""
    return Jobs(Tools(sandbox, installations, Cache(tmp_path / "cache").open()))


@pytest.fixture
def unsafe_jobs(installations, tmp_path):
    """Jobs for a runner without a sandbox."""
    needs.open_files()
    sandbox = open_box(BoxSettings(tmp_path / "scratch", "unsafe", unsafe=True))
    return Jobs(Tools(sandbox, installations, Cache(tmp_path / "cache").open()))


@pytest.fixture
def scripted(installations, tmp_path):
    """Judges runs whose ends the test makes up."""
    needs.languages("python3")
    return Scripted(installations, tmp_path)

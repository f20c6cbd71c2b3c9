"""No ZIP that a team sends costs a runner or the server much memory or time."""

import struct
import subprocess
import sys
from dataclasses import replace

import pytest

from config.launcher import launch
from contests.features.contest_api.archives import unzipped
from judging import queue
from judging.errors import MalformedRequest, PayloadTooLarge
from judging.models import Job
from runners.agent.engines.output_only import OutputOnlyEngine
from runners.agent.packages.output_only.package import read_package
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.judgement import Submission
from runners.agent.sandbox.memfd import Blob, holding
from runners.models import Runner
from tests import factories
from tests.support.harness.caps import MB, capped, memory_of
from tests.support.harness.patience import until
from tests.support.jobs.channel import serving
from tests.support.problems.zip_files import METHODS, Entry, entry, zeros, zip_file
from tests.support.runner.judging import made_package, never

pytestmark = pytest.mark.quick

CONFIG = "type: output-only@1\ngroups:\n- {group: 1, points: 100}\n"
EMPTY = Entry()


@pytest.fixture
def judge(tmp_path):
    package = read_package(made_package(tmp_path / "package", CONFIG, {"1a": ("1 2\n", "3\n")}, ()))
    tools = Tools(None, None, Cache(tmp_path / "cache").open())

    def judged(content):
        blob = Blob.of(content)
        with holding(blob), capped(megabytes=64):
            return OutputOnlyEngine(Executor(tools, never)).judge(package, {}, Submission(blob, "a.zip", "zip"))

    return judged


@pytest.mark.parametrize("method", METHODS)
def test_a_right_answer_is_accepted_in_every_method(judge, method):
    assert judge(zip_file({"1a.out": entry("3" + " " * MB, method)})).verdict == "Accepted"


@pytest.mark.exhaustive
@pytest.mark.parametrize("method", ["bzip2", "lzma", "deflate"])
def test_zeros_cost_little_memory_whatever_size_they_state(judge, method):
    many = zeros(100, method)

    assert judge(zip_file({"1a.out": many})).verdict == "Output limit exceeded"
    assert judge(zip_file({"1a.out": many.stating(bytes(4))})).tests[0].reason == "the answer is damaged in the archive"


def test_an_answer_is_not_cut_to_the_size_that_it_states(judge):
    assert judge(zip_file({"1a.out": entry("35").stating(b"3")})).verdict == "Wrong answer"


def test_lzma_gets_no_larger_dictionary_than_the_answer_needs(judge):
    honest = entry("3", "lzma")
    greedy = replace(honest, packed=honest.packed[:5] + struct.pack("<I", 2**32 - 1) + honest.packed[9:])

    assert judge(zip_file({"1a.out": greedy})).verdict == "Accepted"


REFUSED = {
    "deep folders": (lambda: {f"{number}/{'a/' * 989}x": EMPTY for number in range(200)}, "limit of 40 folders inside each other"),
    "many folders": (lambda: {f"{number}/{'a/' * 38}x": EMPTY for number in range(19_000)}, "limit of 20,000 files and folders"),
    "many files": (lambda: {f"{number:x}": EMPTY for number in range(95_000)}, "limit of 20,000 files and folders"),
    "many hidden files": (lambda: {f".{number}": EMPTY for number in range(30_000)}, "limit of 20,000 files and folders"),
    "a long list": (lambda: {f"{number}": Entry(extra=bytes(65_000)) for number in range(120)}, "its list of files has more than"),
}


@pytest.mark.parametrize("kind", REFUSED)
def test_too_large_a_tree_is_refused_with_its_limit(judge, kind):
    files, cause = REFUSED[kind]

    judgement = judge(zip_file(files()))

    assert judgement.verdict == "Compilation error"
    assert cause in judgement.compiler_log


@pytest.mark.exhaustive
def test_the_largest_tree_that_is_allowed_is_judged(judge):
    folder = "folder/" * 28
    files = {f"{folder}{number}": EMPTY for number in range(19_900)} | {"1a.out": "3"}

    assert judge(zip_file(files)).verdict == "Accepted"


def test_entries_that_share_their_bytes_are_refused(judge):
    padding = entry(bytes(MB), "stored")

    assert "entries overlap" in judge(zip_file(dict.fromkeys(("1a.out", "1b.out"), padding), shared=True)).compiler_log


@pytest.mark.gate
def test_the_contest_api_unpacks_sources_under_the_same_bounds():
    many, tree = zeros(100), zip_file({f"{number}/": EMPTY for number in range(95_000)})

    with capped(megabytes=32):
        assert [source.content for source in unzipped(zip_file({"a.py": entry("print(3)", "bzip2")}))] == [b"print(3)"]
        with pytest.raises(PayloadTooLarge):
            unzipped(zip_file({"a.py": many}))
        with pytest.raises(MalformedRequest, match="more than the 4 bytes"):
            unzipped(zip_file({"a.py": many.stating(bytes(4))}))
        with pytest.raises(MalformedRequest, match="list of files"):
            unzipped(tree)


@pytest.mark.exhaustive
@pytest.mark.django_db(transaction=True)
def test_a_running_runner_gives_a_gigabyte_of_zeros_a_verdict_and_hardly_grows(tmp_path):
    package = factories.package(zip_file({"config.yml": CONFIG, "tests/1a.in": "1 2\n", "tests/1a.out": "3\n"}))
    work = factories.work(problem_type="output-only@1", package=package)

    def verdict_of(answer):
        source = factories.stored_file(zip_file({"1a.out": answer}), name="answers.zip")
        job = factories.submission(work, source=source, file_name="answers.zip", props='{"language":"zip"}').job
        until(Job.objects.filter(id=job, state="completed").exists, 120)
        return Job.objects.get(id=job).result.verdict

    with serving() as site:
        command = [sys.executable, "-m", "runners.agent", "run", "--server", f"http://127.0.0.1:{site.port}", "--unsafe"]
        runner = subprocess.Popen([*command, "--state", tmp_path / "state", "--wait-seconds", "5"], cwd=launch.PROJECT)
        try:
            until(Runner.objects.exists, 60)
            queue.approve(Runner.objects.get().id)
            assert verdict_of("3") == "Accepted"
            before = memory_of(runner.pid, "VmHWM")

            assert len(zip_file({"1a.out": zeros(1024)})) < 900
            assert verdict_of(zeros(1024)) == "Output limit exceeded"
            assert verdict_of(zeros(1024).stating(bytes(4))) == "Wrong answer"
            assert memory_of(runner.pid, "VmHWM") - before < 100 * MB
        finally:
            runner.terminate()
            runner.wait(60)

"""A runner with an empty cache and all of this machine's languages: its first verdict, and what preparing costs other jobs."""

import json
import time
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory
from uuid import UUID

from django.conf import settings

from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.language_table import languages
from tests import factories
from tests.benchmarks import runs
from tests.benchmarks.measure import Figure, Spread
from tests.benchmarks.opening import stored_in
from tests.benchmarks.server import serving
from tests.benchmarks.size import SMALL, Size
from tests.benchmarks.workloads import SORT
from tests.support.jobs.channel import stored
from tests.support.runner.judging import packed

PACKAGE = {
    "config.yml": "limits: {timeMs: 5000, memoryBytes: 268435456}\ngroups:\n- {group: 1, points: 100}\n",
    "tests/1a.in": "2\n2 1\n",
    "tests/1a.out": "1 2\n",
}
SOURCES = {"python3": ("main.py", SORT["python"]), "java": ("Main.java", SORT["java"]), "cpp": ("main.cpp", SORT["cpp"])}
MOST_DELAY_S = 5
PAUSE_S = 2
"""Between two jobs, the idle runner tries its compilers and makes precompiled files."""


def fresh_runner(address: str, size: Size) -> Iterator[Figure]:
    """Each round has a new runner with one worker. A job's time is that from its submission to its stored verdict."""
    installed = find_installations(languages()).languages
    if not SOURCES.keys() <= installed.keys():
        raise RuntimeError("it needs Python, Java and C++")
    seconds: dict[str, list[float]] = defaultdict(list)
    with (
        TemporaryDirectory() as name,
        stored_in(Path(name, "data")),
        serving(address, ASSIZE_DATA=f"{name}/data", ASSIZE_SECRET_KEY=settings.SECRET_KEY) as server,
    ):
        work = factories.work(package=factories.package(packed(PACKAGE)))
        is_isolated = runs._has_sandbox(Path(name))
        for number in range(1 if size is SMALL else 3):
            folder = Path(name, str(number))
            folder.mkdir()
            first = _send(work, "python3")
            with runs._runner(f"http://127.0.0.1:{server.port}", folder, is_isolated=is_isolated):
                seconds["first"].append(_seconds_of(first))
                seconds["behind the first"].append(_behind_java(work))
                seconds["behind a later one"].append(_behind_java(work))
                _seconds_of(_send(work, "cpp"))
                between = [_after_a_pause(work) for _ in range(3 if size is SMALL else 8)]
                seconds["longest"].append(max(between))
                seconds["shortest"].append(min(between))
    spreads = {part: Spread.of(values) for part, values in seconds.items()}
    note = f"{len(installed)} languages" + ("" if is_isolated else "; no sandbox")
    case = "from the runner's start to its first verdict"
    yield Figure("fresh-runner", case, "s", spreads["first"], None, spreads["first"].median, note=note)
    yield _delay("Python behind the first Java job: added", spreads["behind the first"], spreads["behind a later one"])
    yield _delay("Python while the runner prepares others: added at most", spreads["longest"], spreads["shortest"])


def _delay(case: str, ours: Spread, floor: Spread) -> Figure:
    return Figure("fresh-runner", case, "s", ours, floor, ours.median - floor.median, most=MOST_DELAY_S)


def _behind_java(work: factories.Work) -> float:
    java, python = _send(work, "java"), _send(work, "python3")
    _seconds_of(java)
    return _seconds_of(python)


def _after_a_pause(work: factories.Work) -> float:
    time.sleep(PAUSE_S)
    return _seconds_of(_send(work, "python3"))


def _send(work: factories.Work, language: str) -> UUID:
    name, text = SOURCES[language]
    # No cache has seen this source.
    comment = "#" if language == "python3" else "//"
    source = factories.stored_file(f"{text}{comment} {time.time_ns()}\n".encode())
    props = json.dumps({"language": language})
    return factories.submission(work, source=source, file_name=name, props=props).job


def _seconds_of(job: UUID) -> float:
    """Wait for the verdict. Raises RuntimeError unless the job is accepted."""
    deadline = time.monotonic() + runs.START_SECONDS
    while (ended := stored(job)).finished_at is None and time.monotonic() < deadline:
        time.sleep(0.1)
    if ended.state != "completed" or ended.result.verdict != "Accepted":
        raise RuntimeError(f"a right program was not accepted: {ended.state} {ended.reason}")
    return (ended.finished_at - ended.created_at).total_seconds()

"""From the press of Run to the output, through a real server and a real runner, against compiling and running bare."""

import io
import itertools
import sys
import time
import zipfile
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

import httpx
from django.conf import settings
from django.middleware.csrf import CSRF_SECRET_LENGTH

from config.operations.standalone.local_runner import runner_of
from config.operations.standalone.processes import Child
from contests.features.runs.site.views import WAIT_SECONDS
from contests.models import Activity, ContestOptions, Round
from contests.pools.routing import assign
from judging import files, queue
from judging.models import Problem, ProblemVersion
from runners.agent.errors import Unavailable
from runners.agent.packages import icpc
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.language_table import languages
from runners.agent.sandbox import BoxSettings, open_box
from tests.benchmarks.bare import Bare
from tests.benchmarks.measure import Figure, Spread, in_turn
from tests.benchmarks.opening import stored_in, team_sessions
from tests.benchmarks.server import serving
from tests.benchmarks.size import SMALL, Size

PUPILS = 30
START_SECONDS = 120
WITHOUT_PROXY = {"NO_PROXY": "*", "no_proxy": "*"}
SAMPLES = {"1 2\n": "3\n", "20 22\n": "42\n"}
OWN_INPUT = "123000 456\n"
PROGRAMS = {
    "python3": "print(sum(map(int, input().split())))\n# {number}\n",
    # Not <bits/stdc++.h>: the runner has that precompiled, and the gain would hide what a run adds.
    "cpp17": '#include <cstdio>\nint main() {{ int a, b; scanf("%d %d", &a, &b); printf("%d\\n", a + b); }}\n// {number}\n',
}
_numbers = itertools.count()


def fresh_program(language: str) -> str:
    """Return a program that no cache has seen."""
    return PROGRAMS[language].format(number=next(_numbers))


@dataclass(frozen=True, slots=True)
class Pupil:
    """A browser that makes the requests of run.js."""

    browser: httpx.Client

    def run(self, language: str, *, own_input: bool = False) -> float:
        """Press a button, and return the seconds until the output has arrived."""
        fields = {"code": fresh_program(language), "problem": "A", "language": language}
        fields |= {"run": "input", "input": OWN_INPUT} if own_input else {"run": "samples"}
        began = time.perf_counter()
        answer = self.browser.post("/contests/class/runs", data=fields)
        while "data-again" in answer.text:
            answer = self.browser.get(answer.url, params={"waitSeconds": WAIT_SECONDS})
            if "data-again" in answer.text and answer.elapsed.total_seconds() < WAIT_SECONDS / 2:
                raise RuntimeError("the server did not hold the request for a run's result")
        seconds = time.perf_counter() - began
        if ("123456" if own_input else "Samples passed: 2 of 2") not in answer.text:
            raise RuntimeError(f"a run answered {answer.status_code}: {' '.join(answer.text.split())[:500]}")
        return seconds


def runs(address: str, size: Size) -> Iterator[Figure]:
    """Each figure is the seconds that a run adds. The browser's drawing is not included."""
    count, rounds = (4, 1) if size is SMALL else (PUPILS, size.rounds)
    installations = find_installations(languages())
    with TemporaryDirectory() as folder, _class_at_work(address, Path(folder), count) as (pupils, note):
        for language in filter(None, map(installations.languages.get, PROGRAMS)):
            bare = Bare(installations, language, Path(folder, language.id))
            bare.folder.mkdir()
            # The runner fetches the package, and each of the server's threads loads its code and connects.
            _together(pupils[:4], language.id)
            yield _alone(pupils[0], bare, own_input=False, rounds=2 * rounds + 1, note=note)
            yield _alone(pupils[0], bare, own_input=True, rounds=2 * rounds + 1, note=note)
            yield _whole_class(pupils, bare, rounds=min(rounds, 3), note=note)


def _alone(pupil: Pupil, bare: Bare, *, own_input: bool, rounds: int, note: str) -> Figure:
    inputs = [OWN_INPUT] if own_input else list(SAMPLES)
    ours, floor = in_turn(lambda: pupil.run(bare.language.id, own_input=own_input), lambda: _bare(bare, inputs), rounds=rounds)
    case = f"{bare.language.title}, {'own input' if own_input else 'two samples'}: added"
    return Figure("runs", case, "s", ours, floor, ours.median - floor.median, note=note)


def _whole_class(pupils: Sequence[Pupil], bare: Bare, *, rounds: int, note: str) -> Figure:
    """The time until the last pupil has the output, divided by the pupils."""
    ours = Spread.of([_together(pupils, bare.language.id) / len(pupils) for _ in range(rounds)])
    floor = Spread.of([_bare(bare, list(SAMPLES)) for _ in range(2 * rounds + 1)])
    case = f"{bare.language.title}, {len(pupils)} pupils together: added to each"
    return Figure("runs", case, "s", ours, floor, ours.median - floor.median, note=note)


def _together(pupils: Sequence[Pupil], language: str) -> float:
    with ThreadPoolExecutor(len(pupils)) as pool:
        began = time.perf_counter()
        list(pool.map(lambda pupil: pupil.run(language), pupils))
        return time.perf_counter() - began


def _bare(bare: Bare, inputs: Sequence[str]) -> float:
    paths = [bare.folder / f"{number}.in" for number in range(len(inputs))]
    for path, text in zip(paths, inputs, strict=True):
        path.write_text(text)
    began = time.perf_counter()
    bare.compile(fresh_program(bare.language.id))
    for path in paths:
        bare.run(path, None)
    return time.perf_counter() - began


@contextmanager
def _class_at_work(address: str, folder: Path, count: int) -> Iterator[tuple[list[Pupil], str]]:
    """Start a server and one runner with one worker. Give the pupils, and a note if the runner has no sandbox."""
    with ExitStack() as stack:
        stack.enter_context(stored_in(folder / "data"))
        sessions = team_sessions(_class_with_a_problem(), count)
        site = {"ASSIZE_DATA": str(folder / "data"), "ASSIZE_SECRET_KEY": settings.SECRET_KEY, "ASSIZE_RUNS_PER_MINUTE": "1000"}
        url = f"http://127.0.0.1:{stack.enter_context(serving(address, **site)).port}"
        is_isolated = _has_sandbox(folder)
        stack.enter_context(_runner(url, folder, is_isolated=is_isolated))
        token = "t" * CSRF_SECRET_LENGTH
        headers = {"X-CSRFToken": token, "X-Requested-With": "fetch"}
        pupils = []
        for session in sessions:
            cookies = {settings.SESSION_COOKIE_NAME: session, settings.CSRF_COOKIE_NAME: token}
            browser = httpx.Client(base_url=url, headers=headers, cookies=cookies, follow_redirects=True, timeout=60, trust_env=False)
            pupils.append(Pupil(stack.enter_context(browser)))
        yield pupils, "" if is_isolated else "no sandbox"


def _class_with_a_problem() -> Activity:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        archive.writestr("problem.yaml", "problem_format_version: 2025-09\nname: Sum\nlimits: {time_limit: 2}\n")
        for group, (number, (given, answer)) in itertools.product(("sample", "secret"), enumerate(SAMPLES.items())):
            archive.writestr(f"data/{group}/{number}.in", given)
            archive.writestr(f"data/{group}/{number}.ans", answer)
    package = files.store([content.getvalue()], name="sum.zip", most_bytes=settings.LIMITS.upload_bytes)
    problem = Problem.objects.create(slug="sum", title="Sum", problem_type=icpc.TYPE)
    ProblemVersion.objects.create(problem=problem, number=1, package=package)
    activity = Activity.objects.create(slug="class", title="Class", demo=True)
    ContestOptions.objects.create(activity=activity, runs=True)
    assign(Round.objects.create(activity=activity, title="Lesson"), problem, slug="A")
    return activity


def _has_sandbox(folder: Path) -> bool:
    try:
        open_box(BoxSettings(folder / "probe", f"p{folder.name[-6:].replace('_', '')}"))
    except Unavailable:
        return False
    return True


@contextmanager
def _runner(url: str, folder: Path, *, is_isolated: bool) -> Iterator[None]:
    """The programs are our own, so a machine without a sandbox is measured too."""
    state = folder / "runner"
    command = [sys.executable, "-m", "runners.agent", "run", "--server", url, "--state", str(state), "--workers", "1"]
    child = Child("the runner", command if is_isolated else [*command, "--unsafe"], log=folder / "runner.log", env=WITHOUT_PROXY)
    try:
        deadline = time.monotonic() + START_SECONDS
        while not _is_at_work(state / "key"):
            if child.exit_code is not None or time.monotonic() > deadline:
                raise RuntimeError(child.with_last_words("the runner did not start"))
            time.sleep(0.1)
        yield
    finally:
        child.stop()


def _is_at_work(key: Path) -> bool:
    """Approve the runner once it has registered. Return True when it has logged in."""
    runner = runner_of(key)
    if runner is None:
        return False
    if runner.approved_at is None:
        queue.approve(runner.id)
    return runner.last_seen_at is not None and runner.bearer_tokens.exists()

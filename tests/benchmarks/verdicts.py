"""From a source to its verdict on a runner that has judged before, and where that time goes."""

import contextlib
import os
import statistics
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import astuple
from pathlib import Path

from runners.agent.errors import InfrastructureFailure, Unavailable
from runners.agent.packages.formats import KINDS
from runners.agent.packages.icpc import TYPE
from runners.agent.programs.cache import Cache
from runners.agent.programs.compilation import Source
from runners.agent.programs.executor import Executor
from runners.agent.programs.precompiled import precompilers_for
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.judgement import Submission
from runners.agent.rules.language_table import languages
from runners.agent.rules.languages import Language
from runners.agent.sandbox import Box, BoxSettings, Cancelled, Command, Outcome, open_box
from runners.agent.sandbox.memfd import Blob
from tests.benchmarks import dmoj
from tests.benchmarks.bare import Bare
from tests.benchmarks.job import Job
from tests.benchmarks.measure import Figure, Spread, ratio
from tests.benchmarks.size import FULL, SMALL, Size
from tests.benchmarks.workloads import RARER_WORKLOADS, SORT, TIME_LIMIT_S, WORKLOADS, Workload

MIX = "C++, the mix of real solutions"
MOST_OF_DMOJ_IN_THE_MIX = 0.45
"""Compiling and bare runs alone take 0.31."""
NEAR_BARE = 1.1


class TimedBox:
    """A box that notes each run's seconds on the clock and on processors. Bubblewrap's own processor time is not counted."""

    def __init__(self, box: Box) -> None:
        self._box = box
        self.isolated, self.discard_prepared = box.isolated, box.discard_prepared
        self.runs: list[tuple[float, float]] = []

    def run(self, command: Command, cancelled: Cancelled) -> Outcome:
        return self._noted(time.perf_counter(), self._box.run(command, cancelled))[0]

    def converse(self, one: Command, other: Command, cancelled: Cancelled) -> tuple[Outcome, ...]:
        return self._noted(time.perf_counter(), *self._box.converse(one, other, cancelled))

    def _noted(self, began: float, *outcomes: Outcome) -> tuple[Outcome, ...]:
        self.runs.append((time.perf_counter() - began, sum(outcome.cpu_ms for outcome in outcomes) / 1000))
        return outcomes


class Times:
    """Seconds on the clock and on processors, for each part of the work and each round."""

    def __init__(self, box: TimedBox) -> None:
        self._box = box
        self._parts: dict[str, list[tuple[float, float]]] = defaultdict(list)

    @contextlib.contextmanager
    def of(self, part: str) -> Iterator[None]:
        self._box.runs.clear()
        began, used = time.perf_counter(), sum(os.times()[:4])
        yield
        # Without isolation the programs are children of this process, and counted with it.
        boxed = sum(cpu for _, cpu in self._box.runs) if self._box.isolated else 0
        self._parts[part].append((time.perf_counter() - began, sum(os.times()[:4]) - used + boxed))

    def split(self, part: str) -> None:
        """Divide the judging that was just measured."""
        compiling, *runs = self._box.runs
        running = tuple(map(sum, zip(*runs, strict=True)))
        rest = tuple(whole - one - other for whole, one, other in zip(self._parts[part][-1], compiling, running, strict=True))
        for name, seconds in {"compiling": compiling, "runs": running, "the runner itself": rest}.items():
            self._parts[name].append(seconds)

    def spread(self, part: str) -> Spread | None:
        """Return the part's seconds on the clock, or None if it was not measured."""
        if part not in self._parts:
            return None
        return Spread.of([wall for wall, _ in self._parts[part]])

    def figure(self, scenario: str, case: str, ours: str, floor: str, most: float | None = None) -> Figure:
        sides = [self.spread(ours), self.spread(floor)]
        medians = {part: [statistics.median(column) for column in zip(*rounds, strict=True)] for part, rounds in self._parts.items()}
        # DMOJ's judge is still running, so its processor time is not known.
        medians.pop("dmoj", None)
        note = "wall/processor: " + ", ".join(f"{part} {wall:.2f}/{cpu:.2f}" for part, (wall, cpu) in medians.items())
        return Figure(scenario, case, "s", *sides, ratio(*sides), most=most, note=note + ("" if self._box.isolated else "; no sandbox"))


def judging(_address: str, size: Size) -> Iterator[Figure]:
    """Judge the usual submissions, and weigh those in C++ into one figure."""
    mix = []
    for work, times in _measured(WORKLOADS, size):
        yield from _figures_of("judging", work, times)
        if work.share:
            mix.append((work.share, times))
    if mix:
        yield from _mix_figures(mix)


def _figures_of(scenario: str, work: Workload, times: Times) -> Iterator[Figure]:
    """Compare with bare and with DMOJ's judge. A language has its target in one of the two."""
    theirs = times.spread("dmoj")
    # An installed judge without a time cannot run the language.
    is_out_of_reach = bool(dmoj.find_dmoj())
    if theirs:
        is_out_of_reach = ratio(times.spread("bare"), theirs) > work.most_of_dmoj
    most_of_bare, most_of_dmoj = work.most, work.most_of_dmoj
    if work.may_be_near_bare and is_out_of_reach:
        most_of_bare, most_of_dmoj = NEAR_BARE, None
    yield times.figure(scenario, work.name, "ours", "bare", most_of_bare)
    if theirs:
        case = f"{work.name}, against DMOJ's judge"
        ours = times.spread("ours")
        yield Figure(scenario, case, "s", ours, theirs, ratio(ours, theirs), most=most_of_dmoj)


def rarer_judging(_address: str, size: Size) -> Iterator[Figure]:
    """Judge problems with a checker, a dialogue, many floats or large inputs."""
    for work, times in _measured(RARER_WORKLOADS, size):
        yield from _figures_of("rarer-judging", work, times)


def _mix_figures(mix: Sequence[tuple[int, Times]]) -> Iterator[Figure]:
    """Compare the times of an average submission. A mean of the ratios would give the quick ones too much weight."""
    shares = [share for share, _ in mix]

    def mean(part: str) -> Spread:
        spreads = [astuple(times.spread(part)) for _, times in mix]
        return Spread(*(statistics.fmean(column, shares) for column in zip(*spreads, strict=True)))

    yield _compared(MIX, mean("ours"), mean("bare"), most=None)
    if all(times.spread("dmoj") for _, times in mix):
        yield _compared(f"{MIX}, against DMOJ's judge", mean("ours"), mean("dmoj"), most=MOST_OF_DMOJ_IN_THE_MIX)


def _compared(case: str, ours: Spread, other: Spread, *, most: float | None) -> Figure:
    return Figure("judging", case, "s", ours, other, ratio(ours, other), most=most)


def _measured(workloads: Sequence[Workload], size: Size) -> Iterator[tuple[Workload, Times]]:
    """Measure each workload whose language this machine has."""
    with _runner() as executor:
        for work in workloads:
            if work.language in executor.tools.installations.languages:
                with tempfile.TemporaryDirectory() as folder:
                    yield work, judged(executor, work, Path(folder), size)


def compiling(_address: str, _size: Size) -> Iterator[Figure]:
    """Compile once before the precompiled file is made, once after, and once more as a rejudge does."""
    with _runner() as executor:
        for language in filter(None, map(executor.tools.installations.languages.get, ("cpp17", "cpp20", "java", "go"))):
            times = Times(executor.tools.sandbox)
            with times.of("without"):
                _compile(executor, language, SORT[language.family] + "\n")
            with times.of("precompiling"):
                _precompile(executor, language, SORT[language.family])
            for part in ("with", "rejudge"):
                with times.of(part):
                    _compile(executor, language, SORT[language.family])
            yield times.figure("compiling", language.title, "with", "without")


def judged(executor: Executor, work: Workload, folder: Path, size: Size) -> Times:
    """Measure one workload in turn with bare, and with DMOJ's judge where that is installed."""
    bare, times = (
        Bare(executor.tools.installations, executor.tools.installations.languages[work.language], folder),
        Times(executor.tools.sandbox),
    )
    package = KINDS[TYPE].read(_package(work, folder / "package", size), ())
    _precompile(executor, bare.language, work.source)
    Job(executor.tools, work, package.root, bare.name).prepare()
    interactor = None
    if package.metadata.interactive:
        bare.compile(work.validator)
        interactor = (folder / "main").rename(folder / "interactor")
    starting_peer = contextlib.nullcontext()
    if work.dmoj_checker and (program := dmoj.find_dmoj()):
        starting_peer = dmoj.started(program, executor.tools.installations, work, package.cases, folder / "dmoj")
    with starting_peer as peer:
        for number in range({SMALL: 1, FULL: 5}.get(size, 3)):
            changed = work.in_round(number)
            job = Job(executor.tools, changed, package.root, bare.name)
            with times.of("ours"):
                job.judge()
            times.split("ours")
            with times.of("bare"):
                with times.of("bare compiling"):
                    bare.compile(changed.source)
                for case in package.cases:
                    bare.run(case.input, interactor)
            if peer:
                with times.of("dmoj"):
                    peer.judge(changed.source)
    return times


def _precompile(executor: Executor, language: Language, text: str) -> None:
    """Make the file that a runner makes after it has judged such a source, if there is one."""
    with contextlib.closing(Blob.of(text.encode())) as source:
        precompilers = precompilers_for(language, Source("main", {"main": source}))
    if precompilers:
        with contextlib.suppress(InfrastructureFailure):
            executor.tools.compiler.precompile(language, precompilers[0], bool)


def _compile(executor: Executor, language: Language, text: str) -> None:
    with contextlib.closing(Blob.of(text.encode())) as source:
        built = executor.compile(language, Submission(source, f"Main{language.extensions[0]}", language.id))
    if built.program is None:
        raise RuntimeError(built.log)
    built.program.close()


def _package(work: Workload, root: Path, size: Size) -> Path:
    files = {"problem.yaml": f"name: Benchmark\n{work.settings}\n", ".timelimit": f"{TIME_LIMIT_S}\n"}
    if work.validator:
        files["output_validators/check/check.cpp"] = work.validator
    for number, (given, answer) in enumerate(work.tests(100 if size is SMALL else 1)):
        files |= {f"data/secret/{number:02}.in": given, f"data/secret/{number:02}.ans": answer}
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return root


@contextlib.contextmanager
def _runner() -> Iterator[Executor]:
    """The programs are our own, so a machine without a sandbox is measured too. Its figures say so."""
    with tempfile.TemporaryDirectory() as folder:
        try:
            box = TimedBox(open_box(BoxSettings(Path(folder, "scratch"), f"b{os.getpid()}")))
        except Unavailable:
            box = TimedBox(open_box(BoxSettings(Path(folder, "scratch"), "b", unsafe=True)))
        installations = find_installations(languages())
        yield Executor(Tools(box, installations, Cache(Path(folder, "cache")).open()), bool)

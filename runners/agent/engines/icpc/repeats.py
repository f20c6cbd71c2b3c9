"""Subtasks often repeat the tests of easier ones. The format lets a judge run such a test once and use the result for all its copies."""

import hashlib
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Sequence
from dataclasses import replace
from functools import lru_cache
from pathlib import Path

from runners.agent.engines.base import Engine, JudgeTest
from runners.agent.engines.side_by_side import SideBySide
from runners.agent.packages.archive import MAX_ENTRIES
from runners.agent.packages.icpc.data import SECRET, Case
from runners.agent.rules.judgement import Judged, RunLimits


class EachOnce(SideBySide[Case]):
    """The tests of one submission. Of equal secret tests in different folders, only the first that is asked for is run."""

    def __init__(self, engine: Engine, tests: Sequence[Case], judge_test: JudgeTest, limits_of: Callable[[Case], RunLimits]) -> None:
        self._first = {test.number: test.number for test in tests} | _first_copies(tests, limits_of)
        self._results: dict[int, Judged] = {}
        super().__init__(engine, [test for test in tests if self._first[test.number] == test.number], judge_test)

    def judged(self, test: Case) -> Judged:
        first = self._first[test.number]
        if first not in self._results:
            self._results[first] = super().judged(test)
            return self._results[first]
        self.skip(test)
        judged = replace(self._results[first], test=test)
        self._engine.on_test(judged)
        return judged


def _first_copies(cases: Sequence[Case], limits_of: Callable[[Case], RunLimits]) -> dict[int, int]:
    """Return, by a test's number, that of its first copy. A folder that has a test twice means it to be run twice."""
    seen: Counter[Hashable] = Counter()
    firsts: dict[Hashable, int] = {}
    found = {}
    for case in _maybe_shared(cases):
        content = case.args, case.flags, limits_of(case), _digest(case.input), _digest(case.answer)
        seen[content, case.input.parent] += 1
        found[case.number] = firsts.setdefault((content, seen[content, case.input.parent]), case.number)
    return found


def _maybe_shared(cases: Sequence[Case]) -> list[Case]:
    """Return the tests whose size occurs in another folder too. Only those need to be read."""
    sizes = [(case, case.input.stat().st_size) for case in cases if case.name.startswith(f"{SECRET}/") and not case.is_static]
    folders = defaultdict(set)
    for case, size in sizes:
        folders[size].add(case.input.parent)
    return [case for case, size in sizes if len(folders[size]) > 1 and not case.files]


def _digest(path: Path | None) -> bytes:
    return _digest_as_of(path, path.stat().st_ctime_ns) if path else b""


@lru_cache(maxsize=MAX_ENTRIES)
def _digest_as_of(path: Path, _changed_ns: int) -> bytes:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").digest()

"""PURE: which subtasks of a problem's versions are the same one. Only those combine across submissions."""

import hashlib
from collections.abc import Container, Iterator, Mapping, Sequence
from itertools import count
from typing import NamedTuple

ID_LENGTH = 16


class Subtask(NamedTuple):
    """A subtask as a version's facts hold it. `inputs` is a digest of all its tests' inputs. `each_input` has one for each test."""

    id: str
    name: str
    points: float | None
    tests: int = 0
    inputs: str = ""
    each_input: frozenset[str] = frozenset()

    @property
    def content(self) -> frozenset[str]:
        """Return all its digests. That of all inputs is among them, since an older version may have no others."""
        return self.each_input | {self.inputs}

    def as_stored(self) -> dict[str, object]:
        """Return it as the column `subtasks` has it."""
        return {name: value for name, value in self._asdict().items() if name != "each_input"}


def identify(subtasks: Sequence[Subtask], earlier: Sequence[Sequence[Subtask]], *, package: str) -> list[Subtask]:
    """Return the subtasks of a new version with their ids. `earlier` has the other versions' subtasks, the newest version first.

    A subtask inherits an id if it has the same points and inputs, or if only its tests were corrected. So equal ids have equal points.
    `package` is the package's digest. New ids follow from it, so that copies of a problem agree on them.
    """
    ids: dict[int, str] = {}
    taken: set[str] = set()
    # Equal names come first: two subtasks can have the same inputs, and differ in their limits or in the checker's arguments.
    offers = (
        _by_inputs(subtasks, earlier, ids, same_name=True),
        _by_inputs(subtasks, earlier, ids, same_name=False),
        _corrected(subtasks, earlier),
    )
    for offer in offers:
        for position, inherited in offer:
            if position not in ids and inherited not in taken:
                ids[position] = inherited
                taken.add(inherited)
    taken.update(known.id for version in earlier for known in version)
    for position, subtask in enumerate(subtasks):
        if position not in ids:
            ids[position] = next(new for new in _new_ids(f"{package} {position} {subtask.points}") if new not in taken)
    return [subtask._replace(id=ids[position]) for position, subtask in enumerate(subtasks)]


def _by_inputs(
    subtasks: Sequence[Subtask], earlier: Sequence[Sequence[Subtask]], named: Container[int], *, same_name: bool
) -> Iterator[tuple[int, str]]:
    """Yield each subtask's position with the ids of the earlier ones that have its points and inputs, until it is among the `named`."""

    def key(subtask: Subtask) -> tuple[object, ...]:
        return _rounded_points(subtask), subtask.inputs, same_name and subtask.name

    known: dict[tuple[object, ...], list[str]] = {}
    for version in reversed(earlier):
        for subtask in reversed(version):
            known.setdefault(key(subtask), []).append(subtask.id)
    for position, subtask in enumerate(subtasks):
        # Each id is offered once, so that thousands of equal subtasks stay cheap.
        while position not in named and known.get(key(subtask)):
            inherited = known[key(subtask)].pop()
            yield position, inherited


def _corrected(subtasks: Sequence[Subtask], earlier: Sequence[Sequence[Subtask]]) -> Iterator[tuple[int, str]]:
    """Yield the ids of versions with the same names and points, except where tests went from one subtask to another."""
    # Tests without points, such as the samples, can repeat any other test.
    owners: dict[str, set[str]] = {}
    for version in earlier:
        for subtask in version:
            for digest in subtask.content if subtask.points != 0 else ():
                owners.setdefault(digest, set()).add(subtask.id)
    outline = _outline(subtasks)
    for version in earlier:
        if _outline(version) != outline:
            continue
        pairs = list(zip(subtasks, version, strict=True))
        doubtful = _exchanging(pairs, owners) | _interchangeable(pairs)
        for position, before in enumerate(version):
            if before.id not in doubtful:
                yield position, before.id


def _exchanging(pairs: Sequence[tuple[Subtask, Subtask]], owners: Mapping[str, set[str]]) -> set[str]:
    """Return the ids of the subtasks that took another's test, or gave a test away. Each pair is a subtask now and before."""
    content = {before.id: subtask.content for subtask, before in pairs}
    found = set()
    for subtask, before in pairs:
        for digest in subtask.content if subtask.points != 0 else ():
            former = owners.get(digest)
            if former and before.id not in former:
                found.add(before.id)
                found.update(owner for owner in former if digest not in content.get(owner, ()))
    return found


def _interchangeable(pairs: Sequence[tuple[Subtask, Subtask]]) -> set[str]:
    """Return the ids of the subtasks that only a number tells apart: they have equal points, and none kept a test."""
    by_points: dict[float | None, list[str]] = {}
    for subtask, before in pairs:
        is_numbered = subtask.name.rpartition("/")[2].isdigit()
        if is_numbered and subtask.content.isdisjoint(before.content):
            by_points.setdefault(subtask.points, []).append(before.id)
    return {id_ for ids in by_points.values() if len(ids) > 1 for id_ in ids}


def _outline(subtasks: Sequence[Subtask]) -> list[tuple[str, float | None]]:
    return [(subtask.name, _rounded_points(subtask)) for subtask in subtasks]


def _rounded_points(subtask: Subtask) -> float | None:
    """Drop the last digits. In facts of releases up to 0.4.0, they depend on how Python added."""
    if subtask.points is None:
        return None
    return float(f"{subtask.points:.12g}")


def _new_ids(seed: str) -> Iterator[str]:
    for attempt in count():
        yield hashlib.sha256(f"{seed} {attempt}".encode()).hexdigest()[:ID_LENGTH]

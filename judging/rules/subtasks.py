"""PURE: which subtasks of a problem's versions are the same one. Only those combine across submissions."""

import hashlib
from collections.abc import Container, Iterator, Sequence
from itertools import count
from typing import NamedTuple

ID_LENGTH = 16


class Subtask(NamedTuple):
    """A subtask as a version's facts hold it. `inputs` is a digest of its tests' inputs."""

    id: str
    name: str
    points: float | None
    tests: int = 0
    inputs: str = ""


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
        return subtask.points, subtask.inputs, same_name and subtask.name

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
    """Yield the ids of versions with the same names and points, except for a subtask whose tests were another one's."""
    owners: dict[str, set[str]] = {}
    for version in earlier:
        for subtask in version:
            owners.setdefault(subtask.inputs, set()).add(subtask.id)
    outline = _outline(subtasks)
    for version in earlier:
        if _outline(version) != outline:
            continue
        for position, (subtask, before) in enumerate(zip(subtasks, version, strict=True)):
            if owners.get(subtask.inputs, set()) <= {before.id}:
                yield position, before.id


def _outline(subtasks: Sequence[Subtask]) -> list[tuple[str, float | None]]:
    return [(subtask.name, subtask.points) for subtask in subtasks]


def _new_ids(seed: str) -> Iterator[str]:
    for attempt in count():
        yield hashlib.sha256(f"{seed} {attempt}".encode()).hexdigest()[:ID_LENGTH]

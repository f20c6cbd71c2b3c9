"""Tell which test a report names. A new version can give a test another number, so a test is known by its input."""

from collections.abc import Iterable, Mapping
from typing import NamedTuple
from uuid import UUID

from judging.models import FactsSupplement, ProblemVersion


class NamedTest(NamedTuple):
    """A test by its number in the present version. One that is no longer there has the number in its `earlier` version."""

    number: int
    earlier: UUID | None = None

    def __str__(self) -> str:
        return f"{self.number} of an earlier version" if self.earlier else str(self.number)

    def with_name(self, name: str) -> str:
        """Add what its author calls it, so that the jury mends the right file."""
        return f"{self} ({name})" if name else str(self)


class ReportedTest(NamedTuple):
    """A test's number in the version that judged a submission of this lane."""

    lane: UUID
    version: UUID
    number: int


def name_tests(reported: Iterable[ReportedTest], present: Mapping[UUID, ProblemVersion]) -> dict[ReportedTest, NamedTest]:
    """Return the name of each test. `present` has the present version of each lane."""
    now = {lane: version.id for lane, version in present.items()}
    tests = list(dict.fromkeys(reported))
    older = [test for test in tests if test.version != now.get(test.lane)]
    inputs = _inputs_of({test.version for test in older} | {now[test.lane] for test in older if test.lane in now})
    names = {test: NamedTest(test.number) for test in tests}
    removed: dict[object, NamedTest] = {}
    for test in older:
        digest = inputs.get(test.version, {}).get(test.number)
        numbers = [number for number, each in inputs.get(now.get(test.lane), {}).items() if each == digest]
        if not numbers:
            names[test] = removed.setdefault((test.lane, digest or test), NamedTest(test.number, test.version))
        elif test.number not in numbers:
            names[test] = NamedTest(min(numbers))
    return names


def _inputs_of(versions: set[UUID]) -> dict[UUID | None, dict[int, str]]:
    """Return for each version the digests of its inputs, by the tests' numbers."""
    found: dict[UUID | None, dict[int, str]] = {}
    for version, subtasks in FactsSupplement.objects.filter(facts__in=versions).values_list("facts", "inputs"):
        found[version] = {int(number): digest for subtask in subtasks for number, digest in subtask.items()}
    return found

"""Read the tests and subtasks of a judged attempt. They come from a runner: what cannot be read is left out."""

import math
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from contests.problems.unit_tests import unit_tests_of
from contests.standings.points import TOLERANCE, add_points
from contests.visibility.secrecy import BEFORE_ANY_TEST
from judging.files import open_file
from judging.json_documents import read_object
from judging.models import Attachment, Job, Result, StoredFile
from runners.agent.rules.named_tests import MEMBER, MESSAGE_CHARACTERS, NAME_CHARACTERS
from runners.agent.rules.verdicts import SKIPPED, Verdict
from runners.agent.text import printable

MAX_BYTES = 4 << 20
MAX_REASON = 500
UNREADABLE = (KeyError, TypeError, ValueError, OverflowError)


@dataclass(frozen=True, slots=True)
class Test:
    """One test as the runner reported it."""

    no: int
    status: str
    time_ms: int | None
    megabytes: float | None
    is_sample: bool
    reason: str = ""
    """Such as the exit code. It may quote the expected output, so teams read it of samples only."""
    subtask: int | None = None
    name: str = ""
    message: str = ""
    """It can quote the test, so teams read it only where they would read the test's data."""
    score: float | None = None
    max_score: float | None = None
    """Both only for named tests. Otherwise a package's points are those of its subtasks."""
    is_hidden: bool = False
    """True if teams read neither its name nor its message, and not that it failed first."""


@dataclass(frozen=True, slots=True)
class Subtask:
    """A group of tests. It has only a number, because the name of its folder may give a solution away."""

    no: int
    status: str
    score: float
    max_score: float | None


@dataclass(frozen=True, slots=True)
class Details:
    """Everything that the runner reported. `contests.visibility.access.feedback_for` says who may read which part."""

    tests: tuple[Test, ...] = ()
    subtasks: tuple[Subtask, ...] = ()
    message: str = ""
    fault: str = ""
    """For the jury: why an own judge's tests were left out."""


def own_details(props: dict[str, Any]) -> Details | None:
    """Return the tests and the message of an own judge, if a result's `props` have any."""
    document = props.get(MEMBER)
    if not isinstance(document, dict):
        return None
    tests = []
    for row in _objects(document.get("tests")):
        with suppress(*UNREADABLE):
            test = Test(
                int(row["no"]),
                _text(row["status"], NAME_CHARACTERS),
                time_ms=None,
                megabytes=None,
                is_sample=row.get("group") == "sample",
                score=_finite(row.get("score")),
                max_score=_finite(row.get("maxScore")),
            )
            tests.append(_with_words(test, row))
    message = _text(document.get("teamMessage"), MESSAGE_CHARACTERS)
    return Details(tuple(tests), message=message, fault=_text(document.get("fault"), MAX_REASON))


def failed_test_in(props: dict[str, Any]) -> Any:
    """Return what a result's `props` give as the number of the first failed test."""
    own = props.get(MEMBER)
    return props.get("failedTest", own.get("failedTest") if isinstance(own, dict) else None)


def details_of(job: Job) -> Details:
    """Return the details of the delivery that judged this attempt."""
    kept = Attachment.objects.filter(delivery__job=job.id, name="details").order_by("-created_at").select_related("file").first()
    details = read_details(kept.file) if kept else Details()
    if not any(test.name for test in details.tests):
        return details
    known = unit_tests_of(job.version_id)
    tests = []
    for test in details.tests:
        name = _text(known.names.get(test.no, test.name), NAME_CHARACTERS)
        tests.append(replace(test, name=name, is_hidden=test.no in known.hidden))
    return replace(details, tests=tuple(tests))


def first_failed_of(tests: Sequence[Test]) -> Test | None:
    failed = [test for test in tests if test.status != Verdict.ACCEPTED and not test.is_hidden]
    return min(failed, key=lambda test: test.no, default=None)


def first_failed_in(result: Result) -> int | None:
    """Return the number of the first test that a result has failed."""
    props = read_object(result.props)
    number = failed_test_in(props)
    if type(number) is int:
        return number
    if result.verdict in BEFORE_ANY_TEST:
        return None
    # A runner need not name the test in its result.
    details = own_details(props) or details_of(result.job)
    first = first_failed_of([test for test in details.tests if test.status != SKIPPED])
    return first.no if first else None


def read_details(file: StoredFile) -> Details:
    """Raises StorageUnavailable."""
    with open_file(file) as stream:
        document = read_object(stream.read(MAX_BYTES).decode(errors="replace"))
    groups = {str(group.get("group")): group for group in _objects(document.get("groups"))}
    samples = {"sample", *(name for name, group in groups.items() if group.get("examples"))}
    adds_up = _adds_up(groups.values(), document.get("score"))
    numbers = _numbers([name for name, group in groups.items() if name not in samples or _has_points(name, group, adds_up=adds_up)])
    return Details(tuple(_tests(document, samples, numbers)), tuple(_subtasks(groups, numbers)))


def tests_of(job: Job) -> list[Test]:
    """Return the tests alone."""
    return list(details_of(job).tests)


def _has_points(name: str, group: dict[str, Any], *, adds_up: bool) -> bool:
    """Return True for samples whose points count. An older runner grades an ICPC package's folder `sample` even if it does not add it."""
    return bool(group.get("maxScore") or group.get("score")) and (name.isdecimal() or adds_up)


def _adds_up(groups: Iterable[dict[str, Any]], score: Any, *, key: str = "score") -> bool:
    """Return True if the points of all groups together are the score."""
    with suppress(*UNREADABLE):
        return math.isclose(add_points(float(group[key]) for group in groups), float(score), abs_tol=TOLERANCE)
    return False


def _numbers(names: list[str]) -> dict[str, int]:
    """Number the groups as their names do, so that they match the statement; else in their order."""
    named = {name: int(found[0]) for name in names if (found := re.search(r"[0-9]{1,6}", name))}
    return named if len(set(named.values())) == len(names) else {name: number for number, name in enumerate(names, 1)}


def _tests(document: dict[str, Any], samples: set[str], numbers: dict[str, int]) -> Iterator[Test]:
    rows = _objects(document.get("tests"))
    have_own_points = len(numbers) == 1 and _adds_up(rows, document.get("maxScore"), key="maxScore")
    for test in rows:
        group, memory, reason = str(test.get("group")), test.get("memoryBytes"), str(test.get("reason") or "")[:MAX_REASON]
        with suppress(*UNREADABLE):
            megabytes = None if memory is None else round(int(memory) / 2**20, 1)
            ran = Test(int(test["no"]), str(test["status"]), int(test["timeMs"]), megabytes, group in samples, reason, numbers.get(group))
            ran = _with_words(ran, test)
            if ran.name:
                # A folder that only keeps the order repeats the test's number.
                ran = replace(ran, name=re.sub(rf"^0*{ran.no}/", "", ran.name))
            if ran.name and have_own_points:
                ran = replace(ran, score=_finite(test["score"]), max_score=_finite(test["maxScore"]))
            yield ran


def _with_words(test: Test, row: dict[str, Any]) -> Test:
    name = _text(row.get("shownName"), NAME_CHARACTERS)
    message = _text(row.get("teamMessage"), MESSAGE_CHARACTERS)
    return replace(test, name=name, message=message) if name or message else test


def _text(value: object, max_characters: int) -> str:
    return printable(value, max_characters) if isinstance(value, str) else ""


def _finite(value: Any) -> float | None:
    return float(value) if value is not None and math.isfinite(value) else None


def _subtasks(groups: dict[str, dict[str, Any]], numbers: dict[str, int]) -> Iterator[Subtask]:
    for name in sorted(numbers, key=numbers.__getitem__):
        group = groups[name]
        with suppress(*UNREADABLE):
            most = None if group.get("maxScore") is None else float(group["maxScore"])
            yield Subtask(numbers[name], str(group["status"]), float(group["score"]), most)


def _objects(value: object) -> list[dict[str, Any]]:
    return [one for one in value if isinstance(one, dict)] if isinstance(value, list) else []

"""Read what the trials have shown about a problem, as far as it counts in one contest.

A jury's solution is known by its content and its promised verdict. It keeps its last verdict,
whichever contest of the organizer gave it. So a retag, a copy or a new trial forgets nothing.
"""

import copy
import json
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from uuid import UUID

from django.contrib.postgres.aggregates import ArrayAgg
from django.db.models import Max, Q

from contests.models import Assignment
from contests.problems.basis import Basis, comparable_versions, judge_alike
from contests.problems.offered import allowed, taken_by
from contests.problems.review import is_open, may_be_correct
from contests.problems.statements import Statement, statement_of
from judging.models import (
    ProblemVersion,
    PromiseState,
    Verification,
    VerificationItem,
    VerificationState,
    present_versions,
)
from judging.verification import checker_trial, wrong_programs
from judging.verification.expected import may_lose_points, must_pass, must_time_out, timed_tests, tries_both_pythons
from runners.agent.client.claim import PROMISE
from runners.agent.rules.pythons import CPYTHON, PYPY, PYTHONS
from runners.agent.rules.verdicts import Verdict

CHECKING = "To check the problem"
MEASURING = "To propose a time limit"
SYSTEM = "system"
JUDGED = (PromiseState.KEPT, PromiseState.BROKEN)


@dataclass(frozen=True, slots=True)
class Program:
    """One of the programs that a trial of the present version sends in."""

    listed: VerificationItem
    """Its item in the newest such trial."""
    judged: VerificationItem | None
    """Its last verdict on the present basis, if that counts in this contest."""
    failed_earlier: VerificationItem | None
    """Without such a verdict, its last one on another basis or in another version, unless it was accepted there."""
    is_sound_otherwise: bool = False
    """True if it was as expected on the present basis and in these pools, in another version of its language."""

    @property
    def last_verdict(self) -> VerificationItem | None:
        """Return the verdict that stands, under the program's present name."""
        found = copy.copy(self.judged or self.failed_earlier)
        if found:
            found.name = self.listed.name
        return found


@dataclass(frozen=True, kw_only=True)
class Evidence:
    """The trials of one problem, as one contest sees them."""

    task: Assignment
    version: ProblemVersion | None = None
    statement: Statement = field(default_factory=Statement)
    trial: Verification | None = None
    """The last run of the present solutions with this contest's basis, pools, Pythons and versions."""
    measurement: Verification | None = None
    """The last run of the present solutions in this contest's pools to find a time limit."""
    last_measurement: Verification | None = None
    """The same, even if Assize has cancelled its last jobs because it had found the limit."""
    items: Sequence[VerificationItem] = ()
    """Of the trial, or else of the measurement."""
    programs: Sequence[Program] = ()
    is_listed: bool = False
    """False until a trial has read the present solutions. `programs` are an earlier version's till then."""
    alike: Collection[UUID] = ()
    """The organizer's versions that judge as `version` does."""

    @property
    def own_run(self) -> Verification | None:
        """Return the measurement while the problem needs a time limit, and otherwise the trial."""
        return self.measurement if self.statement.needs_limit else self.trial

    @property
    def verdicts(self) -> list[VerificationItem]:
        """Return the verdicts on the present basis."""
        return [program.judged for program in self.programs if program.judged]

    @cached_property
    def untried(self) -> list[VerificationItem]:
        """Return the programs that must have a verdict before the problem may judge a team."""
        without_verdict = [one.listed for one in self.programs if one.judged is None and _content(one.listed)]
        if self.statement.needs_limit:
            # Unless a correct solution bounds the limit, it can depend on every solution.
            is_bounded = any(must_pass(item.promise) and timed_tests(item.promise) for item in self.items)
            return [item for item in without_verdict if is_open(item) and (_can_decide_limit(item) or not is_bounded)]
        solutions = list(filter(may_be_correct, without_verdict))
        if solutions and any(may_be_correct(item) and item.found == Verdict.ACCEPTED for item in self.verdicts):
            # One accepted solution proves the tests. Only a Python solution shows that the limits suit Python.
            solutions = [item for item in solutions if item.language in PYTHONS and pythons_of(self.task, self.version)]
        return [*filter(_tries_own_program, without_verdict), *solutions]


def can_be_tried(statement: Statement) -> bool:
    """Return True if a problem has programs to try, or a checker that can be given the answers themselves."""
    return bool(statement.solutions or statement.wrong_programs) or has_checker(statement)


def has_checker(statement: Statement) -> bool:
    # A checker that asks for the grader's token would reject the bare answers.
    return statement.own_program == "checker" and not statement.has_token


def pythons_of(task: Assignment, version: ProblemVersion | None) -> list[str]:
    """Return the Pythons that this contest's teams get for the problem."""
    taken = taken_by(task, version, allowed(task.round.activity))
    return sorted({language.id for language in taken}.intersection(PYTHONS))


def evidence_of(assignments: Iterable[Assignment]) -> list[Evidence]:
    """Return that of each. They need their `lane` and `round__activity`. Raises StorageUnavailable."""
    tasks = list(assignments)
    versions = present_versions(tasks)
    known = comparable_versions(versions.values())
    batches = list(Verification.objects.filter(version__in=known).select_related("lane"))
    items = _read_items(batches, known, present=[known[version.id] for version in versions.values()])
    # A trial from the library knows no contest's Pythons or versions, so it overrules no contest's trial.
    batches.sort(key=lambda batch: not batch.reason.startswith((CHECKING, MEASURING)))
    found = []
    for task in tasks:
        version = versions.get(task.id)
        found.append(_Reading(task, version, known, items).evidence(batches) if version else Evidence(task=task))
    return found


def _read_items(
    batches: Sequence[Verification],
    known: Mapping[UUID, Basis],
    *,
    present: Sequence[Basis],
) -> dict[UUID, list[VerificationItem]]:
    """Return the items by their trial. Of replaced files, only each program's last verdicts matter."""
    by_id = {batch.id: batch for batch in batches}
    files = {basis.files for basis in present}
    newest = {known[batch.version_id].version.problem_id: batch.id for batch in reversed(batches)}
    whole = {batch.id for batch in batches if known[batch.version_id].files in files}.union(newest.values())

    of_replaced = VerificationItem.objects.filter(verification__in=by_id.keys() - whole, state__in=JUDGED)
    same_program = ("verification__version__problem", "name", "verification__lane__pools")
    last_ones = of_replaced.order_by().values(*same_program).annotate(last=Max("id")).values("last")
    content = ArrayAgg("files__file__sha256", filter=~Q(files__role=PROMISE), order_by="files__position")
    wanted = VerificationItem.objects.filter(Q(verification__in=whole) | Q(id__in=last_ones))

    items: dict[UUID, list[VerificationItem]] = defaultdict(list)
    for item in wanted.annotate(content=content).order_by("id") if batches else ():
        item.verification = by_id[item.verification_id]
        items[item.verification_id].append(item)
    return items


@dataclass(frozen=True)
class _Reading:
    """Sorts out the trials for one problem of one contest."""

    task: Assignment
    version: ProblemVersion
    known: Mapping[UUID, Basis]
    items: Mapping[UUID, Sequence[VerificationItem]]

    def evidence(self, all_batches: Sequence[Verification]) -> Evidence:
        """Of two trials, the one that is first in `all_batches` counts."""
        statement = statement_of(self.version, self.task.lane.config)
        alike = {key for key, basis in self.known.items() if self._is_copy(basis)}
        of_problem = [batch for batch in all_batches if self._basis_of(batch).version.problem_id == self.version.problem_id]
        listing = [batch for batch in of_problem if batch.version_id in alike and self._has_present_solutions(batch)]
        here = list(filter(self._is_in_own_pools, listing))
        here = [batch for batch in here if all(map(self._is_in_own_version, self._items_of(batch)))]
        own = [batch for batch in here if not self._is_void(batch)]
        trial = next(filter(self._is_own_trial, own), None)
        measurement = next((batch for batch in own if batch.reason == MEASURING), None)

        # A measurement leaves out the wrong programs, so it does not list all that a trial would try.
        measuring = measurement if statement.needs_limit else None
        listed = trial or measuring or next((batch for batch in listing if batch.reason != MEASURING), None)
        # A copy that an edit has just made has no trial of its own, but keeps its original's doubts.
        of_copies = [batch for batch in all_batches if batch.version_id in alike and self._has_present_solutions(batch)]
        newest = listed or next(iter(of_problem or of_copies), None)
        history = defaultdict(list)
        for batch in all_batches:
            if batch.version_id in alike or batch in of_problem:
                for item in filter(_has_outcome, self._items_of(batch)):
                    history[_identity(item)].append(item)
        names = self._items_of(newest) if listed or can_be_tried(statement) else ()
        return Evidence(
            task=self.task,
            version=self.version,
            statement=statement,
            trial=trial,
            measurement=measurement,
            last_measurement=next((batch for batch in here if batch.reason == MEASURING), None),
            items=self._items_of(trial or measurement),
            programs=[self._program(item, history[_identity(item)], measuring) for item in names],
            is_listed=listed is not None,
            alike=alike,
        )

    def _program(self, listed: VerificationItem, history: list[VerificationItem], measuring: Verification | None) -> Program:
        """`history` has the program's outcomes, in the order of their trials."""
        # Two files of one trial can have the same content.
        if listed in history:
            history = [item for item in history if item == listed or item.verification != listed.verification]
        on_basis = [item for item in history if item.verification == measuring or self._is_on_present_basis(item)]
        present = list(filter(self._is_in_own_version, on_basis))
        of_other_versions = [item for item in on_basis if item not in present and self._is_here(item)]
        is_sound_otherwise = any(item.state == PromiseState.KEPT for item in of_other_versions)
        counting = [item for item in present if self._is_here(item) or _counts_everywhere(item)]
        # A job that was given up takes no verdict back.
        counting.sort(key=lambda item: not item.found)
        if counting:
            return Program(listed, counting[0], None, is_sound_otherwise)
        # What is known of the present basis says more than any other, even if it is from other pools.
        last = next(filter(self._still_counts, present or history), None)
        is_accepted = last is not None and last.state == PromiseState.KEPT and last.found == Verdict.ACCEPTED
        return Program(listed, None, None if is_accepted else last, is_sound_otherwise)

    def _still_counts(self, item: VerificationItem) -> bool:
        """Return False for another contest's timeout. A contest's own outlasts a retag or a new limit."""
        begun_for = item.verification.begun_for
        is_own = begun_for == self.task.lane_id if begun_for else self._is_here(item)
        return is_own or item.found != Verdict.TIME_LIMIT

    def _items_of(self, batch: Verification | None) -> Sequence[VerificationItem]:
        return self.items.get(batch.id, ()) if batch else ()

    def _basis_of(self, batch: Verification) -> Basis:
        return self.known[batch.version_id].under(batch.lane.config)

    @cached_property
    def _present(self) -> Basis:
        return self.known[self.version.id].under(self.task.lane.config)

    @cached_property
    def _pythons(self) -> list[str]:
        return pythons_of(self.task, self.version)

    def _is_copy(self, other: Basis) -> bool:
        is_own = other.version.problem.organization == self.version.problem.organization
        return is_own and other.files == self._present.files

    def _has_present_solutions(self, batch: Verification) -> bool:
        return self._basis_of(batch).solutions == self._present.solutions

    def _is_void(self, batch: Verification) -> bool:
        """Return True for a trial that was no longer needed, or that a person cancelled before any verdict."""
        if batch.state not in (VerificationState.CANCELLING, VerificationState.CANCELLED):
            return False
        # A measurement that a person has cancelled counts, so that it does not begin again.
        is_empty = batch.reason != MEASURING and not any(item.state in JUDGED for item in self._items_of(batch))
        return batch.settled_by == SYSTEM or is_empty

    def _is_own_trial(self, batch: Verification) -> bool:
        # A measurement can happen to have the contest's limit, but it leaves out programs.
        is_alike = batch.reason != MEASURING and judge_alike(self._basis_of(batch), self._present)
        return is_alike and all(map(self._is_in_teams_python, self._items_of(batch)))

    def _is_on_present_basis(self, item: VerificationItem) -> bool:
        basis = self._basis_of(item.verification)
        return all(judge_alike(basis, self._present, language) for language in languages_of(item))

    def _is_in_own_version(self, item: VerificationItem) -> bool:
        """A trial or a contest that names no version of a language agrees with any."""
        tried, own = item.verification.lane.language_versions, self.task.lane.language_versions
        return all(tried[name] == own[name] for name in languages_of(item) if name in tried and name in own)

    def _is_in_own_pools(self, batch: Verification) -> bool:
        return set(batch.lane.pools) == set(self.task.lane.pools)

    def _is_here(self, item: VerificationItem) -> bool:
        """Return True if it ran as fast as a team's program would."""
        return self._is_in_own_pools(item.verification) and self._is_in_teams_python(item)

    def _is_in_teams_python(self, item: VerificationItem) -> bool:
        """Return False for a Python solution whose trial leaves open how it fares in the Python that teams get."""
        if item.language not in PYTHONS or not may_be_correct(item):
            return True
        tried_for, offers_both = item.verification.pythons, len(self._pythons) > 1
        if not self._pythons or tried_for == self._pythons:
            return True
        if offers_both and tries_both_pythons(item.promise):
            return True
        if offers_both and tried_for is not None and item.found == Verdict.TIME_LIMIT:
            # It may still pass in the Python that the other contest lacks.
            return False
        default = CPYTHON if CPYTHON in self._pythons else PYPY
        return default in (item.passed_in or [item.language])


def languages_of(item: VerificationItem) -> Sequence[str]:
    """A solution that was tried in both Pythons rests on the limits and the versions of both."""
    return PYTHONS if item.first_job else [item.language]


def _counts_everywhere(item: VerificationItem) -> bool:
    """Pools and Pythons differ in speed. So a pass or a timeout counts only where it was given."""
    is_pass = item.state == PromiseState.KEPT and (item.found == Verdict.ACCEPTED or may_lose_points(item.promise))
    return item.found not in ("", Verdict.TIME_LIMIT) and not is_pass


def _has_outcome(item: VerificationItem) -> bool:
    """Return True unless it is open, or was cancelled or skipped."""
    return item.state in JUDGED or (item.name == checker_trial.NAME and item.note in checker_trial.CANNOT_BE_TRIED)


def _content(item: VerificationItem) -> tuple[str, ...]:
    """Return the digests of its files. A program that can never be sent in has none."""
    return tuple(filter(None, getattr(item, "content", None) or ()))


def _identity(item: VerificationItem) -> tuple[object, ...]:
    """Return what stays the same for one program in all trials."""
    if item.name.startswith(wrong_programs.PREFIX):
        return item.name, _content(item)
    demands = json.dumps(json.loads(item.promise)["demands"])
    language = CPYTHON if item.language in PYTHONS else item.language
    return _content(item), demands, language


def _can_decide_limit(item: VerificationItem) -> bool:
    return _tries_own_program(item) or bool(timed_tests(item.promise)) or must_time_out(item.promise)


def _tries_own_program(item: VerificationItem) -> bool:
    return item.name == checker_trial.NAME or wrong_programs.is_beside_grader(item.name)

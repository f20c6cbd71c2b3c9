"""Run the jury's solutions on a contest's runners, and propose a time limit from their times."""

from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import timedelta

from django.db.models import Exists, OuterRef, Q, QuerySet

from config.shared.database import Clock
from contests.models import Assignment, options_of
from contests.pools.routing import with_factors
from contests.problems.contest_settings import with_time_limit
from contests.problems.evidence import CHECKING, MEASURING, SYSTEM, Evidence, can_be_tried, evidence_of, has_checker, pythons_of
from contests.problems.statements import Statement, statement_of
from contests.tasks import Queue, task
from contests.visibility.access import ended_now
from judging import queue, verification
from judging.errors import Refusal
from judging.models import LeaseToken, ProblemVersion, PromiseState, Verification, VerificationState
from judging.models.facts import lacks_tests
from judging.rules.states import Priority
from judging.verification.expected import may_lose_points, must_pass, must_time_out, no_runner_has, timed_tests
from judging.verification.progress import Row, repeated_failures, slowest_ms
from runners.agent.rules.findings import Finding
from runners.agent.rules.inferred_limit import inferred_ms
from runners.agent.rules.language_table import find_language
from runners.agent.rules.verdicts import Verdict

FIRST_SECONDS, LONG_SECONDS = 10, 60
"""How long a test may take while measuring: at first, and after a correct solution needed more."""
FRESH_FOR = timedelta(minutes=1)
"""The sweep that compares a solution's verdict also acts on it."""


@dataclass(frozen=True, slots=True)
class Timing:
    """A solution and the seconds of its slowest test; None if it did not run."""

    name: str
    seconds: float | None
    verdict: str
    is_open: bool
    must_pass: bool
    must_time_out: bool
    is_accepted: bool
    """Also true if the package's grader accepts it with a part of the points."""

    lacks_language: bool = False
    language: str = ""
    """The id of the language that it ran in."""

    bounds_limit: bool = False
    """True if it may not run out of time, on all tests or on some."""

    bound_seconds: float | None = None
    """Its time on the slowest of those tests."""

    keeps_failing: bool = False

    @property
    def language_title(self) -> str:
        known = find_language(self.language)
        return known.title if known else self.language

    @property
    def timed_out(self) -> bool:
        return self.verdict == Verdict.TIME_LIMIT


@dataclass(frozen=True, slots=True)
class Proposal:
    """A time limit and the reasons for it, or the reason why there is none."""

    seconds: float | None
    reason: str
    is_certain: bool = False
    """True if the correct solutions were timed, and none that should be too slow would pass."""
    slowest: Timing | None = None
    """The solution whose time gave the limit."""


USUAL_SECONDS = 2
WITHOUT_SOLUTIONS = Proposal(
    USUAL_SECONDS,
    f"It has no jury solution to time. Proposed: {USUAL_SECONDS} s, a usual limit. Check whether the statement names another.",
)


def begin(task: Assignment, version: ProblemVersion, *, by: str, priority: int = Priority.JURY) -> None:
    """Have the solutions judged as the teams' programs will be. Raises as `verification.begin` does."""
    reason = f"{CHECKING} for “{task.round.activity.title}”"
    wanted = _wanted(task, version, reason, task.lane.config)
    verification.begin(version.id, by=by, wanted=replace(wanted, priority=priority))
    _stop_unneeded(task)


def repeat_for_teams(evidence: Evidence) -> None:
    """Try a problem again while teams wait. With their priority, a pool's fallback can do the trial too."""
    assert evidence.version is not None
    begin(evidence.task, evidence.version, by="system", priority=evidence.task.lane.priority)


def prove(assignment: Assignment, *, by: str) -> None:
    """Do what `begin_missing` does, for a caller that has saved a change already."""
    # After a refusal the list offers the button that tries the solutions, and that button tells the reason.
    with suppress(Refusal):
        begin_missing(assignment, by=by)


def begin_missing(assignment: Assignment, *, by: str) -> None:
    """Have a problem tried in its contest's pools once it has all its tests, or measured if it needs a time limit."""
    [evidence] = evidence_of([assignment])
    version, statement = evidence.version, evidence.statement
    if version is None or lacks_tests(version) or not can_be_tried(statement) or evidence.own_run:
        _stop_unneeded(assignment)
    elif statement.needs_limit:
        measure(assignment, version, by=by)
    else:
        begin(assignment, version, by=by)


@task(Queue.IMPORTS)
def prove_later(*, assignment: str) -> None:
    """Do what `prove` does, for a problem that a contest has taken from the library or from another contest."""
    for found in Assignment.objects.filter(id=assignment).select_related("lane", "round__activity"):
        prove(found, by="system")


def _stop_unneeded(task: Assignment) -> None:
    """Cancel the problem's trials for a version, limits or pools that no contest has any longer."""
    for_contests = Verification.objects.filter(version__problem=task.problem_id, state=VerificationState.WORKING).exclude(begun_for=None)
    working = list(for_contests)
    uses = Assignment.objects.filter(Q(id=task.id) | ~ended_now("round__activity__"), problem=task.problem_id)
    needed = [one.own_run for one in evidence_of(uses.select_related("lane", "round__activity__options"))] if working else []
    for batch in working:
        if batch not in needed:
            with suppress(verification.NotToBeCancelled):
                verification.cancel(batch.id, by=SYSTEM)
            queue.end_cancelled(batch.id)


def measure(task: Assignment, version: ProblemVersion, *, by: str) -> None:
    """Have the solutions judged with a generous time limit. Raises as `verification.begin` does."""
    earlier = version.verifications.filter(reason=MEASURING)
    was_short = any(one.must_pass and one.timed_out for batch in earlier for one in timings(batch))
    # Factors would only let slow solutions run longer, and shut other makers' runners out.
    own = with_factors(task.lane.config, {})
    config = with_time_limit(own, LONG_SECONDS if was_short else FIRST_SECONDS)
    verification.begin(version.id, by=by, wanted=_wanted(task, version, MEASURING, config))
    _stop_unneeded(task)


def _wanted(task: Assignment, version: ProblemVersion, reason: str, config: str) -> verification.Wanted:
    languages = tuple(options_of(task.round.activity).languages)
    statement = statement_of(version)
    pythons = pythons_of(task, version)
    is_measuring = reason == MEASURING
    wanted = verification.Wanted(
        reason,
        tuple(task.lane.pools),
        config,
        languages=languages,
        pythons=pythons,
        tries_both_pythons=len(pythons) > 1 and not (is_measuring or statement.runs_unit_tests),
        is_measuring=is_measuring,
        judged_like=task.lane_id,
    )
    return with_own_checks(wanted, statement)


def with_own_checks(wanted: verification.Wanted, statement: Statement) -> verification.Wanted:
    """Add the checker's trial and the wrong programs. Any trial can be the one that proves a problem."""
    # A measurement allows far more time, which an empty program may idle away.
    wrong_programs = () if wanted.is_measuring else statement.wrong_programs
    return replace(wanted, tries_checker=has_checker(statement), wrong_programs=wrong_programs)


def lately_active() -> QuerySet[Verification]:
    """Return the trials and measurements that have just ended, or that go on and have just heard from a runner."""
    since = Clock() - FRESH_FOR
    has_heard = Exists(LeaseToken.objects.filter(job__lane=OuterRef("lane"), ended_at__gt=since))
    has_ended = Q(state=VerificationState.DONE, settled_at__gt=since)
    return Verification.objects.filter(has_ended | Q(has_heard, state=VerificationState.WORKING))


def timings(batch: Verification) -> list[Timing]:
    """Return the solutions, the correct ones first, from fast to slow."""
    solutions = [row for row in verification.progress(batch).rows if row.is_solution]
    failing = repeated_failures(row.item for row in solutions)
    found = [_timing(row, keeps_failing=row.item.name in failing) for row in solutions]
    return sorted(found, key=lambda one: (not one.must_pass, one.seconds or 0, one.name))


def _timing(row: Row, *, keeps_failing: bool) -> Timing:
    item = row.item
    has_run = item.found and item.found != Verdict.COMPILATION_ERROR
    spent_ms = slowest_ms(row.result) if row.result and has_run else None
    return Timing(
        name=item.name,
        seconds=None if spent_ms is None else spent_ms / 1000,
        verdict=item.found or item.note or row.now,
        is_open=item.state in (PromiseState.WAITING, PromiseState.SENT),
        must_pass=must_pass(item.promise),
        must_time_out=must_time_out(item.promise),
        is_accepted=item.found == Verdict.ACCEPTED or (item.state == PromiseState.KEPT and may_lose_points(item.promise)),
        lacks_language=not item.language or item.note == no_runner_has(item.language),
        language=item.language,
        bounds_limit=bool(timed_tests(item.promise)),
        bound_seconds=None if item.bound_ms is None else item.bound_ms / 1000,
        keeps_failing=keeps_failing,
    )


def propose(found: list[Timing], statement: Statement) -> Proposal:
    """Apply the format's rule to the slowest solution that may not run out of time."""
    marked = [one for one in found if one.must_pass and one.bounds_limit]
    correct = marked or [one for one in found if not one.must_time_out and (one.is_open or one.is_accepted)]
    others = [one for one in found if one.bounds_limit and one not in correct]
    times = {one: one.seconds for one in correct if one.seconds is not None and one.is_accepted}
    if any(one.is_open for one in (*correct, *others)):
        return Proposal(None, f"Measuring on this contest's runners: {sum(not one.is_open for one in found)} of {len(found)} done.")
    if any(one.timed_out for one in correct):
        return Proposal(None, f"A correct solution ran out of time. Measure again, with {LONG_SECONDS} s a test, or type a limit.")
    if not times:
        return Proposal(None, "No correct solution was accepted and timed.")
    bounds = times | {one: one.bound_seconds for one in others if one.bound_seconds is not None}
    slowest = max(bounds, key=bounds.__getitem__)
    seconds = inferred_ms(bounds[slowest] * 1000, multiplier=statement.time_factor, resolution_s=statement.time_step) / 1000
    whose = "the slowest correct solution's" if slowest in times else f"{slowest.name}'s"
    reason = (
        f"Proposed: {seconds:g} s. That is {whose} {bounds[slowest]:g} s in {slowest.language_title}, "
        f"times {statement.time_factor:g}, rounded up."
    )
    if not marked:
        reason += " No solution is marked as correct, so those that were accepted count."
    if len(times) < len(correct):
        reason += f" Only {len(times)} of {len(correct)} correct solutions were accepted and timed."
    too_slow = [one for one in found if one.must_time_out]
    if passing := [one.name for one in too_slow if one.seconds is not None and one.seconds <= seconds]:
        reason += f" Meant to be too slow, but may pass: {', '.join(passing)}."
    # Such a solution cannot change the limit, so one that keeps failing is not waited for.
    may_still_pass = any(one.is_open and not one.keeps_failing for one in too_slow)
    # A slow solution that is not marked as correct may be meant to fail, unless it is the only accepted one.
    are_known_correct = bool(marked) or seconds <= USUAL_SECONDS or len(times) == 1
    is_certain = are_known_correct and _covers_languages(correct) and not (passing or may_still_pass)
    return Proposal(seconds, reason, is_certain, slowest)


def with_suggestion(own: Proposal, suggestion: Finding) -> Proposal:
    """Propose what a statement's line suggests, unless the jury's solutions may need more."""
    measured = None if own is WITHOUT_SOLUTIONS else own.seconds
    if own.seconds is None or not suggestion.amount or suggestion.amount <= (measured or 0):
        return Proposal(own.seconds, f"{own.reason} The statement says: {suggestion.detail}.", slowest=own.slowest)
    reason = f"Proposed: {suggestion.amount:g} s, since its statement says: {suggestion.detail}."
    if measured and own.slowest:
        reason += f" The jury's solutions would get {measured:g} s. The slowest ran in {own.slowest.language_title}."
    return Proposal(suggestion.amount, f"{reason} Check that it is meant for programs.")


def _covers_languages(correct: list[Timing]) -> bool:
    """Return True if each solution was timed, unless teams cannot be judged in its language either."""
    timed = [one for one in correct if one.seconds is not None and one.is_accepted]
    others = [one for one in correct if one not in timed]
    # A solution in Python 2 shows that the jury wants Python to pass, and teams have Python 3.
    lacks_python = _has_python(others) and not _has_python(timed)
    return all(one.lacks_language for one in others) and not lacks_python


def _has_python(solutions: list[Timing]) -> bool:
    return any(one.name.endswith(".py") for one in solutions)

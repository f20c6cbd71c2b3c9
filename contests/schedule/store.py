"""Read a contest's times, and save a change to them. No other code writes times: tests/system/sources/test_one_writer.py checks that."""

from collections.abc import Callable, Collection, Iterable
from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib.postgres.aggregates import ArrayAgg
from django.db.models import F, Max, Q, QuerySet

from config.shared.atomic import after_commit
from config.shared.database import database_now
from config.shared.signing import signed, signer
from contests.accounts.admission import require_admitted
from contests.changes.path import SentMeanwhile, current_attempt, make_change
from contests.errors import ExtraTimeRuns, WindowClosed
from contests.models import (
    AFTER_THE_END,
    Activity,
    Assignment,
    CountdownPause,
    Grain,
    Participant,
    PersonalTime,
    Round,
    SubmissionKind,
    WindowLength,
    countdown_pause_of,
)
from contests.models.contests import LatePeriod
from contests.pools import routing
from contests.schedule.consequences import frozen_since, problem_changes
from contests.schedule.contest_changes import FollowTimes
from contests.schedule.plan import Plan, plan_change
from contests.schedule.values import Change, PartTimes, Pause, PlacedProblem, Schedule, SentSubmission, Stop, TeamInPart
from contests.scoreboard.stored import assignments_of
from contests.visibility.access import withheld_parts
from judging.errors import NotFound, Refusal
from judging.models import Lane, Submission
from judging.queue.exclude import include_all
from judging.queue.submit import TOO_LATE
from judging.senders import after_senders
from judging.transactions import one_transaction

CONTEST_COLUMNS = ("title", "opens_at", "closes_at", "freeze_at", "thaw_at")
LEFT_OUT_AS_LATE = Q(kind__in=AFTER_THE_END, submission__excluded_reason=TOO_LATE)
"""A late submission that the jury excluded for a reason of its own is not among these."""


def change_times(contest: UUID, change: Change) -> Plan:
    """Lock the contest, plan the change under the lock, and save it. Raises what `plan_change` raises."""

    def write() -> Plan:
        with one_transaction():
            return save_change(lock_contest(contest), change)

    return make_change([contest], write)


def lock_contest(contest: UUID) -> Activity:
    """Lock a contest against other changes of its times, until the caller's transaction ends. Raises NotFound."""
    row = Activity.objects.select_for_update(no_key=True).filter(id=contest).first()
    if row is None:
        raise NotFound
    return row


def save_change(row: Activity, change: Change) -> Plan:
    """Do what `change_times` does with a locked contest, for a caller that changes more in the same transaction."""
    plan = preview(row, change)
    write_plan(row, plan)
    return plan


def write_plan(row: Activity, plan: Plan) -> None:
    """Write a plan. The contest must have been locked since before it was planned.

    At the commit it raises SentMeanwhile, if the plan does not hold for the submissions that came in since.
    """
    _write_schedule(row, plan.before, plan.after)
    if plan.after != replace(plan.before, title=plan.after.title):
        after_senders(_lanes_of(plan), lambda: _follow_newer(row, plan))


def _write_schedule(row: Activity, before: Schedule, after: Schedule) -> None:
    _write_contest(row, before, after)
    _write_parts(row, before, after)
    _write_stops(row, before, after)
    _write_personal_times(row, before, after)
    _write_places(before, after)


def _lanes_of(plan: Plan) -> QuerySet[Lane]:
    return Lane.objects.filter(assignment__in=[problem.id for problem in plan.before.problems])


def _plan_of_newer(contest: Activity, plan: Plan) -> Plan | None:
    """Plan the change again for the submissions that the plan did not know, or return None if it knew all."""
    stored = Submission.objects.filter(lane__in=_lanes_of(plan)).aggregate(numbers=ArrayAgg("number", default=[]))
    newer = submissions_of(contest, plan.before, numbers=set(stored["numbers"]) - plan.known)
    return plan_change(plan.before, plan.change, newer, database_now()) if newer else None


def _follow_newer(row: Activity, plan: Plan) -> None:
    """Raise SentMeanwhile if the change would say something else with the newer submissions."""
    try:
        newer = _plan_of_newer(row, plan)
    except Refusal as refusal:
        raise SentMeanwhile from refusal
    if newer is None:
        return
    has_new_warning = newer.stop_counting or not newer.warnings.items() <= plan.warnings.items()
    if has_new_warning and not plan.change.is_dictated:
        raise SentMeanwhile
    if newer.concerns_submissions and current_attempt().wants_exact_numbers:
        raise SentMeanwhile
    if newer.after != plan.after:
        # Such as End now: what was accepted as in time must lie before the end.
        _write_schedule(row, plan.after, newer.after)


def preview(contest: Activity, change: Change) -> Plan:
    """Return what a change would do now, and save nothing."""
    schedule = schedule_of(contest)
    return plan_change(schedule, change, submissions_of(contest, schedule), database_now())


def create_contest(row: Activity, change: Change) -> Activity:
    """Save a new contest with the times that this change gives it, in the caller's transaction."""
    now = database_now()
    # Nobody has seen this contest, so it is planned as one that has not begun.
    unscheduled = Schedule(row.id, row.title, created_at=now, opens_at=datetime.max.replace(tzinfo=now.tzinfo))
    after = plan_change(unscheduled, change, (), now).after
    for name in CONTEST_COLUMNS:
        setattr(row, name, getattr(after, name))
    row.save(force_insert=True)
    return row


def start_window(team: Participant, *, position: int) -> None:
    """Start a team's window in the part at this position. Starting again changes nothing.

    Raises NotFound, WindowClosed, AwaitsAdmission.
    It changes nothing for other teams, and thousands may start at once, so it locks only the team.
    """
    with signed(signer() or f"user:{team.user_id}"), one_transaction():
        _lock_teams([team.id])
        times, now = Activity.objects.get(id=team.activity_id).timetable(team.id), database_now()
        part = next((part for part in times.parts if part.position == position), None)
        if part is None:
            raise NotFound
        if times.started_at(part, str(team.id)):
            return
        if not times.may_start(part, str(team.id), at=now):
            raise WindowClosed
        require_admitted(team)
        PersonalTime.objects.update_or_create(activity_id=team.activity_id, team=team, round_id=part.id, defaults={"started_at": now})


def require_no_overtime(team: Participant) -> None:
    """Raise ExtraTimeRuns if removing this team would reveal results or open problems, which wait for its extra time."""
    schedule, now = schedule_of(team.activity), database_now()
    without = schedule.with_extra_minutes({key: 0 for key in schedule.extra_minutes if key[0] == str(team.id)})
    opened, _ = problem_changes(schedule, without, now)
    was_withheld, is_withheld = (withheld_parts(one.feedback_level, one.timetable(), at=now) for one in (schedule, without))
    if opened or was_withheld != is_withheld or frozen_since(schedule, now) != frozen_since(without, now):
        raise ExtraTimeRuns(
            f"Frozen results or hidden problems wait for the extra time of {team.name}, and would appear at once. "
            "Wait for its end, or take it back first."
        )


def count_late(contest: Activity, plan: Plan, *, by: str, reason: str, tell_newer: Callable[[int], object]) -> int:
    """Let the late submissions count that a written plan has in time, and return how many did not count before.

    Those that came in since the plan follow at the commit. `tell_newer` then gets their number.
    """

    def count(submissions: Iterable[SentSubmission]) -> int:
        return include_all([sent.id for sent in submissions], by=by, reason=reason)

    def count_newer() -> None:
        newer = _plan_of_newer(contest, plan)
        if newer and (counted := count(newer.could_count)):
            after_commit(partial(tell_newer, counted))

    if contest.grain == Grain.CONTESTANT:
        # A team's next submission must wait at its team's row. Otherwise it would hold its lane, and wait for its thread.
        teams = Participant.objects.filter(id__in={sent.team for sent in plan.could_count})
        list(teams.select_for_update().order_by("id").values_list("id"))
    after_senders(_lanes_of(plan), count_newer)
    return count(plan.could_count)


def schedule_of(contest: Activity) -> Schedule:
    """Read a contest's times as values."""
    parts = contest.rounds.annotate(minutes=F("window_length__minutes")).select_related("late_period").order_by("position")
    stops = contest.interruptions.values_list("id", "starts_at", "ends_at", "reason")
    problems = assignments_of(contest).values_list("id", "slug", "round")
    personal: dict[TeamInPart, PersonalTime] = {
        (str(own.team_id), str(own.round_id) if own.round_id else None): own for own in contest.personal_times.all()
    }
    pause = countdown_pause_of(contest)
    return Schedule(
        id=contest.id,
        created_at=contest.created_at,
        **{name: getattr(contest, name) for name in CONTEST_COLUMNS},
        pause=Pause(pause.remaining) if pause else None,
        parts=tuple(
            PartTimes(part.id, part.position, part.title, part.opens_at, part.closes_at, part.minutes, part.late_penalty) for part in parts
        ),
        problems=tuple(PlacedProblem(*problem) for problem in problems),
        stops=tuple(Stop(*stop) for stop in stops),
        starts={key: own.started_at for key, own in personal.items() if own.started_at},
        extra_minutes={key: own.extra_minutes for key, own in personal.items() if own.extra_minutes},
        feedback_level=contest.feedback_level,
        disqualified=frozenset(map(str, contest.participants.filter(disqualification__isnull=False).values_list("id", flat=True))),
        is_published=contest.publications.filter(withdrawal=None).exists(),
    )


def submissions_of(
    contest: Activity,
    schedule: Schedule,
    *,
    only_late: bool = False,
    numbers: Collection[int] | None = None,
) -> list[SentSubmission]:
    """Read the teams' submissions that a change of times can concern: all, or those with these `numbers`."""
    wanted = LEFT_OUT_AS_LATE if only_late else LEFT_OUT_AS_LATE | Q(kind=SubmissionKind.COUNTING)
    if numbers is not None:
        wanted &= Q(number__in=numbers)
    # A reader without the lock may meet a problem that was added after the schedule was read.
    found = contest.submissions.filter(wanted, assignment__in=[problem.id for problem in schedule.problems])
    rows = found.values_list("id", "number", "team", "assignment", "created_at", "late", "kind")
    return [
        SentSubmission(key, number, str(team), problem, at, was_late=late, counts=kind == SubmissionKind.COUNTING)
        for key, number, team, problem, at, late, kind in rows
    ]


def has_late_submissions(contest: Activity) -> bool:
    """Return True if any submission is left out because it was late."""
    return contest.submissions.filter(LEFT_OUT_AS_LATE).exists()


def _write_contest(row: Activity, before: Schedule, after: Schedule) -> None:
    changed = [name for name in CONTEST_COLUMNS if getattr(before, name) != getattr(after, name)]
    for name in changed:
        setattr(row, name, getattr(after, name))
    row.save(update_fields=changed)
    if "opens_at" in changed or before.pause != after.pause:
        CountdownPause.objects.filter(activity=row).delete()
        if after.pause and after.opens_at:
            CountdownPause.objects.create(activity=row, postponed_to=after.opens_at, remaining=after.pause.remaining)
    if "opens_at" in changed:
        _end_practice(row)


def _end_practice(contest: Activity) -> None:
    """Let a contest's practice session end when the contest starts."""
    practice = Activity.objects.select_for_update(no_key=True).filter(practice_for=contest).first()
    if practice is None:
        return
    end = contest.opens_at or database_now()
    change = FollowTimes(practice.opens_at, end, practice.freeze_at, practice.thaw_at)
    if practice.opens_at and practice.opens_at >= end:
        change = replace(change, opens_at=None)
    save_change(practice, change)


def _write_parts(row: Activity, before: Schedule, after: Schedule) -> None:
    old_parts = {part.id: part for part in before.parts}
    for part in after.parts:
        old = old_parts.get(part.id)
        columns = {"title": part.title, "opens_at": part.opens_at, "closes_at": part.closes_at}
        if old is None:
            Round.objects.create(id=part.id, activity=row, position=part.position, **columns)
        elif replace(old, minutes=part.minutes, late=part.late) != part:
            Round.objects.filter(id=part.id).update(**columns)
        if part.late != (old.late if old else None):
            _write_late_period(row, part)
        if part.minutes == (old.minutes if old else None):
            continue
        if part.minutes:
            WindowLength.objects.update_or_create(activity=row, round_id=part.id, defaults={"minutes": part.minutes})
        else:
            WindowLength.objects.filter(round=part.id).delete()


def _write_late_period(row: Activity, part: PartTimes) -> None:
    if part.late is None:
        LatePeriod.objects.filter(round=part.id).delete()
        return
    terms = {"percent_per_day": part.late.percent_per_day, "days": part.late.days}
    LatePeriod.objects.update_or_create(activity=row, round_id=part.id, defaults=terms)


def _write_stops(row: Activity, before: Schedule, after: Schedule) -> None:
    if gone := {stop.id for stop in before.stops} - {stop.id for stop in after.stops}:
        row.interruptions.filter(id__in=gone).delete()
    for stop in set(after.stops) - set(before.stops):
        columns = {"starts_at": stop.starts_at, "ends_at": stop.ends_at, "reason": stop.reason}
        row.interruptions.update_or_create(id=stop.id, defaults=columns)


def _write_personal_times(row: Activity, before: Schedule, after: Schedule) -> None:
    """Write extra minutes, and take back starts. A team may have started since the plan, so other starts are not written."""
    other_minutes = {key for key, _ in before.extra_minutes.items() ^ after.extra_minutes.items()}
    taken_back = before.starts.keys() - after.starts.keys()
    teams = {UUID(team) for team, _ in other_minutes | taken_back}
    if not teams:
        return
    _lock_teams(teams)
    for team, part in other_minutes | taken_back:
        key: dict[str, Any] = {"team_id": team, "round_id": part}
        columns: dict[str, Any] = {"extra_minutes": after.extra_minutes.get((team, part), 0)}
        if (team, part) in taken_back:
            columns["started_at"] = None
        row.personal_times.update_or_create(**key, defaults=columns)
    row.personal_times.filter(team__in=teams, extra_minutes=0, started_at=None).delete()


def _write_places(before: Schedule, after: Schedule) -> None:
    """Move each problem that has another part to the end of that part. New problems are the caller's to add."""
    old_parts = {problem.id: problem.part for problem in before.problems}
    for problem in after.problems:
        if old_parts.get(problem.id, problem.part) == problem.part:
            continue
        last = Assignment.objects.filter(round=problem.part).aggregate(last=Max("position", default=0))["last"]
        Assignment.objects.filter(id=problem.id).update(round=problem.part, position=last + 1)
        routing.align(Round.objects.filter(id=problem.part))


def _lock_teams(teams: Iterable[UUID]) -> None:
    """Lock teams against their own start and against erasing. Raises NotFound if one was erased."""
    wanted = set(teams)
    locked = Participant.objects.select_for_update(no_key=True).filter(id__in=wanted).order_by("id")
    if len(locked) != len(wanted):
        raise NotFound

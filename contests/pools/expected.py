"""The problems of the contests that run or soon begin, which must have a runner before any job waits."""

from collections.abc import Iterable
from datetime import timedelta
from typing import Any
from uuid import UUID

from django.db.models import F, Q, QuerySet
from django.db.models.functions import Coalesce, Greatest, Least
from django.db.models.lookups import GreaterThan, LessThanOrEqual

from config.shared.database import Clock
from config.shared.prepared import InArray, Parameter, prepared
from contests.models import Activity, Assignment, Reservation
from contests.models.options import ContestKind
from contests.visibility.access import ended_now, in_exam_mode, started_now
from contests.visibility.lookups import may_go_on, not_over
from judging.capacity import ExpectedWork
from judging.rules.states import Priority

CONTEST = "round__activity__"
PART = "round__"
CAN_WAIT = Q(round__activity__options__kind=ContestKind.CLASS) | Q(lane__priority__gt=Priority.CONTEST)
START = Greatest(f"{PART}opens_at", f"{CONTEST}opens_at")
END = Least(f"{PART}closes_at", f"{CONTEST}closes_at")
LONGEST_OVERTIME = timedelta(days=90)
"""Of contests that ended before, extra time and late work are not looked up every few seconds."""


def expected_work(within: timedelta) -> list[ExpectedWork]:
    """A part with pools of its own needs them only around its own time."""
    ended = [contest for (contest,) in _ended_with_overtime()]
    going_on = not_over(Activity.objects.filter(id__in=ended)) if ended else []
    return _work_in(_near_problems(going_on, within=within))


@prepared
def _ended_with_overtime() -> QuerySet[Activity, tuple[UUID]]:
    ended = Activity.objects.filter(ended_now(), closes_at__gt=Clock() - LONGEST_OVERTIME)
    return ended.filter(may_go_on()).order_by().values_list("id").distinct()


@prepared
def _near_problems(going_on: Parameter, *, within: timedelta) -> QuerySet[Assignment, Any]:
    has_own_pools = ~Q(round__pools=[])
    takes_late_work = Q(InArray(F("round__activity"), going_on))
    is_near = _is_near(CONTEST, within) | takes_late_work
    is_near &= ~has_own_pools | _is_near(PART, within)
    return _rows_of(Assignment.objects.filter(is_near))


def work_of(problems: QuerySet[Assignment]) -> list[ExpectedWork]:
    return _work_in(_rows_of(problems))


def _rows_of(problems: QuerySet[Assignment]) -> QuerySet[Assignment, Any]:
    is_running = started_now(CONTEST) & (Q(round__pools=[]) | started_now(PART))
    problems = problems.annotate(is_running=is_running, can_wait=Coalesce(CAN_WAIT, False))
    return problems.order_by(f"{CONTEST}title", "slug").values_list(
        "round__activity",
        f"{CONTEST}title",
        "is_running",
        "slug",
        "lane",
        f"{CONTEST}options__languages",
        "lane__pools",
        f"{CONTEST}demo",
        "lane__external",
        "can_wait",
        START,
        END,
        Coalesce(in_exam_mode(CONTEST), False),
    )


def _work_in(rows: Iterable[Any]) -> list[ExpectedWork]:
    return [
        ExpectedWork(contest, title, running, letter, lane, tuple(languages or ()), tuple(pools), *rest)
        for contest, title, running, letter, lane, languages, pools, *rest in rows
    ]


def coming_contests() -> list[tuple[str, list[str]]]:
    coming = Assignment.objects.filter(~started_now(CONTEST) | ~started_now(PART), ~ended_now(CONTEST))
    return list(coming.order_by(f"{CONTEST}opens_at").values_list(f"{CONTEST}title", "lane__pools").distinct())


def patient_lanes(lanes: set[UUID]) -> list[UUID]:
    return list(Assignment.objects.filter(CAN_WAIT, lane__in=lanes).values_list("lane", flat=True))


def reserved_pools() -> list[str]:
    """Return the pools that are reserved for a contest that is not over."""
    contests = not_over(Activity.objects.exclude(reservation=None))
    return list(Reservation.objects.filter(activity__in=contests).values_list("pool", flat=True))


def takes_work_within(within: timedelta) -> Q:
    """Return the condition that an assignment's contest and part are open, or open within this time."""
    return _is_near(CONTEST, within) & _is_near(PART, within)


def may_count_within(within: timedelta, *, until: timedelta = timedelta()) -> Q:
    """Return the condition that work on an assignment may count within this time, or may have counted `until` so long ago.

    With extra time or late work, only the timetable can tell.
    """
    has_overtime = Q(round__activity__in=Activity.objects.filter(may_go_on()).values("id"))
    end = Coalesce(END, Clock() + within)
    goes_on = Q(GreaterThan(end, Clock() - until)) | (has_overtime & Q(GreaterThan(end, Clock() - LONGEST_OVERTIME)))
    return goes_on & Q(LessThanOrEqual(Coalesce(START, Clock()), Clock() + within))


def _is_near(path: str, within: timedelta) -> Q:
    begins_soon = Q(**{f"{path}opens_at__lte": Clock() + within})
    return (started_now(path) | begins_soon) & ~ended_now(path)

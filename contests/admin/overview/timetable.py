"""Find what needs a person because of a contest's times."""

from collections.abc import Iterator
from datetime import datetime
from itertools import product

from django.db.models import Max, Min, Subquery
from django.urls import reverse

from contests.admin.shared.consequences import late_but_in_time
from contests.admin.shared.time_change import COUNT_PERMISSION
from contests.models import Activity
from contests.notices import WARNING, WRONG, Button, Notice
from contests.schedule import store
from contests.schedule.consequences import could_count
from contests.schedule.plan import parts_outside
from contests.schedule.values import PartTimes, Schedule
from contests.visibility.access import has_ended
from judging.models import LedgerRecord
from judging.text import many

SEVERAL = 2


def timetable_notices(contest: Activity, now: datetime) -> Iterator[Notice]:
    """Yield the parts outside the contest, and the late submissions before a deadline. Published results settle both."""
    is_over = has_ended(contest, at=now)
    if is_over and contest.publications.exists():
        return
    schedule = store.schedule_of(contest)
    outside = parts_outside(schedule)
    # A contest that was ended and then extended again still has its parts called off.
    cancelled = [part for part in schedule.parts if not is_over and schedule.timetable().part(part.id).is_cancelled]
    for part in dict.fromkeys([*outside, *cancelled]):
        address = reverse("admin:contests_round_adjust", args=[part.id])
        yield Notice(
            WRONG if part in outside and not is_over else WARNING,
            f"{part.title} lies outside the contest." if part in outside else f"{part.title} is called off.",
            _harm(part, schedule),
            Button.dialog(f"Change {part.title}", address, "contests.change_round"),
            icon="schedule",
        )
    yield from _disqualified_with_time(contest, schedule, now)
    yield from _minutes_that_spread(contest, schedule, now)
    if late := could_count(schedule, store.submissions_of(contest, schedule, only_late=True)):
        title = late_but_in_time(len(late))
        detail = "Late submissions count only if you say so."
        address = reverse("admin:contests_activity_count_late", args=[contest.id])
        button = Button.dialog("Count them", address, COUNT_PERMISSION)
        yield Notice(WARNING, title, detail, button, key="late before deadline", icon="more_time")


def _disqualified_with_time(contest: Activity, schedule: Schedule, now: datetime) -> Iterator[Notice]:
    """Yield the disqualified teams whose extra time would be all that is left of a part. Up to 0.3.1, results waited for them."""
    times = schedule.timetable()
    over = [part for part in times.parts if not part.is_cancelled and times.is_over(part, at=now)]
    with_time = set()
    for key, part in product(times.disqualified, over):
        if not times.counting_window(part, key).has_ended(now):
            with_time.add(key)
    for team in contest.participants.filter(id__in=with_time):
        title = f"Nothing waits for the extra time of {team.name}, who is disqualified."
        detail = "Results can be shown and published. After a reinstatement the time would go on."
        button = Button(f"Open {team.name}", reverse("jury_team", args=[contest.slug, team.id]))
        yield Notice(WARNING, title, detail, button, icon="more_time")


def _minutes_that_spread(contest: Activity, schedule: Schedule, now: datetime) -> Iterator[Notice]:
    """Yield the teams who got extra time while there was one part. Up to 0.3.1, it then held in each part that was added."""
    has_minutes_in_each = any(part is None for _, part in schedule.extra_minutes)
    if len(schedule.parts) < SEVERAL or not has_minutes_in_each or schedule.timetable().is_over(at=now):
        return
    records = LedgerRecord.objects.filter(thread=contest.id).values("job")
    added = records.filter(job__in=[part.id for part in schedule.parts]).annotate(first=Min("n")).order_by("first")
    second_part = added.values_list("first", flat=True)[1:SEVERAL]
    given_earlier = records.annotate(last=Max("n")).filter(last__lt=Subquery(second_part)).values("job")
    for own in contest.personal_times.filter(round=None, extra_minutes__gt=0, id__in=given_earlier).select_related("team"):
        title = f"{own.team.name} has {many(own.extra_minutes, 'extra minute')} in each part."
        detail = "They were given while there was only one. Give 0 in the parts for which they were not meant."
        address = reverse("admin:contests_participant_extra_time", args=[own.team_id])
        button = Button.dialog("Extra time", address, "contests.change_participant")
        yield Notice(WARNING, title, detail, button, icon="more_time")


def _harm(part: PartTimes, contest: Schedule) -> str:
    """Return what teams get from a part that reaches out of the contest."""
    if contest.opens_at and has_ended(part, at=contest.opens_at):
        return "Its deadline lies before the start: its problems open with the contest, and every submission is late."
    if part.opens_at and contest.opens_at and part.opens_at < contest.opens_at:
        return "It starts before the contest, so its problems open with the contest."
    if part.opens_at and has_ended(contest, at=part.opens_at):
        return "It starts after the end, so its problems never open."
    return "Its deadline lies after the end, so it ends with the contest."

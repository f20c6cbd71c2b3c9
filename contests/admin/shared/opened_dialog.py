"""Remember the times that a dialog showed when it was opened, and say what colleagues have changed since."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

import msgspec
from django.core import signing
from django.db.models import Q, Subquery
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from config.shared.admin import html
from config.shared.database import Clock
from contests.admin.shared.consequences import MOST_NAMED
from contests.models import Activity
from contests.schedule.values import Schedule
from judging.admin.actors import actors
from judging.models import LedgerRecord
from judging.text import many

SALT = "opened dialog"
TIME_COLUMNS = ["opens_at", "closes_at", "freeze_at", "thaw_at"]
TIME_TABLES = ["interruption", "window_length", "late_period"]


class Moment(NamedTuple):
    """The database's time, and the number of the newest record in a contest's ledger."""

    at: datetime
    last_record: int


@dataclass(frozen=True, slots=True)
class OpenedDialog:
    """The dialog carries this in a hidden field, so nothing is stored for one that is never sent."""

    address: str
    moment: Moment
    schedule: Schedule
    offered: dict[str, str]
    """The labels of its fields, by their names."""

    def signed(self) -> str:
        return signing.dumps(self, salt=SALT, serializer=_Serializer, compress=True)


class _Serializer:
    """JSON has no tuples as keys, and a schedule does."""

    def dumps(self, obj: Any) -> bytes:
        return msgspec.msgpack.encode(obj)

    def loads(self, data: bytes) -> OpenedDialog:
        return msgspec.msgpack.decode(data, type=OpenedDialog)


def read_opened(signed: str) -> OpenedDialog | None:
    """Return what a dialog has sent back; None if it is damaged, or from a release that wrote it otherwise."""
    try:
        opened: OpenedDialog = signing.loads(signed, salt=SALT, serializer=_Serializer)
    except signing.BadSignature, msgspec.DecodeError:
        return None
    return opened


def present_moment(contest: Activity) -> Moment:
    numbers = LedgerRecord.objects.filter(thread=contest.id).order_by("-n").values("n")
    now, last_record = Activity.objects.filter(id=contest.id).values_list(Clock(), Subquery(numbers[:1])).get()
    return Moment(now, last_record or 0)


def who_changed_what(contest: Activity, opened: OpenedDialog, present: Schedule, *, team: str | None) -> SafeString | None:
    """Return a sentence about the times that differ from those of the opened dialog; None if none do."""
    changes = list(_changes(opened.schedule, present))
    if not changes:
        return None
    named = format_html_join("; ", "{}", ((change,) for change in changes[:MOST_NAMED]))
    if others := len(changes[MOST_NAMED:]):
        named = format_html("{}; and {} more", named, others)
    who = " and ".join(_authors(contest, opened.moment.last_record, team=team)) or "somebody"
    return format_html("Since you opened this dialog, {} changed {}.", who, named)


def _authors(contest: Activity, last_record: int, *, team: str | None) -> list[str]:
    """Return the names of those who have changed times after this record."""
    is_about_times = Q(data__table__in=TIME_TABLES)
    is_about_times |= Q(data__table__in=["activity", "round"], data__was__has_any_keys=TIME_COLUMNS)
    is_about_times |= Q(data__table="round", data__now__has_key="id")
    is_about_times |= Q(data__table="assignment", data__was__has_key="round_id", data__now__has_key="round_id")
    if team:
        own_rows = contest.personal_times.filter(team=UUID(team)).values("id")
        is_own = Q(job__in=own_rows) | Q(data__was__team_id=team)
        # The team's own start makes such a row too.
        had_minutes = Q(data__was__has_key="extra_minutes")
        got_minutes = Q(data__now__has_key="extra_minutes") & ~Q(data__now__extra_minutes="0")
        is_about_times |= Q(data__table="personal_time") & is_own & (had_minutes | got_minutes)
    records = LedgerRecord.objects.filter(is_about_times, thread=contest.id, n__gt=last_record)
    return sorted(actor.name for actor in actors(records.values_list("actor", flat=True)).values())


def _changes(earlier: Schedule, present: Schedule) -> Iterator[SafeString]:
    old, new = _stored_times(earlier), _stored_times(present)
    for key, (label, _) in (old | new).items():
        before, after = (times[key][1] if key in times else None for times in (old, new))
        is_added_problem = key[0] == "problem" and None in (before, after)
        if before != after and not is_added_problem:
            yield format_html("{} from {} to {}", label, _written(before, earlier), _written(after, present))


def _stored_times(schedule: Schedule) -> dict[tuple[object, ...], tuple[str, object]]:
    """Return each time that an operator can type, with its name."""
    times: dict[tuple[object, ...], tuple[str, object]] = {
        ("start",): ("the start", schedule.opens_at),
        ("end",): ("the end", schedule.closes_at),
        ("freeze",): ("the freeze", schedule.freeze_at),
        ("reveal",): ("the reveal", schedule.thaw_at),
        ("parts",): ("the number of parts", len(schedule.parts)),
    }
    for stop in schedule.stops:
        times["stop", stop.id] = (f"the interruption “{stop.reason}”", (stop.starts_at, stop.ends_at))
    titles: dict[str | None, str] = {None: "each part"}
    for part in schedule.parts:
        titles[str(part.id)] = part.title
        late = part.late and f"{many(part.late.days, 'day')} at {part.late.percent_per_day}% a day"
        times["start", part.id] = (f"the start of {part.title}", part.opens_at)
        times["end", part.id] = (f"the deadline of {part.title}", part.closes_at)
        times["window", part.id] = (f"the window of {part.title}", part.minutes and many(part.minutes, "minute"))
        times["late", part.id] = (f"the late work of {part.title}", late)
    for (_, part_id), minutes in schedule.extra_minutes.items():
        where = f" in {titles[part_id]}" if len(schedule.parts) > 1 else ""
        times["extra", part_id] = (f"the extra time{where}", many(minutes, "minute"))
    for problem in schedule.problems:
        times["problem", problem.id] = (f"the part of problem {problem.letter}", problem.part)
    return times


def _written(value: object, schedule: Schedule) -> object:
    if isinstance(value, datetime):
        return html.minute(value)
    if isinstance(value, tuple):
        return format_html("{}\N{EN DASH}{}", *map(html.minute, value))
    if isinstance(value, UUID):
        return schedule.part(value).title
    return "none" if value is None else value

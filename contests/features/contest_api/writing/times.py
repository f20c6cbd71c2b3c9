"""PATCH of a contest: its start, or the thaw of its scoreboard."""

from contextlib import suppress
from datetime import UTC, datetime, timedelta
from http import HTTPStatus

from msgspec import UNSET, Struct, UnsetType

from config.shared.database import database_now
from config.shared.signing import signed
from contests.errors import SentOutside, TimesRefused
from contests.features.contest_api.readers import Reader
from contests.schedule.contest_changes import MoveStart, RevealAt
from contests.schedule.store import change_times
from contests.schedule.values import Pause
from judging.errors import MalformedRequest, NotAllowed
from judging.text import duration

POSTPONEMENT = timedelta(days=365)
YEARS = range(1970, 2900)


class OtherContest(MalformedRequest, status=HTTPStatus.CONFLICT):
    """The id in the body is not that of the address."""


class ContestPatch(Struct, forbid_unknown_fields=True):
    """The body."""

    id: str
    start_time: str | UnsetType | None = UNSET
    countdown_pause_time: str | None = None
    scoreboard_thaw_time: str | UnsetType = UNSET


def patch_contest(reader: Reader, slug: str, patch: ContestPatch) -> bool:
    """Return True if the answer must hold the contest. Raises MalformedRequest, NotAllowed."""
    if patch.id != slug:
        raise OtherContest(f"id: This is the contest {slug}.")
    if (patch.start_time is UNSET) == (patch.scoreboard_thaw_time is UNSET):
        raise MalformedRequest("Send either start_time or scoreboard_thaw_time.")
    if patch.countdown_pause_time is not None and patch.start_time is not None:
        raise MalformedRequest("countdown_pause_time: It needs a start_time of null.")
    with signed(reader.actor):
        if isinstance(patch.scoreboard_thaw_time, str):
            asked = _moment(patch.scoreboard_thaw_time)
            plan = change_times(reader.contest, RevealAt(asked))
            # A time that has passed was replaced by now, and the answer must say so.
            return asked < plan.now
        try:
            change_times(reader.contest, _start_of(patch))
        except (TimesRefused, SentOutside) as refusal:
            raise NotAllowed(f"Change the times on the contest's overview. {refusal.detail}") from refusal
    return True


def _start_of(patch: ContestPatch) -> MoveStart:
    if isinstance(patch.start_time, str):
        return MoveStart(_moment(patch.start_time))
    remaining = None if patch.countdown_pause_time is None else _length(patch.countdown_pause_time)
    return MoveStart(database_now() + POSTPONEMENT, Pause(remaining))


def _moment(text: str) -> datetime:
    with suppress(ValueError):
        moment = datetime.fromisoformat(text)
        if moment.tzinfo and moment.year in YEARS:
            return moment.astimezone(UTC)
    raise MalformedRequest("Write a time with its zone, such as 2027-03-14T09:00:00+01:00.")


def _length(text: str) -> timedelta:
    length = duration(text)
    if length is None or length < timedelta():
        raise MalformedRequest("countdown_pause_time: Write a length such as 0:05:00.")
    return length

"""A contest's name, times and scoring, from the contest.json or contest.yaml of the ICPC's tools or of CMS."""

import re
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

from django.utils import timezone

from contests.errors import PackageRefused
from contests.importing.documents import Record, text_of
from contests.importing.own_settings import FACTORS_KEY, PARTS_KEY, SETTINGS_KEY, OwnSettings, read_own_settings
from contests.standings.compute import Scoring
from judging.text import duration

MAX_PENALTY = timedelta(hours=10)
MAX_TITLE_LENGTH = 200
LATEST_YEAR = 9000
"""Python has no date after the year 9999, and a contest has an end, too."""
SCORINGS = {"pass-fail": Scoring.ICPC, "score": Scoring.BEST}
SCORING_KEY = "assize_scoring"
"""Our export names here a way of adding up points that the standard has no word for."""
FREEZE_KEYS = ("scoreboard_freeze_duration", "scoreboard_freeze_length")
READ_KEYS = {
    *("id", "short_name", "name", "formal_name", "title", "description", "problems", "problemset", "tasks", "users"),
    *("start_time", "start", "end_time", "stop", "duration", *FREEZE_KEYS, "scoreboard_freeze", "scoreboard_freeze_time"),
    *("scoreboard_thaw_time", "penalty_time", "penalty", "scoreboard_type", "main_scoreboard_group_id", SCORING_KEY),
    *(SETTINGS_KEY, PARTS_KEY, FACTORS_KEY),
}


@dataclass(frozen=True, slots=True)
class ContestRules:
    """A value that the file omits is None. `freeze` counts back from the end, `thaw` on from the start."""

    title: str
    starts_at: datetime | None
    length: timedelta | None
    freeze: timedelta | None
    thaw: timedelta | None
    penalty_minutes: int | None
    scoring: Scoring | None
    compile_errors_cost: bool | None = None
    own: OwnSettings = field(default_factory=OwnSettings)


def read_rules(document: Record, notes: list[str]) -> ContestRules:
    """Read the rules, and add to `notes` what is not used. Raises PackageRefused."""
    if unused := [key[:60] for key, value in document.items() if key not in READ_KEYS and value]:
        notes.append(f"Settings that are not used: {', '.join(unused)}.")
    is_cms = "tasks" in document
    title = text_of(document, "description" if is_cms else "formal_name", "name", "title").strip()
    if len(title) > MAX_TITLE_LENGTH:
        raise PackageRefused(f"The contest's name has more than {MAX_TITLE_LENGTH} characters.")
    start = _moment(document, "start" if is_cms else "start_time", notes)
    length = _length(document, "duration") or _since(start, document, "stop" if is_cms else "end_time", notes)
    freeze = _length(document, *FREEZE_KEYS)
    if length and not freeze:
        frozen_at = _length(document, "scoreboard_freeze") or _since(start, document, "scoreboard_freeze_time", notes)
        freeze = length - frozen_at if frozen_at else None
    kind = text_of(document, "scoreboard_type")
    if kind and kind not in SCORINGS:
        raise PackageRefused("scoreboard_type must be pass-fail or score.")
    thaw = _since(start, document, "scoreboard_thaw_time", notes)
    scoring = next((one for one in Scoring if one == text_of(document, SCORING_KEY)), SCORINGS.get(kind))
    if is_cms:
        scoring = Scoring.SUBTASKS
    own = read_own_settings(document, notes)
    return ContestRules(title, start, length, freeze, thaw, _penalty(document), scoring, own=own)


def _duration(text: str) -> timedelta | None:
    """People leave the seconds out."""
    return duration(f"{text}:00" if text.count(":") == 1 else text)


def _length(document: Record, *keys: str) -> timedelta | None:
    """Read 4:00 as four hours. Programs that rewrite YAML turn 4:00:00 into 14400."""
    value = next((str(document[key]) for key in keys if document.get(key)), None)
    if value is None:
        return None
    length = _duration(value)
    if length is not None and length >= timedelta():
        return length
    if re.fullmatch(r"[0-9]{1,8}(\.0+)?", value) and not 0 < float(value) < 600:
        return timedelta(seconds=float(value))
    raise PackageRefused(f"{keys[0]} must be hours, minutes and seconds, such as 5:00:00.")


def _penalty(document: Record) -> int | None:
    """Return the minutes of a rejected try, which older forms write as a number."""
    value = text_of(document, "penalty_time", "penalty")
    if re.fullmatch("[0-5]?[0-9]{1,2}", value):
        return int(value)
    length = _length(document, "penalty_time", "penalty")
    if length and length > MAX_PENALTY:
        raise PackageRefused(f"penalty_time must be at most {MAX_PENALTY}.")
    if length and length.seconds % 60:
        raise PackageRefused("penalty_time must be whole minutes.")
    return None if length is None else length // timedelta(minutes=1)


def _since(start: datetime | None, document: Record, key: str, notes: list[str]) -> timedelta | None:
    """Return how long after the start a moment is."""
    if _duration(text_of(document, key)) is not None:
        return _length(document, key)
    moment = _moment(document, key, notes)
    if moment and start and timedelta() < moment - start < timedelta(days=36500):
        return moment - start
    if moment:
        notes.append(f"{key} is not used: it does not fit the package's start.")
    return None


def _moment(document: Record, key: str, notes: list[str]) -> datetime | None:
    """Read a date and time. One without a time zone is in the importing person's."""
    value = str(document.get(key) or "").strip()
    if value in {"", "0", "undefined", "now"}:
        return None
    if re.fullmatch(r"[0-9]{9,10}(\.[0-9]+)?", value):
        return datetime.fromtimestamp(float(value), UTC)
    named = re.fullmatch(r"(.{10,40}) ([A-Za-z][\w/+-]{1,40})", value)
    with suppress(ValueError, LookupError, OSError):
        at = datetime.fromisoformat(re.sub(r"(?<![0-9.])([0-9])(?=[-: T])", r"0\1", named[1] if named else value))
        if named and not at.tzinfo and "/" not in named[2] and named[2] not in {"UTC", "GMT"}:
            notes.append(f"{key} is not used: {named[2]} may mean several time zones. Set the time after the import.")
            return None
        if 1 < at.year < LATEST_YEAR:
            return (at if at.tzinfo else timezone.make_aware(at, ZoneInfo(named[2]) if named else None)).astimezone(UTC)
    raise PackageRefused(f"{key} must be a date and time, such as 2026-12-18T21:00:00+01:00.")

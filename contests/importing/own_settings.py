"""The rules of a contest that the ICPC's package has no word for. The export writes them here, and the import reads them here.

tests/contests/importing/test_own_settings.py fails for a new column or table until it is exported or listed as local.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated, Any
from zoneinfo import ZoneInfo

import msgspec
from django.contrib.postgres.fields import ArrayField
from django.core.exceptions import ValidationError
from django.db import models

from contests.errors import PackageRefused
from contests.importing.documents import Record
from contests.models import Activity, Assignment, ContestOptions, options_of
from contests.models.external_ids import problem_ids
from contests.models.options import FOLLOWED_OPTIONS, read_networks
from contests.pools.routing import set_time_factors
from contests.problems.time_factors import read_factors
from contests.publishing.medals import read_shares
from contests.schedule.part_changes import MOST_EXTRA_MINUTES
from contests.schedule.store import schedule_of
from contests.standings.late import ALL
from contests.visibility.access import clock_start
from judging.text import storable

SETTINGS_KEY, PARTS_KEY, FACTORS_KEY = "assize_settings", "assize_parts", "assize_time_factors"
EXPORTED: Mapping[type[models.Model], tuple[str, ...]] = {
    Activity: ("grain", "submissions_per_minute", "time_zone", "scoreboard_hidden", "penalty_minutes", "compile_errors_cost", "printing"),
    ContestOptions: (
        *("kind", "feedback", "simplified_verdicts", "languages", "runs", "model_solutions", "practice_after_end"),
        *("olympiad_balloons", "balloons_in_freeze", "networks", "one_computer"),
        *("gold_medals", "silver_medals", "bronze_medals", "fits_medals", "medal_shares", "shows_honors"),
    ),
    Assignment: ("submission_limit",),
}
"""These columns go into the member `assize_settings` of a contest or problem. Their own fields check them at the import."""

Moment = Annotated[datetime, msgspec.Meta(tz=True)]


@dataclass(frozen=True, slots=True)
class ExportedPart:
    """An empty time is the contest's. `problems` has the ids of the package."""

    title: Annotated[str, msgspec.Meta(max_length=200, pattern=r"^[^\x00]*$")]
    problems: tuple[str, ...] = ()
    opens_at: Moment | None = None
    closes_at: Moment | None = None
    window_minutes: Annotated[int, msgspec.Meta(ge=1, le=MOST_EXTRA_MINUTES)] | None = None
    late_days: Annotated[int, msgspec.Meta(ge=0, lt=2**15)] = 0
    late_percent_per_day: Annotated[int, msgspec.Meta(ge=0, le=ALL)] = 0


@dataclass(frozen=True, slots=True)
class ExportedParts:
    """`start` is that of the contest at the export. The parts' times move by as much as the start does."""

    start: Moment
    parts: Annotated[tuple[ExportedPart, ...], msgspec.Meta(min_length=1, max_length=1000)]


@dataclass(frozen=True, slots=True)
class OwnSettings:
    """What a package says. One of another system says nothing."""

    contest: dict[str, Any] = field(default_factory=dict)
    options: dict[str, Any] = field(default_factory=dict)
    time_factors: dict[str, float] | None = None
    schedule: ExportedParts | None = None

    @property
    def parts(self) -> Sequence[ExportedPart]:
        return self.schedule.parts if self.schedule else ()


def own_members(contest: Activity) -> dict[str, Any]:
    """Return what the export adds to contest.json."""
    options = options_of(contest)
    members = {
        SETTINGS_KEY: settings_of(contest) | settings_of(options),
        FACTORS_KEY: options.time_factors,
    }
    if parts := _parts_of(contest):
        members[PARTS_KEY] = msgspec.to_builtins(ExportedParts(_as_exported(clock_start(contest)), parts))
    return members


def settings_of(row: models.Model) -> dict[str, Any]:
    return {name: getattr(row, name) for name in EXPORTED[type(row)]}


def _as_exported(moment: datetime) -> datetime:
    """The standard's own times have only milliseconds."""
    return moment.replace(microsecond=moment.microsecond // 1000 * 1000)


def _parts_of(contest: Activity) -> tuple[ExportedPart, ...]:
    schedule, ids = schedule_of(contest), problem_ids(contest)
    return tuple(
        ExportedPart(
            title=part.title,
            problems=tuple(ids[problem.id] for problem in schedule.problems if problem.part == part.id),
            opens_at=part.opens_at and _as_exported(part.opens_at),
            closes_at=part.closes_at and _as_exported(part.closes_at),
            window_minutes=part.minutes,
            late_days=part.late.days if part.late else 0,
            late_percent_per_day=part.late.percent_per_day if part.late else 0,
        )
        for part in schedule.parts
    )


def read_own_settings(document: Record, notes: list[str]) -> OwnSettings:
    """Read what `own_members` wrote. Raises PackageRefused."""
    written = document.get(SETTINGS_KEY)
    contest, options = read_settings(Activity, written), read_settings(ContestOptions, written)
    if unknown := sorted(set(written or ()) - {*contest, *options}):
        notes.append(f"Settings that are not used: {storable(', '.join(unknown))[:1000]}.")
    try:
        ZoneInfo(contest.get("time_zone", "UTC"))
    except (LookupError, ValueError, OSError) as error:
        raise PackageRefused(f"{SETTINGS_KEY}: time_zone must be a name such as Europe/Madrid.") from error
    if shares := options.get("medal_shares"):
        _check_medal_shares(shares)
    if "networks" in options:
        options["networks"] = _read_networks(options["networks"])
    try:
        schedule = msgspec.convert(document.get(PARTS_KEY), ExportedParts | None, strict=False)
    except msgspec.ValidationError as error:
        raise PackageRefused(f"{PARTS_KEY}: {error}.") from error
    return OwnSettings(contest, options, _read_factors(document.get(FACTORS_KEY)), schedule)


def _read_networks(written: list[str]) -> list[str]:
    try:
        return read_networks(" ".join(written))
    except ValidationError as error:
        raise PackageRefused(f"{SETTINGS_KEY}: networks: {error.messages[0]}") from error


def _check_medal_shares(text: str) -> None:
    try:
        read_shares(text)
    except ValueError as error:
        raise PackageRefused(f"{SETTINGS_KEY}: medal_shares must be three shares, such as 1/12, 1/4, 1/2.") from error


def read_settings(model: type[models.Model], written: object) -> dict[str, Any]:
    """Return the values for this model's columns in a member `assize_settings`. Raises PackageRefused."""
    if written is None:
        return {}
    if not isinstance(written, Mapping):
        raise PackageRefused(f"{SETTINGS_KEY} must be an object.")
    values = {}
    for name in written.keys() & EXPORTED[model]:
        column: Any = model._meta.get_field(name)
        # Numbers are text in a package's documents.
        shape: Any = list[str] if isinstance(column, ArrayField) else str | bool | None
        try:
            value = msgspec.convert(written[name], shape)
            values[name] = column.clean(_storable(value), None)
        except (ValidationError, msgspec.ValidationError) as error:
            raise PackageRefused(f"{SETTINGS_KEY}: {name} has a value that this site does not know.") from error
        # Django does not check an empty value for a column that may be blank.
        if values[name] is None and not column.null:
            raise PackageRefused(f"{SETTINGS_KEY}: {name} must not be null.")
    return values


def _storable(value: Any) -> Any:
    if isinstance(value, list):
        return [storable(text) for text in value]
    return storable(value) if isinstance(value, str) else value


def _read_factors(written: object) -> dict[str, float] | None:
    if written is None:
        return None
    if not isinstance(written, Mapping):
        raise PackageRefused(f"{FACTORS_KEY} must be an object.")
    try:
        return read_factors(", ".join(f"{language} x {factor}" for language, factor in written.items()))
    except ValidationError as error:
        raise PackageRefused(f"{FACTORS_KEY}: {error.messages[0]}") from error


def save_own_settings(contest: Activity, own: OwnSettings) -> None:
    """Give a locked contest these settings. Its parts are saved with its times."""
    Activity.objects.filter(id=contest.id).update(**own.contest)
    if own.options:
        ContestOptions.objects.update_or_create(activity_id=contest.id, defaults=own.options)
    followed = {name: value for name, value in own.options.items() if name in FOLLOWED_OPTIONS}
    ContestOptions.objects.filter(activity__practice_for=contest).update(**followed)
    if own.time_factors is not None:
        set_time_factors(contest.id, own.time_factors)

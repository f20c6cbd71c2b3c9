"""Read a new contest, or a change of one: its name, its kind and its times."""

from datetime import datetime, timedelta
from typing import Any
from zoneinfo import available_timezones

from rest_framework import serializers

from config.shared.database import database_now
from contests.models import Activity
from contests.models.options import is_class, read_networks
from contests.problems.time_factors import read_factors
from contests.schedule.contest_changes import SetTimes
from contests.schedule.kinds import KINDS
from contests.schedule.values import KEEP, Keep
from contests.visibility.access import clock_start, is_frozen
from judging.api.strict import ActSerializer, StrictSerializer
from judging.text import has_control_character

MOST_MINUTES = 100_000
YEARS = range(1970, 3000)


class Moment(serializers.DateTimeField):
    """A time with its zone. The server does not guess one."""

    def enforce_timezone(self, value: Any) -> Any:
        if value.tzinfo is None or value.year not in YEARS:
            raise serializers.ValidationError("Give a time with its zone, such as 2030-05-01T10:00:00Z.")
        return super().enforce_timezone(value)


class Title(serializers.CharField):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(max_length=200, **kwargs)

    def to_internal_value(self, data: Any) -> str:
        title = super().to_internal_value(data)
        if has_control_character(title):
            raise serializers.ValidationError("It has a control character or a line break.")
        return title


class NewActivitySerializer(StrictSerializer):
    """A contest with one round. Its `slug` is made of its title."""

    title = Title()
    kind = serializers.ChoiceField(choices=list(KINDS), default="icpc", help_text="It sets defaults and words.")
    opensAt = Moment(required=False, help_text="Without it, the contest starts now.")
    closesAt = Moment(required=False, help_text="Without it, the contest never ends.")
    freezeMinutes = serializers.IntegerField(
        required=False,
        min_value=1,
        max_value=MOST_MINUTES,
        help_text="So long before the end, the scoreboard freezes.",
    )
    timeZone = serializers.CharField(default="UTC", help_text="In which its pages show times, such as Europe/Oslo.")

    def validate_timeZone(self, name: str) -> str:
        if name not in available_timezones():
            raise serializers.ValidationError("This is no time zone's name.")
        return name

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        """Return the arguments of `prepare.create`."""
        start = attrs.get("opensAt") or database_now().replace(microsecond=0)
        end = attrs.get("closesAt")
        freeze = timedelta(minutes=attrs["freezeMinutes"]) if "freezeMinutes" in attrs else None
        _check_times(start, end, freeze)
        return {
            "times": SetTimes(start, end, freeze, title=attrs["title"]),
            "kind": KINDS[attrs["kind"]],
            "time_zone": attrs["timeZone"],
        }


class ActivityChangeSerializer(ActSerializer):
    """An absent member keeps its value, but a freeze moves with the end."""

    title = Title(required=False)
    opensAt = Moment(required=False)
    closesAt = Moment(required=False, allow_null=True, help_text="With null, it never ends.")
    freezeMinutes = serializers.IntegerField(
        required=False,
        allow_null=True,
        min_value=1,
        max_value=MOST_MINUTES,
        help_text="With null, the scoreboard never freezes.",
    )
    timeFactors = serializers.CharField(
        required=False,
        allow_blank=True,
        allow_null=True,
        validators=[read_factors],  # type: ignore[list-item]
        help_text="Such as Python x 3. With null, there are none.",
    )
    runs = serializers.BooleanField(required=False, help_text="Whether teams can run programs before they submit.")
    networks = serializers.CharField(
        required=False,
        allow_blank=True,
        allow_null=True,
        validators=[read_networks],  # type: ignore[list-item]
        help_text="Teams work only from these, such as 10.1.2.0/24, 10.1.3.7. With null, from anywhere.",
    )
    oneComputer = serializers.BooleanField(required=False, help_text="Whether each team is bound to one computer.")


def new_options(asked: dict[str, Any]) -> dict[str, object]:
    """Return the room's options that an ActivityChangeSerializer asks for."""
    options: dict[str, object] = {}
    if "networks" in asked:
        options["networks"] = read_networks(asked["networks"] or "")
    if "oneComputer" in asked:
        options["one_computer"] = asked["oneComputer"]
    return options


def new_times(contest: Activity, asked: dict[str, Any]) -> SetTimes:
    """Return the change that an ActivityChangeSerializer asks for, with its dialog's defaults."""
    end = asked.get("closesAt", contest.closes_at)
    freeze: timedelta | Keep | None = KEEP
    if "freezeMinutes" in asked:
        if is_frozen(contest, at=database_now()):
            raise serializers.ValidationError({"freezeMinutes": "The freeze has begun already."})
        freeze = asked["freezeMinutes"] and timedelta(minutes=asked["freezeMinutes"])
    _check_times(asked.get("opensAt", clock_start(contest)), end, freeze)
    return SetTimes(
        asked.get("opensAt", contest.opens_at),
        end,
        freeze,
        title=asked.get("title", ""),
        parts_stay=is_class(contest),
        extensions_stay=is_class(contest),
    )


def _check_times(start: datetime, end: datetime | None, freeze: timedelta | Keep | None) -> None:
    if end is not None and end <= start:
        raise serializers.ValidationError({"closesAt": "It must start before it ends."})
    if isinstance(freeze, timedelta) and (end is None or freeze >= end - start):
        sentence = "The freeze must be shorter than the contest."
        raise serializers.ValidationError({"freezeMinutes": sentence})

"""Read a new contest: its name, its kind and its times."""

from datetime import timedelta
from typing import Any
from zoneinfo import available_timezones

from rest_framework import serializers

from config.shared.database import database_now
from contests.schedule.contest_changes import SetTimes
from contests.schedule.kinds import KINDS
from judging.api.strict import StrictSerializer
from judging.text import has_control_character

MOST_MINUTES = 100_000
YEARS = range(1970, 3000)


class Moment(serializers.DateTimeField):
    """A time with its zone. The server does not guess one."""

    def enforce_timezone(self, value: Any) -> Any:
        if value.tzinfo is None or value.year not in YEARS:
            raise serializers.ValidationError("Give a time with its zone, such as 2030-05-01T10:00:00Z.")
        return super().enforce_timezone(value)


class NewActivitySerializer(StrictSerializer):
    """A contest with one round. Its `slug` is made of its title."""

    title = serializers.CharField(max_length=200)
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

    def validate_title(self, title: str) -> str:
        if has_control_character(title):
            raise serializers.ValidationError("It has a control character or a line break.")
        return title

    def validate_timeZone(self, name: str) -> str:
        if name not in available_timezones():
            raise serializers.ValidationError("This is no time zone's name.")
        return name

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        """Return the arguments of `prepare.create`."""
        start = attrs.get("opensAt") or database_now().replace(microsecond=0)
        end = attrs.get("closesAt")
        if end is not None and end <= start:
            raise serializers.ValidationError({"closesAt": "It must start before it ends."})
        freeze = timedelta(minutes=attrs["freezeMinutes"]) if "freezeMinutes" in attrs else None
        if freeze and (end is None or freeze >= end - start):
            raise serializers.ValidationError({"freezeMinutes": "The freeze must be shorter than the contest."})
        return {
            "times": SetTimes(start, end, freeze, title=attrs["title"]),
            "kind": KINDS[attrs["kind"]],
            "time_zone": attrs["timeZone"],
        }

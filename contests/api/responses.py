"""The JSON documents that go out: camelCase, absent instead of null, instants with six digits."""

from typing import Any

from drf_spectacular.utils import extend_schema_field, extend_schema_serializer
from rest_framework import serializers

from contests.models import Activity, Round, options_of
from contests.problems.time_factors import written
from contests.standings.compute import MINUTE
from judging.api.documents import Document
from judging.api.fields import Instant


class EnrolmentDocument(Document):
    """Somebody's place in an activity."""

    id = serializers.UUIDField()
    activity = serializers.CharField(source="activity.slug")
    name = serializers.CharField()
    joinedAt = Instant(source="joined_at")


class ProblemDocument(Document):
    """A problem as it is used in a round."""

    slug = serializers.CharField()
    title = serializers.CharField(source="problem.title")
    problemType = serializers.CharField(source="problem.problem_type")
    submissionLimit = serializers.IntegerField(source="submission_limit", allow_null=True)


class WindowDocument(Document):
    """The reader's own time in a round. Until the window is started, `endsAt` is its latest end."""

    minutes = serializers.IntegerField(allow_null=True)
    extraMinutes = serializers.IntegerField()
    startedAt = Instant(allow_null=True)
    endsAt = Instant(allow_null=True)


class LateWorkDocument(Document):
    """The terms on which work counts after a round's deadline. `until` is the reader's own end of that time."""

    percentPerDay = serializers.IntegerField()
    days = serializers.IntegerField()
    until = Instant()


class RoundDocument(Document):
    """A round; its problems only where the reader may see them (`shown`, a set of their ids)."""

    title = serializers.CharField()
    position = serializers.IntegerField()
    opensAt = Instant(source="opens_at", allow_null=True)
    closesAt = Instant(source="closes_at", allow_null=True)
    window = serializers.SerializerMethodField()
    lateWork = serializers.SerializerMethodField()
    problems = serializers.SerializerMethodField()

    @extend_schema_field(WindowDocument)
    def get_window(self, round_: Round) -> dict[str, Any] | None:
        """Present where each participant starts a window, and for one with extra time."""
        times, team = self.context["timetable"], str(self.context["team"])
        part = times.part(round_.id)
        own = {"minutes": part.length and part.length // MINUTE, "extraMinutes": times.extra(part, team) // MINUTE}
        moments = {"startedAt": times.started_at(part, team), "endsAt": times.window(part, team).end}
        return dict(WindowDocument(own | moments).data) if any(own.values()) else None

    @extend_schema_field(LateWorkDocument)
    def get_lateWork(self, round_: Round) -> dict[str, Any] | None:
        """Present where work counts after the deadline."""
        times, team = self.context["timetable"], str(self.context["team"])
        part = times.part(round_.id)
        if part.late is None:
            return None
        terms = {"percentPerDay": part.late.percent_per_day, "days": part.late.days, "until": times.counting_window(part, team).end}
        return dict(LateWorkDocument(terms).data)

    def get_problems(self, round_: Round) -> list[dict[str, Any]]:
        """In their order."""
        assignments = [problem for problem in round_.assignments.all() if problem.id in self.context["shown"]]
        return [dict(row) for row in ProblemDocument(assignments, many=True).data]


class ActivityDocument(Document):
    """An activity from outside."""

    slug = serializers.CharField()
    title = serializers.CharField()
    opensAt = Instant(source="opens_at", allow_null=True)
    closesAt = Instant(source="closes_at", allow_null=True)
    enrolmentOpen = serializers.BooleanField(source="enrolment_open")
    enrolled = serializers.SerializerMethodField()
    submissionsPerMinute = serializers.IntegerField(source="submissions_per_minute", allow_null=True)
    demo = serializers.BooleanField()

    def get_enrolled(self, activity: Activity) -> bool:
        """Return whether the reader takes part."""
        return activity.id in self.context["enrolled"]


class ActivityWithRounds(ActivityDocument):
    """An activity from inside."""

    rounds = RoundDocument(many=True)
    timeFactors = serializers.SerializerMethodField()

    def get_timeFactors(self, activity: Activity) -> str | None:
        return written(options_of(activity).time_factors) or None


@extend_schema_serializer(many=False)
class ActivityList(Document):
    """The contests that an account may see."""

    activities = ActivityDocument(many=True)


class ForecastDocument(Document):
    """A worker judges one job at a time."""

    workersNeeded = serializers.IntegerField(
        source="workers_needed",
        required=False,
        help_text="Absent where the forecast has no basis.",
    )
    workers = serializers.IntegerField(help_text="Those that answer, for the problem with the fewest.")
    jobSeconds = serializers.FloatField(
        source="job_seconds",
        required=False,
        help_text="The mean job of an accepted solution. Absent until one was judged.",
    )

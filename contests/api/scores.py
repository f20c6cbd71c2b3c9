"""A team's points for each problem, as in the gradebook. Webhooks send the same document."""

from uuid import UUID

from drf_spectacular.utils import extend_schema, extend_schema_serializer
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.database import database_now
from contests.api.base import ContestViewSet, is_operator
from contests.situations.scores import Record, records_of
from contests.situations.settled import settlement_of
from contests.standings.points import DIGITS
from contests.visibility.lookups import JURY
from judging.api.documents import Document
from judging.errors import NotAllowed, NotFound


class ScoreDocument(Document):
    """A team's result at one problem, and whether it may go into a gradebook."""

    teamId = serializers.CharField(source="team")
    problemId = serializers.CharField(source="lane", help_text="It stays if the letter changes.")
    problem = serializers.CharField(source="letter")
    points = serializers.SerializerMethodField()
    maxPoints = serializers.FloatField(source="score.possible")
    minutes = serializers.IntegerField(source="score.minutes", help_text="With the penalty.")
    graded = serializers.BooleanField(source="is_graded", help_text="It has a grade by hand.")
    excused = serializers.BooleanField(source="score.is_excused")
    disqualified = serializers.BooleanField(source="is_disqualified")
    settled = serializers.SerializerMethodField()

    def get_points(self, record: Record) -> float:
        """After any deduction. By ICPC rules, a solved problem is one point."""
        return round(record.score.points, DIGITS)

    def get_settled(self, record: Record) -> bool:
        """False while a verdict that could change the points is missing, outdated or doubtful, or if the problem was hidden."""
        return record.lane not in self.context["unsettled"]


@extend_schema_serializer(many=False)
class ScoreList(Document):
    """One score for each problem, in the problems' order."""

    scores = ScoreDocument(many=True)


class ScoreViewSet(ContestViewSet):
    required_permission = "contests.view_participant"

    @extend_schema(operation_id="activities_teams_scores_list", responses=ScoreList)
    def list(self, request: Request, slug: str, team: UUID) -> Response:
        """Read what counts for a team, also during a freeze or an exam."""
        if not is_operator(request, JURY):
            raise NotAllowed
        if not self.contest.participants.filter(id=team).exists():
            raise NotFound
        settlement = settlement_of(self.contest, now=database_now(), team=team)
        scores = {"scores": records_of(settlement.board, team).values()}
        return Response(ScoreList(scores, context={"unsettled": settlement.of(team)}).data)

"""Read the present ranking, as the jury's scoreboard has it."""

from typing import Any

from drf_spectacular.utils import extend_schema, extend_schema_serializer
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response

from contests.admin.results.scoreboard import board_for, is_public
from contests.admin.results.tables import as_number
from contests.api.base import ContestViewSet
from contests.scoreboard.board import Board
from contests.site.board_pages import group_of
from contests.site.viewer import viewer_of
from contests.standings.compute import Row, Scoring
from contests.visibility.lookups import JURY
from judging.api.documents import Document
from judging.api.strict import StrictSerializer


class RankingQuery(StrictSerializer):
    board = serializers.ChoiceField(
        ["jury", "public"],
        required=False,
        help_text="`public`: as teams see it.",
    )
    group = serializers.CharField(required=False, help_text="Rank only the teams of this group.")


class RankingCell(Document):
    """A team's result at one problem."""

    problem = serializers.CharField()
    solved = serializers.BooleanField()
    points = serializers.FloatField()
    tries = serializers.IntegerField(help_text="Up to the accepted one.")
    pending = serializers.IntegerField(help_text="Tries whose result is unknown or hidden.")


class RankingRow(Document):
    """A team. `points` and `timeSeconds` are present where they decide places."""

    rank = serializers.IntegerField(help_text="A guest has none.")
    teamId = serializers.UUIDField()
    name = serializers.CharField()
    solved = serializers.IntegerField()
    points = serializers.FloatField()
    timeSeconds = serializers.IntegerField(help_text="With penalties.")
    problems = RankingCell(many=True)


@extend_schema_serializer(many=False)
class Ranking(Document):
    """All teams that are not disqualified, the best first."""

    scoring = serializers.CharField()
    rows = RankingRow(many=True)


class RankingViewSet(ContestViewSet):
    required_permission = JURY

    @extend_schema(
        operation_id="activities_ranking_retrieve",
        parameters=[RankingQuery],
        responses=Ranking,
    )
    def list(self, request: Request, slug: str) -> Response:
        """The ranking now, with the results of the freeze."""
        contest = self.contest
        self.validated(request.query_params, RankingQuery)
        viewer = viewer_of(request._request, slug)
        board = board_for(viewer, public=is_public(request), group=group_of(request, contest))
        rows = [_members_of(row, board) for row in board.table.rows]
        return Response(Ranking({"scoring": board.scoring.value, "rows": rows}).data)


def _members_of(row: Row, board: Board) -> dict[str, Any]:
    def points(score: float) -> float | None:
        return None if board.scoring is Scoring.ICPC else as_number(score)

    cells = [(problem.letter, row.cells[problem.id]) for problem in board.balloons]
    return {
        "rank": row.rank,
        "teamId": row.team.id,
        "name": row.team.name,
        # The row's own count is 0 where points decide.
        "solved": sum(cell.solved for cell in row.cells.values()),
        "points": points(row.score),
        "timeSeconds": None if board.has_points else row.time.total_seconds(),
        "problems": [
            {
                "problem": letter,
                "solved": cell.solved,
                "points": points(cell.score),
                "tries": cell.judged,
                "pending": cell.pending,
            }
            for letter, cell in cells
        ],
    }

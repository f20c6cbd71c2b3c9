"""Ask the jury about results at a problem that was hidden while the teams' work counted."""

from collections import Counter
from collections.abc import Iterable, Iterator
from datetime import datetime
from functools import cached_property
from uuid import UUID

from django.urls import reverse

from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.admin.forms import NoteForm
from config.shared.confirmation import digest_of
from config.shared.database import database_now
from contests.changes.sentences import names_of
from contests.models import Activity, Assignment
from contests.notices import WARNING, Button, Notice
from contests.problems.hold_alerts import PERMISSION
from contests.site.wording import worded
from contests.situations.missed import let_points_stand, missed_cells
from contests.visibility.hidden_twins import secret_twins
from judging.text import listed, many

LET_STAND = "Let the points stand"


def missed_notices(contest: Activity, now: datetime) -> Iterator[Notice]:
    """Yield a line for each such problem. While a team that is working still lacks it, the jury must first see to that."""
    counts = Counter(UUID(lane) for _, lane in missed_cells(contest, now=now))
    if not counts:
        return
    still_hidden = {twin.problem.lane_id for twin in secret_twins(contest, at=now) if twin.stops_at(now)}
    for problem in Assignment.objects.filter(lane__in=counts.keys() - still_hidden).order_by("slug"):
        teams = many(counts[problem.lane_id], worded("$team", contest))
        address = reverse("admin:contests_assignment_let_points_stand", args=[problem.id])
        yield Notice(
            WARNING,
            f"Problem {problem.slug} was hidden from {teams} while their work counted.",
            "Their results are not settled. Give them more time, excuse them, or let the points stand.",
            Button.dialog(LET_STAND, address, PERMISSION),
            key=f"missed {problem.id}",
            icon="visibility_off",
        )


class MissedForm(ConfirmSummaryMixin, NoteForm):
    """Names the teams whose results are not settled. It answers only for those that it showed."""

    @cached_property
    def names(self) -> dict[str, str]:
        contest = self.obj.round.activity
        cells = missed_cells(contest, now=database_now())
        return names_of(contest, [team for team, lane in cells if lane == str(self.obj.lane_id)])

    def get_digest(self) -> str:
        return digest_of(list(self.names))

    def get_refusal(self) -> str:
        return "" if self.names else f"No result at problem {self.obj.slug} waits for this answer."

    def get_summary(self) -> Iterable[object]:
        return [f"Problem {self.obj.slug} was hidden from {listed(list(self.names.values()))}."]

    def save(self) -> str:
        let_points_stand(self.obj, self.names)
        return f"The points at problem {self.obj.slug} stand."

"""Write a message for each score that differs from what its webhook was last told."""

from collections.abc import Iterator
from typing import Any
from uuid import UUID

from django.db import connection

from config.shared.database import database_now
from contests.access import EVERYTHING
from contests.api.scores import ScoreDocument
from contests.models import Activity, Webhook, WebhookMessage
from contests.scoreboard.board import Board, assignments_of, board_of
from contests.scoreboard.changes import Changes
from contests.scoreboard.facts import present_points
from contests.situations.scores import records_of
from contests.standings.compute import POINTS
from judging.transactions import one_read, one_transaction

SET = "score.set"
REMOVED = "score.removed"
TEAMS_AT_ONCE = 100
_IDS = ("activity", "teamId", "problemId", "problem")


def note_scores(webhook: Webhook, contest: Activity, changes: Changes) -> None:
    """Compare the scores that these changes can have touched."""
    if changes == Changes():
        return
    with one_read():
        touched = contest.participants.all()
        if not (changes.everything or changes.setup or _lacks_facts(contest)):
            touched = touched.filter(id__in=changes.teams)
        teams = list(touched.values_list("id", flat=True))
    for first in range(0, len(teams), TEAMS_AT_ONCE):
        _write_messages(webhook, contest, teams[first : first + TEAMS_AT_ONCE])


def _lacks_facts(contest: Activity) -> bool:
    """Return True if one team's report can change the maximum that all teams' scores name."""
    if contest.scoring not in POINTS:
        return False
    versions = present_points(assignments_of(contest))
    return any(version.facts is None for version in versions.values())


def _write_messages(webhook: Webhook, contest: Activity, teams: list[UUID]) -> None:
    with one_transaction():
        # Scores are read under this lock, so a later message never has an earlier score.
        # After locking a row, `board_of` would read the whole contest anew.
        with connection.cursor() as cursor:
            cursor.execute("SELECT pg_advisory_xact_lock(hashtext(%s))", [str(webhook.id)])
        now = database_now()
        board = board_of(contest, EVERYTHING, now=now)
        if not Webhook.objects.select_for_update(no_key=True).filter(id=webhook.id):
            return

        # A team that was erased meanwhile has no row on the board, but is not disqualified.
        present = list(contest.participants.filter(id__in=teams).values_list("id", flat=True))
        latest = webhook.messages.filter(is_latest=True, lane__isnull=False, team__in=present)
        told: dict[UUID, dict[str, WebhookMessage]] = {team: {} for team in present}
        for message in latest.defer("attempts"):
            told[message.team_id][str(message.lane)] = message

        messages = []
        outdated = []
        for team in present:
            for lane, type_, data in _news(contest, board, team, told[team]):
                message = WebhookMessage(webhook=webhook, team_id=team, lane=lane, type=type_)
                message.data = data
                message.created_at = message.due_at = now
                messages.append(message)
                if lane in told[team]:
                    outdated.append(told[team][lane].id)
        latest.filter(id__in=outdated).update(is_latest=False)
        WebhookMessage.objects.bulk_create(messages)


def _news(
    contest: Activity,
    board: Board,
    team: UUID,
    told: dict[str, WebhookMessage],
) -> Iterator[tuple[str, str, dict[str, Any]]]:
    """Yield the lane, type and data of each message that is due about one team."""
    records = records_of(board, team)
    for lane, record in records.items():
        if record.is_blank and lane not in told:
            continue
        data = {"activity": contest.slug, **ScoreDocument(record).data}
        if lane not in told or told[lane].data != data:
            yield lane, SET, data
    for lane, last in told.items():
        if lane not in records and last.type == SET:
            yield lane, REMOVED, {name: last.data[name] for name in _IDS}

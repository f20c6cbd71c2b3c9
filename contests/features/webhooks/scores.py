"""Write a message for each score that differs from what its webhook was last told."""

from collections.abc import Iterator, Sequence
from itertools import batched
from typing import Any
from uuid import UUID

from django.db import connection
from django.db.models import Q, QuerySet

from config.shared.database import database_now
from contests.api.scores import ScoreDocument
from contests.features.webhooks.following import contests_of
from contests.models import Activity, Assignment, ChangedLane, Webhook, WebhookMessage
from contests.scoreboard.board import assignments_of
from contests.scoreboard.changes import Changes
from contests.scoreboard.facts import present_points
from contests.situations.scores import records_of
from contests.situations.settled import Settlement, settlement_of
from contests.standings.compute import POINTS
from contests.visibility.access import ended_now
from judging.transactions import one_read, one_transaction

SET = "score.set"
REMOVED = "score.removed"
TEAMS_AT_ONCE = 100
QUIET_AT_ONCE = 3
"""So many contests that have ended are rechecked in each round."""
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
    for some in batched(teams, TEAMS_AT_ONCE, strict=False):
        _write_messages(webhook, contest, some)


def contests_to_recheck(webhook: Webhook) -> list[UUID]:
    """Return those in which results are likely to become settled or unsettled, and a random few of the others."""
    if not webhook.tells_scores:
        return []
    is_changing = Q(lane__in=_told_unsettled(webhook).values("lane")) | Q(lane__in=ChangedLane.objects.values("lane"))
    is_lively = ~ended_now() | Q(id__in=Assignment.objects.filter(is_changing).values("round__activity"))
    contests = contests_of(webhook).values_list("id", flat=True)
    with one_read():
        return [*contests.filter(is_lively), *contests.exclude(is_lively).order_by("?")[:QUIET_AT_ONCE]]


def recheck(webhook: Webhook, contest_id: UUID) -> None:
    """Tell of results that have become settled or unsettled. The ledger has no record of a doubt, or of a judge's code."""
    with one_read():
        contest = Activity.objects.filter(id=contest_id).first()
        if contest is None:
            return
        unsettled = settlement_of(contest, now=database_now()).unsettled
        told = _told_unsettled(webhook).filter(team__activity=contest).values_list("team", "lane")
        were = {(str(team), str(lane)) for team, lane in told}
    are = {(team, lane) for team, lanes in unsettled.items() for lane in lanes}
    note_scores(webhook, contest, Changes(teams={team for team, _ in were ^ are}))


def _told_unsettled(webhook: Webhook) -> QuerySet[WebhookMessage]:
    return webhook.messages.filter(is_latest=True, lane__isnull=False, data__settled=False)


def _lacks_facts(contest: Activity) -> bool:
    """Return True if one team's report can change the maximum that all teams' scores name."""
    if contest.scoring not in POINTS:
        return False
    versions = present_points(assignments_of(contest))
    return any(version.facts is None for version in versions.values())


def _write_messages(webhook: Webhook, contest: Activity, teams: Sequence[UUID]) -> None:
    with one_transaction():
        # Scores are read under this lock, so a later message never has an earlier score.
        # After locking a row, `settlement_of` would read the whole contest anew.
        with connection.cursor() as cursor:
            cursor.execute("SELECT pg_advisory_xact_lock(hashtext(%s))", [str(webhook.id)])
        now = database_now()
        settlement = settlement_of(contest, now=now)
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
            for lane, type_, data in _news(contest, settlement, team, told[team]):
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
    settlement: Settlement,
    team: UUID,
    told: dict[str, WebhookMessage],
) -> Iterator[tuple[str, str, dict[str, Any]]]:
    """Yield the lane, type and data of each message that is due about one team."""
    records = records_of(settlement.board, team)
    unsettled = settlement.of(team)
    for lane, record in records.items():
        if record.is_blank and lane not in told and lane not in unsettled:
            continue
        data = {"activity": contest.slug, **ScoreDocument(record, context={"unsettled": unsettled}).data}
        # A message of a release up to 0.11.0 has no `settled`. It is no news that its points are.
        if lane not in told or {"settled": True} | told[lane].data != data:
            yield lane, SET, data
    for lane, last in told.items():
        if lane not in records and last.type == SET:
            yield lane, REMOVED, {name: last.data[name] for name in _IDS}

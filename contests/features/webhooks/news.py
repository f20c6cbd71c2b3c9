"""Write a message for each submission whose verdict differs from what its webhook was last told.

The ledger only says where to look, and `ContestSubmission` says what counts. So looking twice sends nothing twice.
"""

from collections.abc import Mapping
from enum import StrEnum
from itertools import batched
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet

from config.shared.database import database_now
from contests.features.webhooks import following
from contests.features.webhooks.scores import note_scores
from contests.models import (
    Activity,
    ContestSubmission,
    Participant,
    PracticeCopy,
    SubmissionKind,
    Webhook,
    WebhookMessage,
)
from contests.scoreboard.changes import Changes
from contests.scoreboard.outside_time import ids_outside_time
from judging.rules.states import JobState
from judging.transactions import one_read, one_transaction

AT_ONCE = 500
_TIME_COLUMNS = ("id", "created_at", "late", "team_id", "lane_id", "contest_id")
_COLUMNS = (
    *(*_TIME_COLUMNS, "contest__slug", "assignment__slug"),
    *("kind", "job_id", "state", "by_hand", "verdict", "score", "max_score"),
)


class NewsType(StrEnum):
    """A payload's `type`."""

    VERDICT = "verdict.set"
    REMOVED = "verdict.removed"
    GIVEN_UP = "submission.given_up"


class News(NamedTuple):
    """What there is to say about a submission."""

    type: str
    facts: dict[str, Any]

    def was_told_by(self, message: WebhookMessage) -> bool:
        return message.type == self.type and self.facts.items() <= message.data.items()


def note_news(webhook: Webhook) -> None:
    """Turn the ledger's new records into messages. Raises StorageBusy, StorageUnavailable."""
    if webhook.owes_scores:
        _note_the_past(webhook)
    was = following.Position(*webhook.position)
    with one_read():
        now = following.position_after(was)
        if now == was:
            return
        touched = following.touched_between(was, now, not_before=webhook.created_at)
        changed = following.changes_between(was, now, webhook)
        for contest, changes in changed.items():
            for submission in _moved_by_times(webhook, contest, changes):
                touched.setdefault(submission, set()).add(None)
    _write_in_batches(webhook, touched)
    if webhook.tells_scores:
        for contest, changes in changed.items():
            note_scores(webhook, contest, changes)
    # This write changes the snapshot too, so an idle site would otherwise write for ever.
    if touched or changed or (now.last_id, now.server) != (was.last_id, was.server):
        # Last, so that a killed process looks at the same records again.
        with one_transaction():
            Webhook.objects.filter(id=webhook.id).update(position=list(now))
        webhook.position = list(now)


def _note_the_past(webhook: Webhook) -> None:
    """Tell a new webhook the scores so far, and the verdicts that lie outside their times.

    From then on, a score without a message is blank and settled, and a verdict without one counts.
    """
    with one_read():
        contests = list(following.contests_of(webhook))
    for contest in contests:
        with one_read():
            outside = _judged_outside(contest, ContestSubmission.objects.filter(contest=contest).counting())
        _write_in_batches(webhook, {submission: {None} for submission in outside})
        if webhook.tells_scores:
            note_scores(webhook, contest, Changes(everything=True))
    with one_transaction():
        Webhook.objects.filter(id=webhook.id).update(owes_scores=False)
    webhook.owes_scores = False


def _moved_by_times(webhook: Webhook, contest: Activity, changes: Changes) -> set[UUID]:
    """Return the submissions that a change of times can have left out, or brought back."""
    teams = contest.participants.all()
    if not (changes.everything or changes.setup):
        if not changes.clocks:
            return set()
        teams = teams.filter(id__in=changes.clocks)
    counting = ContestSubmission.objects.filter(contest=contest, team__in=teams).counting()
    latest = webhook.messages.filter(is_latest=True, submission=OuterRef("id"))
    # A submission outside the times causes no message.
    is_new = Q(created_at__gte=webhook.created_at) | Q(result__created_at__gte=webhook.created_at)
    is_told = Exists(latest.filter(type=NewsType.VERDICT))
    untold = counting.filter(~is_told, is_new | Exists(latest)).values_list("id", flat=True)
    return _judged_outside(contest, counting) | set(untold)


def _judged_outside(contest: Activity, counting: QuerySet[ContestSubmission]) -> set[UUID]:
    judged = counting.exclude(verdict=None).values_list(*_TIME_COLUMNS, named=True)
    return ids_outside_time(contest, list(judged))


def _outside_time(submissions: list[Any]) -> set[UUID]:
    """Return the ids of those that would count, but lie outside their teams' times."""
    counting = [sent for sent in submissions if sent.kind == SubmissionKind.COUNTING]
    outside: set[UUID] = set()
    for contest in Activity.objects.filter(id__in={sent.contest_id for sent in counting}):
        own = [sent for sent in counting if sent.contest_id == contest.id]
        outside |= ids_outside_time(contest, own)
    return outside


def _write_in_batches(webhook: Webhook, touched: Mapping[UUID, set[UUID | None]]) -> None:
    for submissions in batched(sorted(touched), AT_ONCE, strict=False):
        _write_messages(webhook.id, {id_: touched[id_] for id_ in submissions})


def _write_messages(webhook_id: UUID, touched: Mapping[UUID, set[UUID | None]]) -> None:
    with one_transaction():
        # Verdicts are read under this lock, so a later message never has an earlier verdict.
        webhook = Webhook.objects.select_for_update(no_key=True).filter(id=webhook_id).first()
        if webhook is None:
            return
        latest = webhook.messages.filter(is_latest=True)
        told = {message.submission: message for message in latest.filter(submission__in=touched).defer("attempts")}
        now = database_now()
        messages = []
        submissions = _submissions(webhook, list(touched))
        outside = _outside_time(submissions)
        for sent in submissions:
            news = News(NewsType.REMOVED, {}) if sent.id in outside else _news_of(sent)
            last = told.get(sent.id)
            is_news = _is_change(news, last) if last else _is_first(news, sent, webhook, touched[sent.id])
            if is_news:
                about = {"submission": sent.id, "team_id": sent.team_id, "data": _ids_of(sent) | news.facts}
                messages.append(WebhookMessage(webhook=webhook, type=news.type, created_at=now, due_at=now, **about))
        outdated = [message.submission for message in messages if message.submission in told]
        latest.filter(submission__in=outdated).update(is_latest=False)
        WebhookMessage.objects.bulk_create(messages)


def _submissions(webhook: Webhook, ids: list[UUID]) -> list[Any]:
    """Return those that teams sent. Runs and the jury's programs have no team, and an erased team is gone."""
    has_team = Exists(Participant.objects.filter(id=OuterRef("team_id")))
    found = ContestSubmission.objects.filter(has_team, id__in=ids)
    if webhook.activity_id:
        # Newcomers practise in a copy of the contest.
        copies = PracticeCopy.objects.filter(original=webhook.activity_id).values_list("copy")
        found = found.filter(contest__in=[webhook.activity_id, *(copy for (copy,) in copies)])
    return list(found.order_by("number").values_list(*_COLUMNS, named=True))


def _news_of(sent: Any) -> News:
    is_practice = sent.kind == SubmissionKind.PRACTICE
    if sent.kind != SubmissionKind.COUNTING and not is_practice:
        return News(NewsType.REMOVED, {})
    if sent.verdict is not None:
        result = {"verdict": sent.verdict, "score": sent.score, "maxScore": sent.max_score}
        return News(NewsType.VERDICT, result | {"byHand": sent.by_hand, "practice": is_practice})
    if sent.state in {JobState.FAILED, JobState.CANCELLED}:
        # With the job, so that it is news if the next attempt is given up too.
        return News(NewsType.GIVEN_UP, {"jobId": str(sent.job_id), "state": sent.state})
    return News(NewsType.REMOVED, {})


def _is_change(news: News, last: WebhookMessage) -> bool:
    if news.type == NewsType.REMOVED:
        return last.type == NewsType.VERDICT
    return not news.was_told_by(last)


def _is_first(news: News, sent: Any, webhook: Webhook, jobs: set[UUID | None]) -> bool:
    """Return True if this is news about a submission of which the webhook was never told."""
    if sent.created_at >= webhook.created_at:
        return news.type != NewsType.REMOVED
    # It may have had this verdict before the webhook was added. A result on hold, for example, changes nothing.
    if None in jobs:
        return True
    return sent.job_id in jobs and not sent.by_hand and news.type != NewsType.REMOVED


def _ids_of(sent: Any) -> dict[str, str]:
    return {
        "submissionId": str(sent.id),
        "activity": sent.contest__slug,
        "problem": sent.assignment__slug,
        "teamId": str(sent.team_id),
    }

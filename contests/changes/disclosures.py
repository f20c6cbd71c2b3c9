"""Find which of the secrets that a change opens show anything: a result is a secret only if there is one."""

from collections.abc import Collection, Iterator, Sequence
from datetime import datetime
from functools import cache
from typing import NamedTuple
from uuid import UUID

from contests.changes.effects import Topic
from contests.models import ManualGrade
from contests.situations.secrets import ALL, NOTHING, PUBLIC, TEAMS, Reader, Secret
from contests.situations.setup import Setup
from contests.situations.situation import Difference
from contests.standings.compute import POINTS
from judging.models import Submission

TOPICS = {
    Secret.STATEMENT: Topic.OPENED_PROBLEMS,
    Secret.OUTPUT: Topic.OPENED_PROBLEMS,
    Secret.MODEL_SOLUTION: None,
    Secret.PRACTICE_RESULTS: None,
}
"""Any other secret is among the results that a dialog reveals."""
IMPLIED_BY = {
    Secret.FIRST_FAILED_TEST: (Secret.TESTS,),
    Secret.SUBTASKS: (Secret.TESTS,),
    Secret.EXACT_VERDICTS: (Secret.OWN_RESULTS,),
    Secret.PRACTICE_RESULTS: (Secret.OWN_RESULTS,),
    Secret.BALLOONS: (Secret.OWN_RESULTS, Secret.SCOREBOARD),
    Secret.OUTPUT: (Secret.STATEMENT,),
}


class Sight(NamedTuple):
    reader: Reader
    secret: Secret
    lane: str


def without_topics(one: Difference, said: Collection[Topic]) -> Iterator[Difference]:
    """Yield a difference in what is readable with only its new secrets, unless the dialog has named them all."""
    new = {secret: until for secret, until in one.after.items() if until > one.before.get(secret, NOTHING)}
    unsaid = {secret: until for secret, until in new.items() if TOPICS.get(secret, Topic.REVEALED_RESULTS) not in said}
    if unsaid:
        yield one._replace(after=unsaid)


def disclosures(after: Setup, found: Sequence[Difference]) -> list[Sight]:
    """Return the new sights that show anything, without those that others include."""
    has_submission = cache(_has_submission)
    grades = ManualGrade.objects.filter(team__activity=after.contest.id)
    graded = set(grades.values_list("assignment__lane", "at")) if after.rules.scoring in POINTS else set()

    def shows_anything(secret: Secret, lane: UUID, since: datetime, until: datetime) -> bool:
        if secret in {Secret.STATEMENT, Secret.MODEL_SOLUTION}:
            return True
        if secret in {Secret.OWN_RESULTS, Secret.SCOREBOARD} and any(of == lane and since <= at < until for of, at in graded):
            return True
        return has_submission(lane, since, until, only_practice=secret is Secret.PRACTICE_RESULTS)

    shown = set()
    for one in found:
        for secret, until in one.after.items():
            if shows_anything(secret, UUID(one.lane), one.before.get(secret, NOTHING), until):
                shown.add(Sight(one.reader, secret, one.lane))
    said = [sight for sight in shown if not _goes_without_saying(sight, shown)]
    return sorted(said, key=lambda sight: (sight.secret.value, sight.reader.role, sight.reader.started_part))


def _has_submission(lane: UUID, since: datetime, until: datetime, *, only_practice: bool) -> bool:
    sent = Submission.objects.filter(lane=lane, author__isnull=False, deleted_at=None)
    if since != NOTHING:
        sent = sent.filter(created_at__gte=since)
    if until != ALL:
        sent = sent.filter(created_at__lt=until)
    if only_practice:
        sent = sent.filter(late=True, excluded_at__isnull=False)
    return sent.exists()


def _goes_without_saying(sight: Sight, shown: Collection[Sight]) -> bool:
    """Return True if another new sight includes this one: that of more readers, or of a greater secret."""
    wider = [] if sight.reader == PUBLIC else [PUBLIC]
    if sight.reader.started_part:
        wider.append(TEAMS)
    if any(sight._replace(reader=reader) in shown for reader in wider):
        return True
    return any(sight._replace(secret=greater) in shown for greater in IMPLIED_BY.get(sight.secret, ()))

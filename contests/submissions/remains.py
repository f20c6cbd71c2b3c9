"""Find what stays of a team after erasing: published results and the ledger never change."""

import json
from collections.abc import Collection
from dataclasses import dataclass
from uuid import UUID

from django.db.models import Q

from contests.models import Participant, Publication
from contests.registry import ERASING
from contests.standings.reports import needed_reports
from judging.models import LedgerReason, LedgerRecord, Result, Submission

UNSALTED = 1
"""The version of the records that releases up to 0.3.1 wrote."""


@dataclass(frozen=True, slots=True)
class Remains:
    """`publications` are the numbers of those that name the team. `reasons` counts the jury's and the runners' readable ones.

    The others come from releases up to 0.3.1: programs whose file names are on record, whole reports that prove
    published results, and whether a digest of the team's name has no salt.
    """

    publications: list[int]
    reasons: int
    old_submissions: int
    old_reports: int
    has_old_name: bool


def proving_jobs(contests: Collection[UUID]) -> set[str]:
    """Return the jobs without whose reports the published results of these contests could not be checked."""
    jobs = set()
    for text in Publication.objects.filter(activity__in=contests).values_list("document", flat=True).iterator():
        document = json.loads(text)
        if "subtasks" in document:
            jobs |= needed_reports(document)
    return jobs


def remains_of(teams: Collection[Participant]) -> Remains:
    ids, contests = [team.id for team in teams], [team.activity_id for team in teams]
    sent = Submission.objects.filter(author__in=ids)
    threads = set(sent.values_list("thread", flat=True))
    naming = Publication.objects.none()
    for team in teams:
        for feature in ERASING:
            threads.update(feature.threads(team.id))
        naming |= Publication.objects.filter(activity=team.activity_id, document__contains=str(team.id))
    records = LedgerRecord.objects.filter(thread__in=threads)
    unsalted = Result.objects.filter(submission__in=sent, salt="").values_list("job", flat=True)
    return Remains(
        publications=sorted(naming.values_list("number", flat=True)),
        reasons=_count_reasons(contests, threads, [str(key) for key in sent.values_list("id", flat=True)]),
        old_submissions=records.filter(v=UNSALTED, data__has_key="sent").count(),
        old_reports=len({str(job) for job in unsalted} & proving_jobs(contests)) if unsalted else 0,
        has_old_name=LedgerRecord.objects.filter(job__in=ids, v=UNSALTED).exists(),
    )


def _count_reasons(contests: list[UUID], threads: set[UUID], submissions: list[str]) -> int:
    by_hand = Q(v=UNSALTED, thread__in=contests, data__table="manual_verdict", data__now__submission_id__in=submissions)
    found = LedgerRecord.objects.filter(Q(thread__in=threads) | by_hand).exclude(actor__in=("system", "reaper"))
    reasons = {reason or ruling for reason, ruling in found.values_list("data__reason", "data__now__reason")}
    texts = dict(LedgerReason.objects.filter(digest__in=reasons - {None}).values_list("digest", "text"))
    reasons = {texts.get(reason, reason) for reason in reasons}
    return len(reasons - {None, ""})

"""A publication's anchor: where each thread that the results rest on ended when they were read."""

import io
import json
from collections.abc import Iterable
from datetime import datetime
from uuid import UUID

from django.db.models import Q, QuerySet

from contests.audited import ever_audited_of
from contests.models import ContestSubmission, Publication
from contests.standings.anchored import LONGEST_TRANSACTION
from judging.ledger.replay.export_file import UNSEEN, Anchor, Unreadable, read_anchors, write_anchors
from judging.models import LedgerRecord, Thread, ThreadTail


def threads_of_teams(lanes: list[UUID]) -> QuerySet[Thread]:
    """Return the threads of what teams sent to these lanes. No result rests on the jury's own submissions, so teams never get those."""
    sent = ContestSubmission.objects.filter(lane__in=lanes, team__isnull=False)
    return Thread.objects.filter(id__in=sent.values("submission__thread"), n__gt=0)


def write_anchor(audited: list[UUID], *, at: datetime) -> tuple[str, str]:
    """Return the anchor file of a contest as this transaction sees it, and the digest that seals it."""
    judged = threads_of_teams(audited).values_list("id", "n", "tail")
    around = ThreadTail.objects.filter(thread__in=audited).values_list("thread", "n", "tail")
    tails = sorted((thread, Anchor(n, bytes(tail))) for thread, n, tail in (*judged, *around))
    file = io.StringIO()
    seal = write_anchors(file, tails, at=at)
    return file.getvalue(), seal


def anchors_of(publication: Publication) -> dict[UUID, Anchor]:
    """Return the last record of each thread that a publication saw; none if its anchor is damaged, which an audit names."""
    try:
        return read_anchors(io.StringIO(publication.anchor))
    except Unreadable:
        return {}


def export_head(publications: Iterable[Publication]) -> dict[str, object]:
    """Return the members of an export's first line with which the checker finds these publications' anchors.

    It takes the records up to a publication's time. But a transaction that was under way then has an earlier time, and was not seen.
    """
    unseen = {}
    for publication in publications:
        if threads := _unseen_by(publication):
            seal = json.loads(publication.anchor.splitlines()[-1])["sha256"]
            unseen[seal] = threads
    return {UNSEEN: unseen} if unseen else {}


def _unseen_by(publication: Publication) -> dict[str, int]:
    """Return the anchored number of each thread that has a record before the publication's time and after its anchor."""
    audited = ever_audited_of(publication.activity_id)
    of_contest = Q(thread__in=audited) | Q(thread__in=threads_of_teams(audited).values("id"))
    recent = LedgerRecord.objects.filter(of_contest, at__range=(publication.at - LONGEST_TRANSACTION, publication.at))
    numbers = list(recent.values_list("thread", "n"))
    anchored = {thread: anchor.n for thread, anchor in anchors_of(publication).items()} if numbers else {}
    if not anchored:
        return {}
    return {str(thread): anchored.get(thread, 0) for thread, n in numbers if n > anchored.get(thread, 0)}

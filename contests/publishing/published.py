"""Published results: find those that a user may read, tell whether they still count, and withdraw them."""

import json
from dataclasses import dataclass, field
from functools import lru_cache
from threading import Lock
from typing import Any
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import Q, QuerySet

from config.shared.database import Clock, database_now
from config.shared.limit import Limit, reaches
from config.shared.signing import signed
from contests.errors import PublicationWithdrawn
from contests.models import Activity, Participant, Publication, PublicationWithdrawal
from contests.publishing.corrections import has_same_points
from contests.publishing.ranking import medals_of, ranking_of
from contests.publishing.results import results
from contests.publishing.standings import as_version_1, as_version_2, as_version_9, basis_of, digest
from contests.standings.published import WITH_POINTS_FOR_ACCEPTED, Document, table_of
from contests.visibility.access import Role, access_to
from judging.errors import NotFound
from judging.text import storable
from judging.transactions import one_transaction


@dataclass(slots=True)
class Comparison:
    """Remembers whether the results were still those of a publication, by the `facts` of that moment."""

    answers: dict[str, bool] = field(default_factory=dict)
    lock: Lock = field(default_factory=Lock)


def published_in(user: User, slug: str, *, everything: bool, only: Limit | None) -> QuerySet[Publication]:
    """Return an activity's publications, newest first, for who takes part; `everything` as in contests.visibility.lookups.

    Operators see those that were withdrawn, too. Everybody else sees none while any result or problem is hidden from the teams.
    Raises NotFound for an activity that is not theirs to read, as for an unknown one, and after as much work.
    """
    found = Activity.objects.filter(slug=slug)
    if not everything or only is not None:
        takes_part = Q(id__in=Participant.objects.filter(user=user).values("activity"))
        found = found.filter(takes_part | only.on_contest() if everything and only else takes_part)
    activity = found.first()
    if activity is None:
        raise NotFound
    found_in = Publication.objects.filter(activity=activity).select_related("withdrawal")
    if everything and reaches(only, activity):
        return found_in
    now = database_now()
    access = access_to(activity, Role.TEAM, at=now)
    is_shown = access.ranking and all(access.shows(part, at=now) for part in activity.rounds.exclude(assignments=None))
    return found_in.filter(withdrawal=None) if is_shown else found_in.none()


def newest(activity: Activity) -> Publication | None:
    """Return the publication that counts for an activity, None when there is none or all were withdrawn."""
    return Publication.objects.filter(activity=activity, withdrawal=None).defer("document", "anchor").first()


def withdraw(publication: UUID, *, by: str, reason: str) -> None:
    """Take a publication back: it stays on record as it was, and participants no longer see it.

    Raises NotFound, PublicationWithdrawn.
    """
    with signed(by), one_transaction():
        if not Publication.objects.filter(id=publication).exists():
            raise NotFound
        said = {"at": Clock(), "by": by, "reason": storable(reason)}
        if not PublicationWithdrawal.objects.get_or_create(publication_id=publication, defaults=said)[1]:
            raise PublicationWithdrawn


def superseded(publication: Publication) -> str:
    """Return in words why a publication no longer counts; empty while it counts.

    Asked of the results themselves and of what their standings follow from: a rejudging that was applied, an exclusion, another
    penalty or a corrected name all change them.
    """
    withdrawal = PublicationWithdrawal.objects.filter(publication=publication).first()
    if withdrawal is not None:
        return str(withdrawal)
    last = newest(publication.activity)
    if last is not None and last.number != publication.number:
        return f"superseded by number {last.number}"
    return "" if _is_unchanged(publication) else "superseded by changes since"


def _without_later_members(row: dict[str, Any]) -> dict[str, Any]:
    """Return a result as a document without a ranking has it."""
    later = {"late", "version", "measure"}
    return {name: value for name, value in row.items() if name not in later}


def _is_unchanged(publication: Publication) -> bool:
    rows, ranking = results(publication.activity), ranking_of(publication.id)
    if not ranking.is_published:
        verdicts = [_without_later_members(row) for row in rows]
        return digest({"results": verdicts}) == publication.results_sha256
    basis = basis_of(publication.activity, rows)
    # Versions 3 and later have the same basis but for their number, unless a newer rule applies.
    if digest(basis | {"version": publication.document_version}) == publication.results_sha256:
        return _has_same_totals(publication, basis)
    if digest(as_version_9(basis) | {"version": publication.document_version}) == publication.results_sha256:
        return _has_same_totals(publication, basis)
    version_2 = as_version_2(basis)
    if ranking.medals is None:
        # Version 2 scores pass-fail problems and late submissions differently. That matters only if it moves a team.
        if digest(as_version_1(basis)) != publication.results_sha256:
            return False
        return [(row["place"], row["team"]) for row in table_of(version_2)] == [(line.place, line.team) for line in ranking.lines]
    document = json.loads(Publication.objects.values_list("document", flat=True).get(id=publication.id))
    published = as_version_2({name: document[name] for name in basis})
    # A problem may have another version by now. That matters only if it changes points.
    return digest(published) == digest(version_2) and has_same_points(publication, document, basis)


def _has_same_totals(publication: Publication, basis: Document) -> bool:
    """Return False if an older document has other totals than today's rule gives, or than an exact sum."""
    if (publication.document_version or 0) >= WITH_POINTS_FOR_ACCEPTED:
        return True
    table = table_of(basis)
    document = Publication.objects.values_list("document", flat=True).get(id=publication.id)
    published = {row["team"]: row["score"] for row in json.loads(document)["standings"]}
    return published == {row["team"]: row["score"] for row in table}


@lru_cache(maxsize=200)
def _comparison_with(publication: UUID) -> Comparison:
    """Return this process's memory of a publication."""
    return Comparison()


def published_medals(activity: Activity) -> dict[str, str]:
    """Return the medals by team, while the results are still as they were published."""
    found = newest(activity)
    return medals_of(found) if found and not superseded(found) else {}


def confirmed(activity: Activity, *, facts: str) -> Publication | None:
    """Return the publication that counts if the results are still as it says.

    Every reader of the scoreboard asks, and ten thousand submissions take seconds to compare. So one reader compares them when the
    `facts` that the scoreboard was computed from have changed. Meanwhile the others are told that no publication counts.
    """
    found = newest(activity)
    if found is None or not ranking_of(found.id).is_published:
        return None
    known = _comparison_with(found.id)
    if facts not in known.answers and known.lock.acquire(blocking=not known.answers):
        try:
            if facts not in known.answers:
                known.answers = {facts: _is_unchanged(found)}
        finally:
            known.lock.release()
    return found if known.answers.get(facts) else None

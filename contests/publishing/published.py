"""Published results: find those that a user may read, tell whether they still count, and withdraw them."""

import json
from dataclasses import dataclass, field
from functools import lru_cache
from threading import Lock
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import Q, QuerySet
from django.utils.dateparse import parse_duration

from contests.access import Role, access_to
from contests.errors import PublicationWithdrawn
from contests.models import Activity, Participant, Publication, PublicationWithdrawal
from contests.publishing.results import results
from contests.publishing.standings import basis_of, digest
from contests.scoreboard.board import POINTS
from contests.standings.compute import MINUTE, NO_TIME
from judging.errors import NotFound
from judging.text import storable
from judging.transactions import one_transaction, signed
from runners.database import Clock, database_now


@dataclass(slots=True)
class Comparison:
    """Remembers whether the results were still those of a publication, by the `facts` of that moment."""

    answers: dict[str, bool] = field(default_factory=dict)
    lock: Lock = field(default_factory=Lock)


def published_in(user: User, slug: str, *, everything: bool, only: UUID | None) -> QuerySet[Publication]:
    """Return an activity's publications, newest first, for who takes part; `everything` as in contests.visibility.

    Operators see those that were withdrawn, too. Everybody else sees none while any result is hidden from the teams.
    Raises NotFound for an activity that is not theirs to read, as for an unknown one, and after as much work.
    """
    found = Activity.objects.filter(slug=slug)
    if not everything or only is not None:
        takes_part = Q(id__in=Participant.objects.filter(user=user).values("activity"))
        found = found.filter(takes_part | Q(organization=only) if everything else takes_part)
    activity = found.first()
    if activity is None:
        raise NotFound
    found_in = Publication.objects.filter(activity=activity).select_related("withdrawal")
    if everything and only in (None, activity.organization_id):
        return found_in
    return found_in.filter(withdrawal=None) if access_to(activity, Role.TEAM, at=database_now()).ranking else found_in.none()


def newest(activity: Activity) -> Publication | None:
    """Return the publication that counts for an activity, None when there is none or all were withdrawn."""
    return Publication.objects.filter(activity=activity, withdrawal=None).defer("document", "anchor").first()


@dataclass(frozen=True, slots=True)
class Line:
    """A team in a published ranking. `place` is None for a guest."""

    place: int | None
    name: str
    solved: int
    score: float
    minutes: int


@dataclass(frozen=True, slots=True)
class Ranking:
    """A published ranking, the winner first. `has_points`: points decide the places, not solved problems.

    `is_published` is False for results of the first release, which have verdicts and no ranking.
    """

    lines: tuple[Line, ...]
    has_points: bool
    is_published: bool = True


@lru_cache(maxsize=256)
def ranking_of(publication: UUID) -> Ranking:
    """Return the ranking in a publication's document. It never changes, so it is read once."""
    document = json.loads(Publication.objects.values_list("document", flat=True).get(id=publication))
    if "standings" not in document:
        return Ranking((), has_points=False, is_published=False)
    lines = tuple(
        Line(row["place"], row["name"], row["solved"], float(row["score"]), (parse_duration(row.get("time") or "0") or NO_TIME) // MINUTE)
        for row in document["standings"]
    )
    return Ranking(lines, has_points=document.get("rules", {}).get("scoring") in POINTS)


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


def _is_unchanged(publication: Publication) -> bool:
    rows = results(publication.activity)
    if ranking_of(publication.id).is_published:
        basis = basis_of(publication.activity, rows)
    else:
        basis = {"results": [{name: value for name, value in row.items() if name != "late"} for row in rows]}
    return digest(basis) == publication.results_sha256


@lru_cache(maxsize=200)
def _comparison_with(publication: UUID) -> Comparison:
    """Return this process's memory of a publication."""
    return Comparison()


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

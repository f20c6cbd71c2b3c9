"""Decide which contests a login may read, and as which audience."""

from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass, field
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import Q, QuerySet

from contests.contest_api.authentication import Login
from contests.contest_api.view import JURY, PUBLIC, Audience
from contests.models import Activity, ApiKey, KeyRole, Participant, PersonalTime
from judging.errors import NotAllowed, NotFound, Unauthenticated

TEAM = "team"
CAPABILITIES: dict[str, tuple[str, ...]] = {
    TEAM: ("team_submit", "post_clar"),
    KeyRole.JUDGE: ("post_clar",),
    KeyRole.ADMIN: ("contest_start", "contest_thaw", "post_clar"),
}


@dataclass(frozen=True, slots=True)
class Reader:
    """A key, a team, or the public in one contest. With `password_hash`, a new password ends the team's open feeds."""

    contest: UUID
    audience: Audience = PUBLIC
    role: str = KeyRole.PUBLIC
    name: str = ""
    key: UUID | None = None
    team: UUID | None = None
    password_hash: str = field(default="", repr=False)

    @property
    def capabilities(self) -> tuple[str, ...]:
        return CAPABILITIES.get(self.role, ())

    @property
    def actor(self) -> str:
        """Return the ledger's name for a tool."""
        return f"key:{self.name}"

    def require(self, capability: str) -> None:
        """Raises Unauthenticated, NotAllowed."""
        if capability not in self.capabilities:
            raise NotAllowed(f"This login lacks the capability {capability}.") if self.name else Unauthenticated()


def contests_of(login: Login) -> QuerySet[Activity]:
    """Return the contests to list. A login gets only its own, so that a client with one contest need not be told which."""
    return Activity.objects.filter(_own(login), closes_at__isnull=False)


def _own(login: Login) -> Q:
    if isinstance(login, User):
        return Q(id__in=Participant.objects.filter(user=login).values("activity"))
    return Q(id=login.activity_id) if login else Q(public=True)


def reader_of(login: Login, slug: str) -> Reader:
    """Raises NotFound, for a private contest as for an unknown one, and NotAllowed for a disqualified team."""
    found = Activity.objects.filter(_own(login) if isinstance(login, ApiKey) else _own(login) | Q(public=True), slug=slug).first()
    if found is None:
        raise NotFound("There is no such contest, or it needs another login.")
    if found.closes_at is None:
        raise NotFound("The Contest API serves only contests that have an end.")
    if isinstance(login, ApiKey):
        return _key_reader(login)
    team = found.participants.filter(user=login).values_list("id", flat=True).first() if login else None
    readers = _team_readers([team]) if team else {Reader(found.id)}
    if not readers:
        raise NotAllowed("This team is disqualified.")
    return readers.pop()


def still_allowed(readers: Collection[Reader]) -> set[Reader]:
    """Return those who would be the same reader if they asked again now."""
    keys = ApiKey.objects.filter(id__in=[one.key for one in readers if one.key])
    public = contests_of(None).filter(id__in=[one.contest for one in readers if not one.name]).values_list("id", flat=True)
    return {*map(_key_reader, keys), *_team_readers([one.team for one in readers if one.team]), *map(Reader, public)} & set(readers)


def _key_reader(key: ApiKey) -> Reader:
    return Reader(key.activity_id, PUBLIC if key.role == KeyRole.PUBLIC else JURY, key.role, key.name, key=key.id)


def _team_readers(teams: list[UUID]) -> set[Reader]:
    started = defaultdict(list)
    for team, part in PersonalTime.objects.filter(team__in=teams).exclude(started_at=None).order_by("round").values_list("team", "round"):
        started[team].append(str(part))
    rows = Participant.objects.filter(id__in=teams, user__is_active=True, disqualification=None).order_by()
    return {
        Reader(contest, Audience(started=tuple(started[team])), TEAM, name, team=team, password_hash=password)
        for team, contest, name, password in rows.values_list("id", "activity", "user__username", "user__password")
    }

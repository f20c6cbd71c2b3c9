"""Decide which contests a login may read, and as which audience."""

from collections import defaultdict
from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cache
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import Q, QuerySet

from config.shared.database import database_now
from config.shared.limit import may
from contests.features.contest_api.authentication import Login
from contests.features.contest_api.view import JURY, PUBLIC, Audience
from contests.models import Activity, ApiKey, KeyRole, Participant, PersonalTime
from contests.site.confinement import is_working
from contests.visibility.hidden_twins import secret_lanes, secret_lanes_of
from contests.visibility.lookups import JURY as SEES_SUBMISSIONS
from contests.visibility.lookups import limit_of
from judging.api.authentication import account_of
from judging.api.tokens import why_ended
from judging.errors import NotAllowed, NotFound, Unauthenticated
from judging.models import ApiToken

TEAM = "team"
CAPABILITIES: dict[str, tuple[str, ...]] = {
    TEAM: ("team_submit", "post_clar"),
    KeyRole.JUDGE: ("post_clar",),
    KeyRole.ADMIN: ("contest_start", "contest_thaw", "post_clar"),
}
READS_AS_ANALYST = (
    *("judging.view_submission", "judging.view_submissionfile", "judging.view_attachment"),
    *("contests.view_participant", "contests.view_assignment", "contests.view_clarification"),
)
"""The permissions of the pages that tell what an analyst's key reads."""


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
    token: UUID | None = None
    """The API token with which an operator or a team reads."""
    is_confined: bool = False
    """True while the team must be in its room. A feed ends when that changes, and the next request is checked."""

    @property
    def capabilities(self) -> tuple[str, ...]:
        return () if self.token else CAPABILITIES.get(self.role, ())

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
    if isinstance(login, ApiToken):
        own = _own(login.user) | Q(id__in=operated_with(login))
        return own & Q(id=login.contest) if login.contest else own
    if isinstance(login, User):
        return Q(id__in=Participant.objects.filter(user=login).values("activity"))
    return Q(id=login.activity_id) if login else Q(public=True)


def operated_with(token: ApiToken) -> QuerySet[Activity]:
    """Return the contests whose submissions a token reads as the jury."""
    account = account_of(token)
    if not may(account, SEES_SUBMISSIONS):
        return Activity.objects.none()
    limit = limit_of(account)
    return Activity.objects.filter(limit.on_contest() if limit else Q())


def reader_of(login: Login, slug: str) -> Reader:
    """Raises NotFound, for a private contest as for an unknown one, and NotAllowed for a disqualified team."""
    is_for_one = isinstance(login, ApiKey) or (isinstance(login, ApiToken) and login.contest)
    known = _own(login) if is_for_one else _own(login) | Q(public=True)
    found = Activity.objects.filter(known, slug=slug).first()
    if found is None:
        raise NotFound("There is no such contest, or it needs another login.")
    if found.closes_at is None:
        raise NotFound("The Contest API serves only contests that have an end.")
    if isinstance(login, ApiKey):
        return _key_reader(login)
    if isinstance(login, ApiToken):
        return _token_reader(login, found)
    team = found.participants.filter(user=login).values_list("id", flat=True).first() if login else None
    readers = _team_readers([team]) if team else {_visitor(found)}
    if not readers:
        raise NotAllowed("This team is disqualified.")
    return readers.pop()


def still_allowed(readers: Collection[Reader]) -> set[Reader]:
    """Return those who would be the same reader if they asked again now."""
    keys = ApiKey.objects.filter(id__in=[one.key for one in readers if one.key])
    public = contests_of(None).filter(id__in=[one.contest for one in readers if not one.name]).select_related("options")
    teams = _team_readers([one.team for one in readers if one.team])
    allowed = {*map(_key_reader, keys), *teams, *map(_visitor, public), *_token_readers(readers)}
    return allowed & set(readers)


def _token_reader(token: ApiToken, contest: Activity) -> Reader:
    """Return the token's account as a reader. A juror with too few rights gets NotAllowed."""
    if not operated_with(token).filter(id=contest.id).exists():
        reader = reader_of(token.user, contest.slug)
        return replace(reader, token=token.id, password_hash="") if reader.team else reader
    lacking = [name for name in READS_AS_ANALYST if not may(token.user, name)]
    if lacking:
        raise NotAllowed(f"To read as the jury, this account also needs: {', '.join(lacking)}.")
    return Reader(contest.id, JURY, KeyRole.ANALYST, token.user.get_username(), token=token.id)


def _token_readers(readers: Collection[Reader]) -> Iterator[Reader]:
    """Yield what those with a token that still works would be now."""
    asking = {(one.token, one.contest) for one in readers if one.token}
    for token_id, contest in asking:
        token = ApiToken.objects.select_related("user").filter(id=token_id).first()
        slug = Activity.objects.filter(id=contest).values_list("slug", flat=True).first()
        if token and slug and not why_ended(token, database_now()):
            with suppress(NotFound, NotAllowed):
                yield reader_of(token, slug)


def _visitor(contest: Activity) -> Reader:
    secret = secret_lanes_of(contest, None, at=database_now())
    return Reader(contest.id, Audience(secret_lanes=secret, is_outside=contest.is_confined))


def _key_reader(key: ApiKey) -> Reader:
    return Reader(key.activity_id, PUBLIC if key.role == KeyRole.PUBLIC else JURY, key.role, key.name, key=key.id)


def _team_readers(teams: list[UUID]) -> set[Reader]:
    started = defaultdict(list)
    for team, part in PersonalTime.objects.filter(team__in=teams).exclude(started_at=None).order_by("round").values_list("team", "round"):
        started[team].append(str(part))
    rows = Participant.objects.filter(id__in=teams, user__is_active=True, disqualification=None).order_by()
    secret = cache(lambda contest: secret_lanes(contest, at=database_now(), teams=teams))
    readers = set()
    for row in rows.select_related("activity__options", "user"):
        audience = Audience(started=tuple(started[row.id]), secret_lanes=secret(row.activity)[row.id])
        reader = Reader(row.activity_id, audience, TEAM, row.user.username, team=row.id)
        readers.add(replace(reader, password_hash=row.user.password, is_confined=_is_confined(row)))
    return readers


def _is_confined(team: Participant) -> bool:
    contest = team.activity
    return contest.is_confined and is_working(contest.timetable(team.id), str(team.id), at=database_now())

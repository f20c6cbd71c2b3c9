"""Decide for each visitor and team whether a twin's secret hides a problem."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator
from datetime import UTC, datetime
from enum import Enum, auto
from functools import cache, cached_property, partial
from uuid import UUID

from django.db.models import OuterRef, QuerySet, Subquery
from django.db.models.functions import Coalesce

from contests.models import Activity, Assignment, Participant, PracticeProblem
from contests.models.problems import InheritedHiding
from contests.visibility.hidden_twins.pairs import Pair, ever_shared, possibly_secret
from contests.visibility.hidden_twins.past import JUST_BEFORE, Member, past_of
from contests.visibility.hidden_twins.uses import SecretTwin, Use
from judging.models import Installation, LedgerRecord

ALLOW = "contests.change_activity"
"""The permission with which an operator of the contest with a secret lets another contest show it."""
VISITORS = None
"""Stands in the place of an account for all readers without one."""
ALWAYS = datetime(1970, 1, 1, tzinfo=UTC)


def _by_account(teams: QuerySet[Participant]) -> dict[int | None, Member]:
    """An account that took its place with a personal code came only then."""
    moves = LedgerRecord.objects.filter(job=OuterRef("id"), data__was__has_key="user_id")
    moved_at = Subquery(moves.order_by("-n").values("at")[:1])
    rows = teams.values_list("user", "id", Coalesce(moved_at, "joined_at"))
    return {account: Member(team, joined_at) for account, team, joined_at in rows}


def upgraded_at() -> datetime:
    """Return when the site got the first release that keeps secrets between its contests."""
    return Installation.read().keeps_secrets_since or ALWAYS


class _Outcome(Enum):
    """The effect of a secret there on one reader here."""

    READABLE = auto()
    """The reader could read the problem before the secret began, and keeps it."""
    JOINED_LATER = auto()
    """The team had the problem here before it joined there, and keeps it."""
    INHERITED = auto()
    """The problem was open when the secret began, but an earlier secret hid it then."""
    HIDDEN = auto()


class _Search:
    """Finds other contests' secrets from one contest's visitors and teams, at any moment."""

    def __init__(self, contest: Activity, teams: QuerySet[Participant]) -> None:
        self._contest = contest
        self._teams = teams
        self._members = _by_account(teams)
        self._oldest = upgraded_at()
        self._problems: dict[UUID, Assignment] = {}
        self._past = cache(past_of)
        self._members_of = cache(self._read_members)
        self._hidden_from = cache(self._find_hidden)

    def twins(self, pairs: Collection[Pair], at: datetime) -> Iterator[SecretTwin]:
        unread = {one for pair in pairs for one in (pair.own, pair.twin)} - self._problems.keys()
        self._problems |= Assignment.objects.select_related("round__activity__options").in_bulk(unread)
        for pair in pairs:
            own, secret = self._problems.get(pair.own), self._problems.get(pair.twin)
            # One of them may have been deleted meanwhile.
            if own and secret and self._members_of(secret.round.activity):
                here = Use(self._past(self._contest), own, pair.own_since)
                there = Use(self._past(secret.round.activity), secret, pair.twin_since)
                yield from self._for_each_reader(here, there, at)

    def _for_each_reader(self, here: Use, there: Use, at: datetime) -> Iterator[SecretTwin]:
        # Thousands of teams with the same times need the same answers.
        last_without_secret = cache(partial(there.last_without_secret, now=at, oldest=self._oldest))
        shows = cache(here.shows)
        is_public = False
        # Visitors come first, because every team can read what they can.
        for account, theirs in self._members_of(there.problem.round.activity).items():
            moment = last_without_secret(there.past.stand_in(theirs))
            if moment is None:
                continue
            ours = self._members.get(account, Member(None, self._oldest))
            outcome = _Outcome.READABLE
            if not is_public:
                outcome = self._decide(here, ours, theirs, moment, shows)
            if account is VISITORS and outcome is _Outcome.READABLE:
                is_public = here.past.was_public(moment)
                outcome = _Outcome.READABLE if is_public else _Outcome.HIDDEN
            yield SecretTwin(
                here=here,
                there=there,
                ours=ours,
                theirs=theirs,
                is_hidden=outcome in (_Outcome.INHERITED, _Outcome.HIDDEN),
                has_joined_later=outcome is _Outcome.JOINED_LATER,
                inherited_at=moment if outcome is _Outcome.INHERITED else None,
            )

    def _decide(
        self,
        here: Use,
        ours: Member,
        theirs: Member,
        moment: datetime,
        shows: Callable[[Member, datetime], bool],
    ) -> _Outcome:
        """Decide by what the reader had here at `moment`, just before the secret began."""
        began_with_joining = moment == theirs.joined_at - JUST_BEFORE
        if ours.team and began_with_joining and here.phase(ours, moment) is not None:
            return _Outcome.JOINED_LATER
        if not shows(here.past.stand_in(ours), moment):
            return _Outcome.HIDDEN
        # This applies the whole rule again. That ends, because each time the moment is earlier.
        if ours.team in self._hidden_from(here.problem.id, moment):
            return _Outcome.INHERITED
        return _Outcome.READABLE

    def _read_members(self, other: Activity) -> dict[int | None, Member]:
        """Return another contest's teams by their accounts. Any visitor can be the first of them."""
        found = Participant.objects.filter(activity=other).order_by("joined_at")
        both = found.filter(user__in=self._teams.values("user"))
        first = found.first() if self._contest.public else None
        visitors: dict[int | None, Member] = {VISITORS: Member(None, first.joined_at)} if first else {}
        return visitors | _by_account(both)

    def _find_hidden(self, problem: UUID, at: datetime) -> set[UUID | None]:
        """Return the readers from whom an earlier secret hid a problem at a moment. That secret can be over by now."""
        pairs = []
        for pair, allowed_at in self._all_pairs:
            is_allowed = allowed_at is not None and allowed_at <= at
            if pair.own == problem and not is_allowed:
                pairs.append(pair)
        # The rows of an earlier secret can have been deleted. Its effect was stored then.
        kept = {team for *when, team in self._inherited if when == [problem, at]}
        return kept | {twin.team for twin in self.twins(pairs, at) if twin.is_hidden}

    @cached_property
    def _inherited(self) -> list[tuple[UUID, datetime, UUID | None]]:
        own = InheritedHiding.objects.filter(problem__round__activity=self._contest)
        return list(own.values_list("problem", "moment", "team"))

    @cached_property
    def _all_pairs(self) -> list[tuple[Pair, datetime | None]]:
        return ever_shared(self._contest)


def secret_twins(contest: Activity, *, at: datetime, teams: Collection[UUID] | None = None) -> Iterator[SecretTwin]:
    """Yield what other contests keep secret from this one's visitors and from these teams, by default all."""
    pairs = possibly_secret(contest, at=at)
    if pairs:
        own_teams = contest.participants.all() if teams is None else contest.participants.filter(id__in=teams)
        yield from _Search(contest, own_teams).twins(pairs, at)


def secret_lanes(
    contest: Activity,
    *,
    at: datetime,
    teams: Collection[UUID] | None = None,
) -> defaultdict[UUID | None, frozenset[UUID]]:
    """Return the problems to hide from each of these teams, and under None those to hide from visitors."""
    if original := contest.original:
        # A copy for practice shows what its original shows to visitors.
        hidden = secret_lanes(original, at=at, teams=())[None]
        copies = PracticeProblem.objects.filter(original__lane__in=hidden)
        lanes = frozenset(copies.values_list("copy__lane", flat=True))
        return defaultdict(lambda: lanes)
    found: defaultdict[UUID | None, frozenset[UUID]] = defaultdict(frozenset)
    for twin in secret_twins(contest, at=at, teams=teams):
        if twin.is_hidden:
            found[twin.team] |= {twin.problem.lane_id}
    return found


def secret_lanes_of(contest: Activity, team: UUID | None, *, at: datetime) -> frozenset[UUID]:
    """Return the problems to hide from one team, or with None from a visitor."""
    return secret_lanes(contest, at=at, teams=[team] if team else [])[team]

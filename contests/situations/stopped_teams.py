"""The notices about teams that wait for the jury: for a problem that is hidden, or for admission."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from datetime import datetime
from typing import TYPE_CHECKING

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse_lazy

from config.shared.contests import contests
from config.shared.limit import Limit, reaches
from config.shared.prepared import prepared
from contests.accounts.admission import ADMIT, waiting_in
from contests.models import Activity, Admission, Assignment, JoinRequest, Participant, UnlistedTeam
from contests.notices import WARNING, WRONG, Button, Notice
from contests.pools.expected import may_count_within
from contests.problems.hold_alerts import is_soon
from contests.problems.holds import RED_BEFORE
from contests.visibility.hidden_twins import ALLOW, SecretTwin, secret_twins, sharing_secrets
from judging.text import listed, many

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise


def allowing_address(secret_of: Activity, place: Activity) -> StrOrPromise:
    """Return the dialog that lets a `place` show another contest's secret problems."""
    return reverse_lazy("admin:contests_activity_allow_twins", args=[secret_of.id], query={"in": str(place.id)})


def troubles(contest: Activity | None, now: datetime) -> Iterator[Notice]:
    """Yield the red ones of the whole site. An overview asks for all of its own, as its reader may see them."""
    if contest is not None:
        return
    found: list[Notice] = []
    for place in sharing_secrets(now):
        found += [*hidden_here(place, now, None), *_seen_early(place, now)]
    for place in _with_applicants():
        found += waiting_notices(place, now)
    yield from (notice for notice in found if notice.is_red)


def hidden_here(contest: Activity, now: datetime, limit: Limit | None) -> Iterator[Notice]:
    """Yield a notice for each other contest whose secret hides a problem of this one."""
    by_keeper = defaultdict(list)
    for twin in secret_twins(contest, at=now):
        if twin.is_hidden:
            by_keeper[twin.secret.round.activity].append(twin)
    for keeper, hidden in by_keeper.items():
        button = Button("Open problems", reverse_lazy("jury_problems", args=[contest.slug]))
        if reaches(limit, keeper):
            button = Button.dialog("Allow it here", allowing_address(keeper, contest), ALLOW)
        yield Notice(
            WRONG if stops_soon(hidden, now) else WARNING,
            f"{problems_are(twin.problem for twin in hidden)} hidden from {readers_of(hidden, contest)}.",
            f"It is still a secret in {name_for(limit, keeper)}. An operator of that contest can allow it here.",
            button,
            key=f"secret of {keeper.id}",
            icon="visibility_off",
            contest=contest,
        )


def _seen_early(place: Activity, now: datetime) -> Iterator[Notice]:
    by_keeper = defaultdict(list)
    for twin in secret_twins(place, at=now):
        if twin.is_seen_early(now) and not stops_soon([twin], now):
            by_keeper[twin.secret.round.activity].append(twin)
    for keeper, twins in by_keeper.items():
        letters = listed(sorted({twin.secret.slug for twin in twins}))
        title = f"{readers_of(twins, keeper)} can read {letters} in {place.title} before the start here."
        detail = "They had their places there first, so nothing is hidden from them. Use another problem, remove them, or allow it."
        button = Button.dialog("Allow it there", allowing_address(keeper, place), ALLOW)
        yield Notice(WRONG, title, detail, button, key=f"secrets in {place.id}", contest=keeper)


def name_for(limit: Limit | None, other: Activity) -> str:
    """Return what an operator may call another contest of her organizer."""
    return other.title if other.public or reaches(limit, other) else "another contest"


def stops_soon(twins: Iterable[SecretTwin], now: datetime) -> bool:
    return any(is_soon(twin.stops_from(now), now) for twin in twins)


def problems_are(problems: Iterable[Assignment]) -> str:
    """Return the beginning of a sentence about these problems, with its verb."""
    letters = sorted({problem.slug for problem in problems})
    return f"Problems {', '.join(letters)} are" if len(letters) > 1 else f"Problem {letters[0]} is"


def readers_of(twins: Iterable[SecretTwin], contest: Activity) -> str:
    teams = {twin.team for twin in twins}
    readers = ["visitors"] if None in teams else []
    if count := len(teams - {None}):
        readers.insert(0, many(count, contests().worded("$team", contest)))
    return " and ".join(readers)


def waiting_notices(contest: Activity, now: datetime) -> Iterator[Notice]:
    """Yield the notice about those who wait to join. It is red from an hour before that stops them."""
    if waiting := waiting_in(contest, now):
        address = reverse_lazy("admin:contests_activity_admit", args=[contest.id])
        yield Notice(
            WRONG if is_soon(waiting.stops_from, now) else WARNING,
            f"Waiting to join: {many(waiting.accounts, 'account')}.",
            "Check that none is somebody's second account.",
            Button.dialog("Let them in", address, ADMIT),
            key="joining",
            icon="how_to_reg",
            for_setup=True,
            contest=contest,
        )


@prepared
def _with_applicants() -> QuerySet[Activity]:
    """An unlisted team can wait for a whole term that has neither windows nor limited tries."""
    place = Participant.objects.filter(activity=OuterRef("activity"), user=OuterRef("user"))
    asking = JoinRequest.objects.filter(~Exists(place), is_turned_away=False).values("activity")
    unlisted = UnlistedTeam.objects.filter(admission=Admission.WAITING).values("team__activity")
    is_guarded = Q(submission_limit__isnull=False) | Q(round__window_length__isnull=False)
    stops_anybody = Q(round__activity__in=asking) | (is_guarded & Q(round__activity__in=unlisted))
    problems = Assignment.objects.filter(stops_anybody, may_count_within(RED_BEFORE))
    return Activity.objects.filter(id__in=problems.values("round__activity"))

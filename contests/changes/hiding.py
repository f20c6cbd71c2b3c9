"""Find the problems that a change hides from teams while their work counts, and allow them if the operator says so."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any
from uuid import UUID

from config.shared.contests import contests
from config.shared.database import database_now
from config.shared.limit import reaches
from contests.changes.effects import PROBLEMS, Effect
from contests.models import Activity, AllowedTwin, Assignment
from contests.problems.twins import read_twins
from contests.scoreboard.changes import write_records
from contests.situations.setup import Setup
from contests.visibility.hidden_twins import ALLOW, secret_twins
from contests.visibility.lookups import limit_of
from judging.text import many

Losses = Mapping[tuple[Assignment, Assignment], set[UUID | None]]
"""The teams that lack a problem, by that problem and by its twin that is the secret."""

_is_allowed: ContextVar[Callable[[Activity], bool] | None] = ContextVar("is_allowed", default=None)


def losses_of(setup: Setup) -> Losses:
    """Return what this contest's teams lack, and what its own secrets take from the teams of other contests."""
    own = setup.contest.id
    others = {twin.contest for twin in setup.twins if twin.shares_teams} - {own}
    losses = defaultdict(set)
    for contest in Activity.objects.filter(id__in=[own, *others]) if others else ():
        now = database_now()
        for twin in secret_twins(contest, at=now):
            if own in (contest.id, twin.secret.round.activity_id) and twin.stops_from(now):
                losses[twin.problem, twin.secret].add(twin.team)
    return losses


def new_losses(earlier: Losses, after: Setup) -> Losses:
    """Return those that a change has added. Call it in the change's transaction."""
    added = {pair: teams - earlier.get(pair, set()) for pair, teams in losses_of(after).items()}
    return {pair: teams for pair, teams in added.items() if teams}


def in_words(losses: Losses, changed: Activity) -> Iterator[Effect]:
    """Yield a sentence for each, under the letter that the problem has in the changed contest."""
    for (problem, secret), teams in losses.items():
        place, keeper = problem.round.activity, secret.round.activity
        whom = many(len(teams), contests().worded("$team", place))
        if place == changed:
            letter, other = problem.slug, keeper
            sentence = f"This hides {PROBLEMS} from {whom} while their work counts, because of the secret in {{}}."
        else:
            letter, other = secret.slug, place
            sentence = f"This hides {PROBLEMS} in {{}} from {whom} while their work counts there."
        text, discreet = (sentence.format(name) for name in (other.title, "another contest"))
        # The key has no number, so that a team which joins meanwhile raises no new question.
        key = "hides", place.title, keeper.title
        yield Effect(text, letter, key, discreet, other_contest=other, secret_of=keeper)


def may_allow(user: Any, secret_of: Activity) -> bool:
    """Return True if this operator can let another contest show this one's secrets."""
    return user.has_perm(ALLOW) and reaches(limit_of(user), secret_of)


@contextmanager
def allowing(is_allowed: Callable[[Activity], bool] | None) -> Iterator[None]:
    """Let the changes in this block allow what they would hide, where `is_allowed` holds for the contest with the secret."""
    token = _is_allowed.set(is_allowed)
    try:
        yield
    finally:
        _is_allowed.reset(token)


def hidden_letters(contest: Activity) -> set[str]:
    """Return the problems that teams of this contest will lack once the change under way is saved."""
    if not read_twins(contest.id):
        return set()
    # What a team could read earlier is told by the ledger.
    write_records()
    now, is_allowed = database_now(), _is_allowed.get()
    lacking = [twin for twin in secret_twins(contest, at=now) if twin.stops_from(now)]
    return {twin.problem.slug for twin in lacking if not (is_allowed and is_allowed(twin.secret.round.activity))}


def allow_as_asked(losses: Losses) -> None:
    """Store the operator's leave in the change's own transaction, so that no team lacks the problem for a moment."""
    is_allowed = _is_allowed.get()
    for problem, secret in losses:
        if is_allowed and is_allowed(secret.round.activity):
            AllowedTwin.objects.get_or_create(secret=secret, activity=problem.round.activity, defaults={"allowed_at": database_now()})

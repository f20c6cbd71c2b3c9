"""New passwords for teams, to be printed: each is shown once, and only its hash is kept."""

from collections.abc import Iterable
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import QuerySet

from config.shared.accounts.passwords import generate, hash_generated
from config.shared.database import database_now
from config.shared.limit import Limit
from contests.accounts.ownership import protected
from contests.errors import NotATeamsAccount
from contests.models import Activity, Participant
from contests.visibility.lookups import not_over
from judging.transactions import one_transaction


def renew(teams: Iterable[Participant], *, only: Limit | None) -> dict[UUID, str]:
    """Give new passwords to the teams whose accounts are not protected, and return them by team. That logs those teams out.

    `only` is what the operator is limited to. Raises NotATeamsAccount if every account is protected.
    """
    rows = list(teams)
    with one_transaction():
        # The lock keeps an account from becoming an operator's between the check and the change.
        locked = User.objects.select_for_update(no_key=True).filter(id__in=[team.user_id for team in rows]).order_by("id")
        reasons = protected(list(locked), only=only)
        kept = {account.pk for account in reasons}
        made = {team: generate() for team in rows if team.user_id not in kept}
        if reasons and not made:
            raise NotATeamsAccount(why_kept(*next(iter(reasons.items()))))
        for team, password in made.items():
            User.objects.filter(id=team.user_id).update(password=hash_generated(password))
    return {team.id: password for team, password in made.items()}


def why_kept(account: User, reason: str) -> str:
    """Return what an operator is told about a protected account."""
    return f"{account.username} gets no new password. {reason}"


def other_contests(teams: Iterable[Participant], *, only: Limit | None) -> QuerySet[Activity]:
    """Return the other contests, not over yet, that these teams' accounts take part in. For `only` see `renew`."""
    rows = list(teams)
    found = Activity.objects.filter(participants__user__in=[team.user_id for team in rows], practice_for=None)
    found = found.exclude(id__in={team.activity_id for team in rows})
    found = Activity.objects.filter(id__in=not_over(found))
    return (found if only is None else found.filter(only.on_contest())).distinct().order_by("title")


def note_sheet(contest: UUID) -> None:
    """Keep that the passwords of this contest's teams were shown to be printed."""
    now = database_now()
    with one_transaction():
        Activity.objects.filter(id=contest).update(sheet_made_at=now)

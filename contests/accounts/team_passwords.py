"""New passwords for teams, to be printed: each is shown once, and only its hash is kept."""

from collections.abc import Iterable
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import QuerySet

from contests.access import ended_now
from contests.accounts.passwords import generate, hash_generated
from contests.errors import NotATeamsAccount
from contests.models import Activity, Participant
from judging.transactions import one_transaction
from runners.database import database_now


def renew(teams: Iterable[Participant], *, only: UUID | None) -> dict[UUID, str]:
    """Give each team's account a new password; return them by team. Whoever is logged in with the old one is logged out.

    `only` is the one organizer that whoever asks may see. Raises NotATeamsAccount for the account of an operator, and for one that
    also takes part in another organizer's contest: this password is not theirs to change.
    """
    rows = list(teams)
    accounts = User.objects.filter(participations__in=rows)
    foreign = accounts.filter(is_staff=True)
    if only is not None:
        foreign |= accounts.filter(participations__in=Participant.objects.exclude(activity__organization=only))
    if first := foreign.first():
        raise NotATeamsAccount(f"{first.username} is not only a team's account here: an administrator can change its password.")
    made = {team.id: generate() for team in rows}
    with one_transaction():
        for team in rows:
            User.objects.filter(id=team.user_id).update(password=hash_generated(made[team.id]))
    return made


def other_contests(teams: Iterable[Participant], *, only: UUID | None) -> QuerySet[Activity]:
    """Return the other contests, not over yet, that these teams' accounts take part in. For `only` see `renew`."""
    rows = list(teams)
    found = Activity.objects.filter(participants__user__in=[team.user_id for team in rows], practice_for=None)
    found = found.exclude(id__in={team.activity_id for team in rows}).exclude(ended_now())
    return (found if only is None else found.filter(organization=only)).distinct().order_by("title")


def note_sheet(contest: UUID) -> None:
    """Keep that the passwords of this contest's teams were shown to be printed."""
    now = database_now()
    with one_transaction():
        Activity.objects.filter(id=contest).update(sheet_made_at=now)

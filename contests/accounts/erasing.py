"""Delete the account of an erased team, unless something else needs it."""

from uuid import UUID

from django.contrib.admin.models import LogEntry
from django.contrib.auth import SESSION_KEY
from django.contrib.auth.models import User
from django.contrib.sessions.models import Session
from django.db.models import QuerySet

from contests.accounts.reset_mail import forget_requests
from contests.models import AccountOwner, Participant


def why_account_stays(account: User, teams: QuerySet[Participant], *, only: UUID | None) -> str:
    """Return why erasing these teams cannot take their account along; empty if it can.

    `only` is the organization to which the operator is limited. Any operator can add any login to a contest, so ownership decides.
    """
    # This comes first, so that a limited operator does not learn what a stranger's account is.
    if only is not None and not AccountOwner.objects.filter(user=account, organization=only).exists():
        return "your organizer did not make it"
    if account.is_staff or account.is_superuser or LogEntry.objects.filter(user=account).exists():
        return "it is an operator's"
    if Participant.objects.filter(user=account).exclude(id__in=teams).exists():
        return "it takes part in another contest"
    return ""


def end_logins(account: User) -> None:
    """Delete what names an account without a foreign key: its sessions, and its requests for a new password."""
    sessions = Session.objects.iterator()
    own = [session.pk for session in sessions if session.get_decoded().get(SESSION_KEY) == str(account.pk)]
    Session.objects.filter(pk__in=own).delete()
    forget_requests(account)

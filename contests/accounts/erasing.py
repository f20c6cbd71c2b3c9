"""Delete the account of an erased team, unless something else needs it."""

from django.contrib.admin.models import LogEntry
from django.contrib.auth import SESSION_KEY
from django.contrib.auth.models import User
from django.contrib.sessions.models import Session
from django.db.models import QuerySet

from config.shared.limit import Limit
from contests.accounts.ownership import owned
from contests.accounts.reset_mail import forget_requests
from contests.models import Participant


def why_account_stays(account: User, teams: QuerySet[Participant], *, only: Limit | None) -> str:
    """Return why erasing these teams cannot take their account along; empty if it can.

    `only` is what the operator is limited to. Any operator can add any login to a contest, so ownership decides.
    """
    # This comes first, so that a limited operator does not learn what a stranger's account is.
    if only is not None and not owned([account], only):
        return "it also belongs somewhere outside your classes" if only.contests else "your organizer did not make it"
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

"""Invite a colleague, let an account accept, and remove it again."""

import hashlib
import secrets
from datetime import timedelta

from django.contrib.auth.models import User
from django.db.models import QuerySet

from config.shared.accounts.passwords import is_generated
from config.shared.database import Clock, database_now
from config.shared.errors import Refusal
from config.shared.limit import reaches
from contests.models import Activity, Colleague, Invitation, Registration
from contests.visibility.lookups import colleague_permissions, has_own_rights, limit_of, retire_colleagues
from judging.transactions import one_transaction

LIFETIME = timedelta(days=7)
INVITE = "contests.change_activity"


class InvitationGone(Refusal, code="invitation.gone"):
    """This link was used or withdrawn, or it has expired. Ask the teacher for a new one."""


class AccountUnfit(Refusal, code="invitation.accountUnfit"):
    """This account cannot accept an invitation."""


def _digest(token: str) -> str:
    return hashlib.sha256(token.encode()).hexdigest()


def may_invite(sender: User) -> bool:
    """Return True if the sender has every permission that a colleague gets. She could otherwise invite herself to get more."""
    return sender.is_staff and sender.has_perms(colleague_permissions())


def valid() -> QuerySet[Invitation]:
    return Invitation.objects.filter(valid_until__gt=Clock())


def invite(contest: Activity, *, name: str, by: User) -> str:
    """Store an invitation, and return the secret of its link."""
    token = secrets.token_urlsafe(24)
    valid_until = database_now() + LIFETIME
    Invitation.objects.create(activity=contest, name=name, sha256=_digest(token), invited_by=by, valid_until=valid_until)
    return token


def find(token: str) -> Invitation:
    """Return the invitation of a link. Raises InvitationGone."""
    found = valid().filter(sha256=_digest(token)).select_related("activity", "invited_by").first()
    if found is None:
        raise InvitationGone
    # A teacher who was removed must not come back through her own link.
    sender = found.invited_by
    if not (may_invite(sender) and reaches(limit_of(sender), found.activity)):
        raise InvitationGone
    return found


def why_unfit(account: User, contest: Activity) -> str:
    """Return why this account cannot become a colleague in this class; empty if it can."""
    if has_own_rights(account):
        return "It has a role on this site, so an administrator decides what it can open."
    if contest.colleagues.filter(user=account).exists():
        return "It teaches this class already."
    if contest.participants.filter(user=account).exists():
        return "It is a pupil of this class."
    if Registration.objects.filter(user=account).exclude(subject="").exists():
        return "It logs in through OpenID, which teachers cannot use."
    if is_generated(account.password):
        return "Somebody else has printed its password."
    return ""


def accept(invitation: Invitation, account: User) -> None:
    """Use up the invitation, and make the account a colleague, in the caller's transaction. Raises InvitationGone, AccountUnfit."""
    # Whoever gives the account a new password locks it too, and then finds that it is an operator's.
    locked = User.objects.select_for_update(no_key=True).get(id=account.pk)
    if reason := why_unfit(locked, invitation.activity):
        raise AccountUnfit(reason)
    used, _ = valid().filter(id=invitation.id).delete()
    if not used:
        raise InvitationGone
    Colleague.objects.create(activity=invitation.activity, user=locked, name=invitation.name)
    User.objects.filter(id=account.pk).update(is_staff=True)
    account.is_staff = True


def remove(colleague: Colleague) -> None:
    """Take the class from a colleague, with the links that she made for it. Without another class, her account is an ordinary one."""
    with one_transaction():
        account = User.objects.select_for_update(no_key=True).get(id=colleague.user_id)
        Colleague.objects.filter(id=colleague.id).delete()
        Invitation.objects.filter(activity=colleague.activity_id, invited_by=account).delete()
        retire_colleagues([account.pk])


def delete_expired() -> None:
    Invitation.objects.filter(valid_until__lte=Clock()).delete()

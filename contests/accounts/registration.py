"""Make and approve accounts that people ask for themselves."""

from django.contrib.auth.models import User
from django.db.models import QuerySet

from contests.accounts.codes import new_code
from contests.models import Registration, RegistrationMode, RegistrationPolicy
from judging.transactions import one_transaction


def policy() -> RegistrationPolicy:
    """Return who may register now."""
    return RegistrationPolicy.objects.first() or RegistrationPolicy()


def set_mode(mode: str) -> RegistrationPolicy:
    """Say who may register. The code lasts until another mode is chosen."""
    code = (policy().code or new_code()) if mode == RegistrationMode.CODE else ""
    return RegistrationPolicy.objects.update_or_create(id=1, defaults={"mode": mode, "code": code})[0]


def register(account: User, *, needs_approval: bool, issuer: str = "", subject: str = "") -> None:
    """Save a new account in the caller's transaction, which must end with `logins.claim`. Raises IntegrityError."""
    account.is_active = not needs_approval
    account.save(force_insert=True)
    Registration.objects.create(user=account, awaits_approval=needs_approval, issuer=issuer, subject=subject)


def awaiting_approval() -> QuerySet[User]:
    """Return the accounts that wait for approval."""
    return User.objects.filter(registration__awaits_approval=True)


def decide(accounts: list[User], *, approved: bool) -> list[User]:
    """Approve or decline those of these accounts that wait, and return them. One that was switched off later stays off."""
    with one_transaction():
        waiting = list(awaiting_approval().select_for_update(no_key=True).filter(registration__user__in=accounts))
        Registration.objects.filter(user__in=waiting).update(awaits_approval=False)
        User.objects.filter(registration__user__in=waiting).update(is_active=approved)
    return waiting

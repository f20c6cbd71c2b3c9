"""Make the jury's accounts from the ICPC's list of accounts."""

from django.contrib.auth.models import Group, User
from django.contrib.auth.password_validation import validate_password
from django.core.exceptions import ValidationError

from config.shared.accounts.passwords import generate
from contests.accounts import logins
from contests.errors import PackageRefused
from contests.importing.documents import Record, text_of
from contests.importing.teams.files import read_text
from contests.importing.teams.icpc import Registration
from contests.models import Activity, Operator
from judging.transactions import one_transaction

ROLES = {"judge": "judge", "admin": "contest operator"}
"""By the type of account. No list can make an administrator, who could give out further rights."""


def import_jury(contest: Activity, content: bytes, name: str) -> list[str]:
    """Make all missing accounts or none. Return a line about each, with its password if that is new. Raises PackageRefused."""
    file, registration = read_text(content, name), Registration()
    registration.add(file.text, name)
    accounts = [account for account in registration.kinds["accounts"] if _type(account) not in {"team", ""}]
    if not any(_type(account) in ROLES for account in accounts):
        raise PackageRefused(f"{name} has no account of the type judge or admin.")
    with one_transaction():
        logins.lock()
        return [*file.notes, *(_add(contest, account) for account in accounts)]


def _type(account: Record) -> str:
    return text_of(account, "type").strip().lower()


def _add(contest: Activity, account: Record) -> str:
    login, kind = User.normalize_username(text_of(account, "username").strip()), _type(account)
    if kind not in ROLES:
        return f"{login}: left out, no role fits the type {kind}. Tools log in with a key of the Contest API."
    # A stranger may have registered that name, so it must not get a role.
    if logins.is_taken(login):
        return f"{login}: exists already, and keeps its password and rights."
    role = Group.objects.filter(name=ROLES[kind]).first()
    if role is None:
        raise PackageRefused(f"The role {ROLES[kind]} was renamed or deleted. No account was made.")
    user = User(username=login, first_name=text_of(account, "name").strip(), is_staff=True)
    note = _set_password(user, text_of(account, "password"))
    try:
        user.full_clean()
    except ValidationError as error:
        raise PackageRefused(f"The {kind} with the username {login!r}: {' '.join(error.messages)} No account was made.") from error
    user.save()
    user.groups.add(role)
    if contest.organization_id:
        Operator.objects.create(user=user, organization_id=contest.organization_id)
    return f"{login}: {role.name} in all contests{f' of {contest.organization}' if contest.organization else ''}.{note}"


def _set_password(user: User, password: str) -> str:
    """Return a note if the password had to be replaced."""
    note = ""
    try:
        validate_password(password, user)
    except ValidationError:
        password = generate()
        note = f" Its password was missing or weak. The new one is {password}"
    user.set_password(password)
    return note

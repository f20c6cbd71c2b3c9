"""Find and claim accounts by a login in any of its spellings.

Earlier releases let several accounts have the same login. Each of those opens under its own spelling only. No constraint can
therefore forbid a second spelling, and code that makes or renames an account must end with `claim`, or ask under `lock`.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable

from django.contrib.auth.models import User
from django.db import IntegrityError
from django.db.models import F, Func, Q, TextField

from config.shared.accounts.login_keys import MAX_TYPED, key_of
from config.shared.turns import take_turn
from judging.text import storable

STORED_KEY = Func(F("username"), function="login_key", output_field=TextField())
"""`key_of` in SQL, with an index. The migration `0013_login_key` creates both."""


class Namesakes:
    """The accounts that have one of these logins in any spelling, read with one query."""

    def __init__(self, logins: Iterable[str]) -> None:
        possible = {login for login in logins if len(login) <= MAX_TYPED and storable(login) == login}
        keys = {key_of(login) for login in possible}
        # The exact spelling is found even where the database cannot fold it: in another encoding, or with a letter newer than its index.
        found = User.objects.alias(key=STORED_KEY).filter(Q(key__in=keys) | Q(username__in=possible))
        self.accounts = list(found)
        self._by_key: dict[str, list[User]] = defaultdict(list)
        for account in self.accounts:
            self._by_key[key_of(account.username)].append(account)

    def of(self, login: str) -> list[User]:
        """Return every account that has this login."""
        return self._by_key.get(key_of(login), [])

    def meant_by(self, login: str) -> User | None:
        """Return the account that this login means. None if there is none, or if there are several and none is spelled so."""
        accounts = self.of(login)
        if len(accounts) <= 1:
            return next(iter(accounts), None)
        by_spelling = {account.username: account for account in accounts}
        spellings = (login, login.strip(), User.normalize_username(login).strip())
        return next((by_spelling[spelling] for spelling in spellings if spelling in by_spelling), None)


def account_named(login: str) -> User | None:
    """Return the account that this login means, if there is one."""
    return Namesakes([login]).meant_by(login)


def stored_spelling(login: str) -> str:
    """Return a login as its account has it, or unchanged if it means no account."""
    account = account_named(login)
    return account.username if account else login


def is_taken(login: str, *, besides: User | None = None) -> bool:
    """Return True if an account has this login in any spelling."""
    return any(account != besides for account in Namesakes([login]).of(login))


def refuse_taken(login: str, *, besides: User | None = None) -> None:
    """Raise ValidationError if an account has this login in any spelling."""
    if is_taken(login, besides=besides):
        raise User().unique_error_message(User, ["username"])


def claim(accounts: Collection[User]) -> None:
    """Raise IntegrityError if another account has the login of one of these, which this transaction has made or renamed.

    Call it last: a long import then holds the lock only for its commit, and waits for no row while it does.
    """
    lock()
    namesakes = Namesakes(account.username for account in accounts)
    if any(len(namesakes.of(account.username)) > 1 for account in accounts):
        raise IntegrityError("another account has this login")


def lock() -> None:
    """Keep other transactions from taking a login until this one ends."""
    take_turn("logins")

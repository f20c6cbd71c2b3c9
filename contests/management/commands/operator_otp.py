"""`manage.py operator_otp`, for a login in any spelling."""

from typing import Any

from contests.accounts import logins
from judging.management.commands import operator_otp


class Command(operator_otp.Command):
    """Finds the account as the login page does."""

    def handle(self, *args: Any, **options: Any) -> None:
        options["user"] = logins.stored_spelling(options["user"])
        super().handle(*args, **options)

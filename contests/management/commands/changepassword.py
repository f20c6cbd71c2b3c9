"""`manage.py changepassword`: Django's command, for a login in any spelling."""

from typing import Any

from django.contrib.auth.management.commands import changepassword

from contests.accounts import logins


class Command(changepassword.Command):
    """Finds the account as the login page does."""

    def handle(self, *args: Any, **options: Any) -> Any:
        if options["username"]:
            options["username"] = logins.stored_spelling(options["username"])
        return super().handle(*args, **options)

"""`manage.py createsuperuser`: Django's command, which also refuses another spelling of an account's login."""

from copy import copy
from typing import Any

from django.conf import settings
from django.contrib.auth.management.commands import createsuperuser

from contests.accounts import logins


class Command(createsuperuser.Command):
    """Validates the login with one more rule, and names the step that is left."""

    username_field: Any

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # A copy, because the model's own field also validates accounts that exist.
        self.username_field = copy(self.username_field)
        self.username_field.validators = [*self.username_field.validators, logins.refuse_taken]

    def handle(self, *args: Any, **options: Any) -> None:
        super().handle(*args, **options)
        if settings.OPERATOR_2FA and options["verbosity"]:
            command = f"{settings.COMMAND} operator_otp {options['username'] or 'NAME'}"
            self.stdout.write(f"The login also needs a code. To get its secret, run `{command}`.")

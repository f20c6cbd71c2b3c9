"""`manage.py runserver`: Django's command, which also says why a production site's pages will fail."""

from django.conf import settings
from django.contrib.staticfiles.management.commands import runserver

from config import production


class Command(runserver.Command):
    def on_bind(self, server_port: int) -> None:
        super().on_bind(server_port)
        steps = production.missing_steps()
        if settings.PRODUCTION and steps:
            self.stderr.write(production.advice(steps))

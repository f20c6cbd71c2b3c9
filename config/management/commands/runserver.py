"""`manage.py runserver`: Django's command, with waiting requests and the runner channel."""

from typing import Any

from django.conf import settings
from django.contrib.staticfiles.management.commands import runserver

from config.settings_parts import production

# It imports the models, and the reloader must outlive a mistake in them.
lazy from config.operations.server.development import DevelopmentServer


class Command(runserver.Command):
    def get_handler(self, *args: Any, **options: Any) -> Any:
        self.server_cls = DevelopmentServer
        return super().get_handler(*args, **options)

    def run(self, **options: Any) -> None:
        try:
            super().run(**options)
        finally:
            # With the reloader, the server runs in a thread that no signal reaches.
            if server := getattr(self.server_cls, "running", None):
                server.shutdown()

    def on_bind(self, server_port: int) -> None:
        """Also say why a production site's pages will fail."""
        super().on_bind(server_port)
        steps = production.missing_steps()
        if settings.PRODUCTION and steps:
            self.stderr.write(production.advice(steps))

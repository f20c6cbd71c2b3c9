"""`manage.py migrate`: Django's command, but it upgrades completely or changes nothing."""

from typing import Any

from django.apps import apps
from django.core.management import CommandError
from django.core.management.commands import migrate
from django.db import connection, transaction

from config.db_backend.call import unlimited


class Command(migrate.Command):
    """All migrations and the SQL functions are one transaction, which may take as long as the tables are large."""

    def check_arguments(self, *, app_label: str | None, **_: Any) -> None:
        """Raise CommandError, before a data folder is made for a mistyped line."""
        if app_label and app_label not in {app.label for app in apps.get_app_configs()}:
            raise CommandError(f"No installed app with label {app_label!r}. To name a data folder, use --data DIR.")

    def handle(self, *args: Any, **options: Any) -> None:
        """Run everything in one transaction."""
        with unlimited(), transaction.atomic(), connection.cursor() as cursor:
            cursor.execute("SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0")
            try:
                self.migrate(options)
            except Exception:
                self.stderr.write("The database was not changed.")
                raise

    def migrate(self, options: dict[str, Any]) -> None:
        """Apply the migrations."""
        super().handle(**options)

    def migration_progress_callback(self, action: str, *args: Any, **kwargs: Any) -> None:
        """Run deferred triggers after each migration, as its commit would: PostgreSQL alters no table while some are pending."""
        if action in {"apply_success", "unapply_success"}:
            connection.check_constraints()
        super().migration_progress_callback(action, *args, **kwargs)

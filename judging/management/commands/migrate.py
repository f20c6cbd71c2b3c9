"""`manage.py migrate`: Django's command, but it upgrades completely or changes nothing."""

from typing import Any

from django.core.management.commands import migrate
from django.db import connection, transaction

from db_backend.call import unlimited


class Command(migrate.Command):
    """All migrations and the SQL functions are one transaction, which may take as long as the tables are large."""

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

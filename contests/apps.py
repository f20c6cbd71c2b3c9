"""Django's registration of the contests app."""

from functools import partial
from pathlib import Path

from django.db.models.signals import post_migrate

from config.shared.apps import OurConfig

SQL = Path(__file__).parent / "sql"


class ContestsConfig(OurConfig):
    """The contests app."""

    name = "contests"
    is_lazy = True

    def ready(self) -> None:
        """Ask to be told when migrations have run."""
        super().ready()
        from judging import sql  # noqa: PLC0415 - Django's connections are not there while apps load

        sql.FOLDERS.append(SQL)
        post_migrate.connect(partial(sql.follow_tables, SQL, table="contests_activity"), sender=self, weak=False)
        post_migrate.connect(_mark_own_judges, sender=self)


def _mark_own_judges(**_: object) -> None:
    """No migration can do this, because the ledger's triggers are installed after the last one."""
    from contests.pools.routing import mark_stored_problems  # noqa: PLC0415 - it needs the models

    mark_stored_problems()

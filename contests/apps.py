"""Django's registration of the contests app."""

from pathlib import Path
from typing import Any

from django.apps import AppConfig
from django.db.models.signals import post_migrate
from django.utils.module_loading import import_string

SQL = Path(__file__).parent / "sql"


class ContestsConfig(AppConfig):
    """The contests app."""

    name = "contests"
    default_auto_field = "django.db.models.BigAutoField"

    def ready(self) -> None:
        """Have the audit compare what results are computed from, add steps to the sweep, and ask to be told when migrations have run."""
        from contests import audited  # noqa: PLC0415 - models are not there while apps load
        from contests.accounts.login_addresses import delete_old_logins  # noqa: PLC0415 - as above
        from judging import sql  # noqa: PLC0415 - as above
        from judging.ledger import covered  # noqa: PLC0415 - as above
        from judging.queue import sweep_steps  # noqa: PLC0415 - as above

        covered.TABLES += audited.TABLES
        sql.FOLDERS.append(SQL)
        sweep_steps.STEPS.append(_follow_generating)
        sweep_steps.STEPS.append(_cancel_waiting_runs)
        sweep_steps.STEPS.append(_prune_some_runs)
        sweep_steps.STEPS.append(delete_old_logins)
        post_migrate.connect(_install_functions, sender=self)


def _follow_generating() -> bool:
    # By its name: the importers stand above this file, and a command that does not sweep need not load them.
    return bool(import_string("contests.importing.generating.jobs.follow_jobs")())


def _cancel_waiting_runs() -> bool:
    return bool(import_string("contests.runs.upkeep.cancel_waiting")())


def _prune_some_runs() -> bool:
    return bool(import_string("contests.runs.upkeep.prune_some_runs")())


def _install_functions(*, using: str, **_: Any) -> None:
    from judging import sql  # noqa: PLC0415 - Django's connections are not there while apps load

    sql.install(SQL, using=using)

"""Django's registration of the judging app."""

from typing import Any

from django.db.models.signals import post_migrate

from config.shared.apps import OurConfig


class JudgingConfig(OurConfig):
    """The judging app. Its SQL functions are installed again after each `migrate`."""

    name = "judging"
    is_lazy = True

    def ready(self) -> None:
        """Ask to be told when migrations have run."""
        super().ready()
        post_migrate.connect(_install_functions, sender=self)


def _install_functions(*, using: str, **_: Any) -> None:
    from judging import sql  # noqa: PLC0415 - Django's connections are not there while apps load

    sql.install(using=using)

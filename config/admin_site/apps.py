"""Django's registration of the admin. Only our own commands start without its pages."""

from collections.abc import Sequence
from typing import Any

from django.apps import AppConfig, apps
from django.contrib.admin.apps import SimpleAdminConfig
from django.contrib.admin.checks import check_admin_app, check_dependencies
from django.core import checks

from config.shared.apps import OurConfig, load_pages_and_hooks, only_a_command_runs

LAZY_LIBRARIES = {
    *("django", "django_otp", "django_structlog", "unfold"),
    *("rest_framework", "drf_spectacular", "drf_spectacular_sidecar"),
}
"""Their apps and commands do not ask for the admin's pages. Any other app might."""


class OperatorsConfig(SimpleAdminConfig):
    """Django's admin with our site."""

    default_site = "config.admin_site.site.OperatorsSite"

    def ready(self) -> None:
        """Register Django's two checks and the pages. Django's second check would not load pages."""
        checks.register(check_dependencies, checks.Tags.admin)
        checks.register(_check_pages, checks.Tags.admin)
        # `reap` runs every minute, and the pages would be most of its time.
        can_wait = only_a_command_runs.is_set() and all(map(_is_lazy, apps.get_app_configs()))
        if not can_wait:
            load_pages_and_hooks()


def _is_lazy(app: AppConfig) -> bool:
    if isinstance(app, OurConfig):
        return app.is_lazy
    # `config` itself has only commands, tags and static files.
    return app.name == "config" or app.name.partition(".")[0] in LAZY_LIBRARIES


def _check_pages(app_configs: Sequence[AppConfig] | None, **_: Any) -> list[checks.CheckMessage]:
    load_pages_and_hooks()
    return check_admin_app(app_configs)

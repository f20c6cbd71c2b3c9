"""Django's registration of the admin, whose pages are imported only where they are used."""

from collections.abc import Sequence
from typing import Any

from django.apps import AppConfig
from django.contrib.admin.apps import SimpleAdminConfig
from django.contrib.admin.checks import check_admin_app, check_dependencies
from django.core import checks

from config.shared.apps import load_pages_and_hooks


class OperatorsConfig(SimpleAdminConfig):
    """Django's admin with our site."""

    default_site = "config.admin_site.site.OperatorsSite"

    def ready(self) -> None:
        """Register Django's two checks. Unchanged, the second could run before there are pages."""
        checks.register(check_dependencies, checks.Tags.admin)
        checks.register(_check_pages, checks.Tags.admin)


def _check_pages(app_configs: Sequence[AppConfig] | None, **_: Any) -> list[checks.CheckMessage]:
    load_pages_and_hooks()
    return check_admin_app(app_configs)

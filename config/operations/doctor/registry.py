"""Register the checks, each under the tag by which `doctor` lists it."""

import logging
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from django.conf import settings
from django.core import checks
from django.core.checks.registry import CheckRegistry

from config.operations.doctor import database, judging, proxy, storage, tasks
from config.settings_parts import production

Check = Callable[[], Iterable[checks.CheckMessage]]


def check_settings() -> Iterable[checks.CheckMessage]:
    """Run Django's checks. Those for deployments demand HTTPS, which `start` does without."""
    yield from checks.run_checks(include_deployment_checks=settings.PRODUCTION)
    if settings.DEBUG:
        yield checks.Warning("Error pages show source code and settings.", "Unset ASSIZE_DEBUG.", id="assize.debug")
    if settings.DEMO:
        yield checks.Warning("The demo's published passwords work.", "Unset ASSIZE_DEMO.", id="assize.demo")
    if production.lacks_static_files():
        remedy = f"Run `{settings.COMMAND} collectstatic --noinput`, and restart the site."
        yield checks.Error("The static files were not collected, so every page fails.", remedy, id="assize.static")


CHECKS: dict[str, Check] = {
    "settings": check_settings,
    "database": database.check_server,
    "grants": database.check_grants,
    "migrations": database.check_migrations,
    "accounts": database.check_accounts,
    "clock": database.check_clock,
    "disk": storage.check_disk,
    "storage": storage.check_storage,
    "files": storage.check_files,
    "proxy": proxy.check_proxy,
    "tasks": tasks.check_tasks,
    "reaper": partial(judging.check_kind, "reaper"),
    "audit": partial(judging.check_kind, "audit"),
    "judging": judging.check_judging,
    "backup": storage.check_backup,
}
REQUIRES = {
    "grants": {"database"},
    "migrations": {"grants"},
    "accounts": {"migrations"},
    "clock": {"database"},
    "files": {"migrations", "storage"},
    "tasks": {"migrations"},
    "reaper": {"migrations"},
    "audit": {"migrations"},
    "judging": {"migrations"},
    "backup": {"storage"},
}
"""A check is skipped when one that it requires has found an error, or was skipped."""


def registry() -> CheckRegistry:
    made = CheckRegistry()
    for tag, check in CHECKS.items():
        made.register(_system_check(check), tag)
    return made


def _system_check(check: Check) -> Callable[..., list[checks.CheckMessage]]:
    def run(**_: Any) -> list[checks.CheckMessage]:
        # The findings say it. The log would add a traceback for each try of a broken storage.
        logging.disable(logging.ERROR)
        try:
            return list(check())
        except Exception as error:  # one broken part must not hide the findings about the others
            return [checks.Error(f"The check failed: {error}", "Remove this cause, and run `doctor` again.", id="assize.failed")]
        finally:
            logging.disable(logging.NOTSET)

    return run

"""Let modules that have moved be imported under the names that a release's manual gave them.

A site's own settings may still name the database `ENGINE` `db_backend`, for example.
"""

import sys
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any

MOVED = {
    "config.postgresql": "config.db_backend",
    "config.server.logins": "contests.serving.logins",
    "config.server.page_streams": "contests.serving.page_streams",
    "config.server.shared_pages": "contests.serving.shared_pages",
    "config.shared.admin.actions": "config.shared.admin.earlier_names",
    "config.shared.admin.base": "config.shared.admin.earlier_names",
    "config.shared.admin.extending": "config.shared.admin.earlier_names",
    "contests.api.icpc": "contests.contest_api",
    "contests.joined_pdf": "contests.problems.joined_pdf",
    "contests.site.blanks": "config.shared.pages.blanks",
    "contests.site.caching": "config.shared.pages.caching",
    "contests.site.runs": "contests.runs.site",
    "contests.writing.functions.shipped": "contests.problems.functions.shipped",
    "db_backend": "config.db_backend",
    "judging.admin.runner_actions": "runners.admin.runner_actions",
    "judging.queue.place_in_queue": "judging.health.place_in_queue",
    "judging.states": "judging.rules.states",
    "runners.prepared": "config.shared.prepared",
}
"""Each earlier name with the present one. A package takes its modules along."""

ADMIN_NAMES = {
    "Group": "Role",
    "LedgerRecord": "Ledger",
    "ProblemVersion": "Version",
    "TOTPDevice": "SecondFactor",
    "User": "Account",
    "WebhookMessage": "Message",
}
"""The admins that 0.5.0 did not name after their models."""


def present_name(name: str) -> str | None:
    """Return the present name of a module that has moved; None for any other."""
    package = name
    while package:
        if package in MOVED:
            return MOVED[package] + name.removeprefix(package)
        package = package.rpartition(".")[0]
    return None


class MovedModules:
    """A finder and loader for `sys.meta_path`. Both names give the same module, with one state."""

    def find_spec(self: Any, name: str, *_: object) -> ModuleSpec | None:
        present = present_name(name)
        if present is None:
            return None
        return ModuleSpec(name, self, loader_state=present)

    def create_module(self, _spec: ModuleSpec) -> None:
        """Leave it to Python to make an empty module."""

    def exec_module(self, empty: ModuleType) -> None:
        spec: Any = empty.__spec__
        sys.modules[spec.name] = import_module(spec.loader_state)


def keep_importable() -> None:
    finder: Any = MovedModules()
    # First, or Python would find a moved package's files and run them a second time.
    sys.meta_path.insert(0, finder)


def keep_admin_name(admin_class: type) -> None:
    """Let `JobAdmin` be imported as `JobPages`, which a feature for 0.5.0 subclasses."""
    if admin_class.__module__.startswith(("contests.", "judging.", "runners.")):
        name = admin_class.__name__.removesuffix("Admin")
        vars(sys.modules[admin_class.__module__]).setdefault(f"{ADMIN_NAMES.get(name, name)}Pages", admin_class)

"""The base classes of our apps. The command line reads them before there are settings, so this imports nothing of ours."""

from importlib import import_module
from typing import NamedTuple

from django.apps import AppConfig, apps
from django.core.exceptions import ImproperlyConfigured
from django.utils.module_loading import module_has_submodule


class OurConfig(AppConfig):
    """An app of ours. Its `hooks.py` is imported when Django starts, and the site has the addresses of its `urls.py`."""

    default = False
    default_auto_field = "django.db.models.BigAutoField"

    def __init_subclass__(cls) -> None:
        # Django chooses among all configurations that a module has, also those that it only imports.
        cls.default = "name" in vars(cls)

    def ready(self) -> None:
        if self.has_module("hooks"):
            import_module(f"{self.name}.hooks")

    def has_module(self, name: str) -> bool:
        return self.module is not None and module_has_submodule(self.module, name)


class ListedCommand(NamedTuple):
    """A feature's line in `assize --help`."""

    name: str
    purpose: str
    needs_database: bool = True


class FeatureConfig(OurConfig):
    """A feature of contests. `needs` are the features that it imports, by their apps' names."""

    needs: tuple[str, ...] = ()
    commands: tuple[ListedCommand, ...] = ()

    def ready(self) -> None:
        """Raises ImproperlyConfigured if a feature is missing that it needs."""
        for needed in self.needs:
            if not apps.is_installed(needed):
                raise ImproperlyConfigured(f"{self.name} needs {needed}. Add that to config/features.py, or leave both out.")
        super().ready()

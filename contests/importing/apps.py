"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig, ListedCommand


class ImportingConfig(FeatureConfig):
    """Problems, teams and whole contests come from files, or from another contest."""

    name = "contests.importing"
    is_lazy = True
    needs = ("contests.publishing",)
    commands = (
        ListedCommand("import_problems", "Add or update problems from folders or ZIP files"),
        ListedCommand("import_jury", "Make the accounts of judges and admins"),
    )

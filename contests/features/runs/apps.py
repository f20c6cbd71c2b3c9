"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class RunsConfig(FeatureConfig):
    """Teams try programs out before they submit them."""

    name = "contests.features.runs"
    is_lazy = True

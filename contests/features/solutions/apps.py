"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class SolutionsConfig(FeatureConfig):
    """Teams read the model solutions afterwards."""

    name = "contests.features.solutions"
    is_lazy = True

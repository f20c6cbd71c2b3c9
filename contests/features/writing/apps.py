"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class WritingConfig(FeatureConfig):
    """A form in which problems are written and edited."""

    name = "contests.features.writing"
    is_lazy = True
    needs = ("contests.importing",)

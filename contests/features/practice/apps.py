"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class PracticeConfig(FeatureConfig):
    """Any account practises on the problems of a finished contest."""

    name = "contests.features.practice"
    is_lazy = True
    needs = ("contests.importing",)

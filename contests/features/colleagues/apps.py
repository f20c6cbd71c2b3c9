"""The app of colleagues."""

from config.shared.apps import FeatureConfig


class ColleaguesConfig(FeatureConfig):
    """Further teachers for one class."""

    name = "contests.features.colleagues"
    is_lazy = True

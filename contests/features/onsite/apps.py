"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class OnsiteConfig(FeatureConfig):
    """Balloons and printing."""

    name = "contests.features.onsite"
    is_lazy = True

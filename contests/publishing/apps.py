"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class PublishingConfig(FeatureConfig):
    """Final results with their proof, medals, and the award ceremony."""

    name = "contests.publishing"
    is_lazy = True

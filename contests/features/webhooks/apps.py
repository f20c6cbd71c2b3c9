"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class WebhooksConfig(FeatureConfig):
    """Other programs are told of each verdict."""

    name = "contests.features.webhooks"
    is_lazy = True

"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class ClarificationsConfig(FeatureConfig):
    """Teams ask, and the jury answers and announces."""

    name = "contests.features.clarifications"
    is_lazy = True

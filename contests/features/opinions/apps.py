"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class OpinionsConfig(FeatureConfig):
    """Idle runners give second opinions on verdicts."""

    name = "contests.features.opinions"
    is_lazy = True

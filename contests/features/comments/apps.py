"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class CommentsConfig(FeatureConfig):
    """The jury comments on lines of a program, and its team answers."""

    name = "contests.features.comments"
    is_lazy = True

"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class GradebookConfig(FeatureConfig):
    """A teacher grades by hand, and exports a class's grades."""

    name = "contests.features.gradebook"
    is_lazy = True

"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig, ListedCommand


class SimilarityConfig(FeatureConfig):
    """Finds programs that resemble each other."""

    name = "contests.features.similarity"
    is_lazy = True
    commands = (ListedCommand("similar", "List the programs in a folder that resemble each other", needs_database=False),)

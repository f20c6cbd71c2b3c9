"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig, ListedCommand


class ShadowConfig(FeatureConfig):
    """Follows another contest system, and judges its submissions again."""

    name = "contests.features.shadow"
    is_lazy = True
    needs = ("contests.features.contest_api", "contests.importing", "contests.publishing")
    commands = (ListedCommand("shadow", "Follow another contest system"),)

"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig, ListedCommand


class ToolchainsConfig(FeatureConfig):
    """The site distributes compilers to its runners."""

    name = "contests.features.toolchains"
    is_lazy = True
    commands = (ListedCommand("toolchain", "Add, list or delete the compilers that the site gives to its runners"),)

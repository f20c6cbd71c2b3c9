"""The commands that the features declare. The command line asks before there are settings."""

from django.apps import AppConfig

from config.features import FEATURES
from config.shared.apps import ListedCommand


def feature_commands() -> list[ListedCommand]:
    """Return the commands that the features declare."""
    configs = [AppConfig.create(name) for name in FEATURES]
    return [command for config in configs for command in getattr(config, "commands", ())]

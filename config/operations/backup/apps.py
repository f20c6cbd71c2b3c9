"""The app of the pages that download and restore a backup."""

from config.shared.apps import OurConfig


class BackupConfig(OurConfig):
    name = "config.operations.backup"
    is_lazy = True

"""Remove the parts of backups that killed processes have left."""

from pathlib import Path

from config.operations.backup import daily
from judging.management.output_file import remove_drafts

TIMED_NAME = "assize-????????T??????Z.zip"


def remove_from(folder: Path) -> None:
    """Each backup has another time in its name, so `output_file` finds no earlier one's draft."""
    remove_drafts(folder, TIMED_NAME)


def remove_from_data_folder() -> None:
    remove_from(daily.folder())

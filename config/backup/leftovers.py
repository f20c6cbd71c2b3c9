"""Remove the parts of backups that killed processes have left."""

from pathlib import Path

from django.conf import settings

from config.backup import daily
from config.shared.scratch_folders import remove_abandoned
from judging.management.output_file import remove_drafts

TIMED_NAME = "assize-????????T??????Z.zip"


def remove_from(folder: Path) -> None:
    """Each backup has another time in its name, so `output_file` finds no earlier one's draft."""
    remove_drafts(folder, TIMED_NAME)


def remove_from_data_folder() -> None:
    remove_from(daily.folder())
    # Release 0.4.0 wrote a download into a plain temporary folder.
    downloads = settings.DATA_DIR.glob(f"tmp????????/{TIMED_NAME}.*.part")
    # The data folder can be any of the user's, so a folder with anything else in it stays.
    folders = [file.parent for file in downloads if list(file.parent.glob("*")) == [file]]
    remove_abandoned(folders)

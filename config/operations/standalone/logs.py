"""Keep the logs of `start` small, also on a machine that stays on for months."""

import os
import shutil
from contextlib import suppress
from pathlib import Path

LOG_BYTES = 10 * 1024 * 1024


def cut_if_long(log: Path) -> None:
    """Move the text of a long log to `NAME.old`, which loses its earlier text.

    The program keeps the file open and appends to it, so the file is emptied and not renamed.
    """
    if not log.exists() or log.stat().st_size <= LOG_BYTES:
        return

    # On a full disk the copy fails, and emptying the log is then the more urgent.
    with suppress(OSError), log.open("rb") as text, log.with_suffix(".old").open("wb") as old:
        shutil.copyfileobj(text, old)
    os.truncate(log, 0)

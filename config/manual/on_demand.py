"""Render a checkout's manual when somebody first asks for it. That takes too long for every start, and for a request's thread."""

import fcntl
import functools
import logging
import shutil
import threading
import time
from pathlib import Path

from django.conf import settings

from config.manual import render, sources

logger = logging.getLogger(__name__)

PAUSE_SECONDS = 600
"""After a failure. The manual needs no login, so its readers must not be able to keep the generator running."""


class Rendering:
    """The manual of these sources in a folder, which is there once it is whole."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._under_way = threading.Lock()
        self._failed_at: float | None = None

    @property
    def has_failed(self) -> bool:
        return self._failed_at is not None and time.monotonic() < self._failed_at + PAUSE_SECONDS

    def start(self) -> None:
        """Begin to render in the background, unless that is under way or has just failed."""
        if not self.has_failed and self._under_way.acquire(blocking=False):
            threading.Thread(target=self._run, name="manual", daemon=True).start()

    def _run(self) -> None:
        try:
            self._render_once()
        except Exception:
            logger.exception("manual_not_rendered")
            self._failed_at = time.monotonic()
        finally:
            self._under_way.release()

    def _render_once(self) -> None:
        home = self.folder.parent
        home.mkdir(exist_ok=True)
        # All processes of a server share the folder.
        with (home / "lock").open("a") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if self.folder.is_dir():
                return
            # Renderings of other sources, and drafts of a server that was stopped.
            for outdated in filter(Path.is_dir, home.iterdir()):
                shutil.rmtree(outdated, ignore_errors=True)
            if warnings := render.render(self.folder):
                logger.warning("manual_has_warnings: %s", warnings)


@functools.cache
def rendering() -> Rendering:
    """Return this process's rendering. A change of the sources shows after a restart."""
    # The data folder can be any of the user's, so a usual name such as "manual" would be unsafe to empty.
    return Rendering(settings.DATA_DIR / "rendered-manual" / sources.digest())

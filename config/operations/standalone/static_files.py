"""Collect the static files for `start`. Their names then change with their content, so browsers keep them for ever."""

import hashlib
from collections.abc import Iterable, Iterator
from pathlib import Path

from django.conf import settings
from django.contrib.staticfiles.finders import get_finders
from django.core.management import call_command
from whitenoise.storage import CompressedManifestStaticFilesStorage

OF_TEAMS = ("site/", "judging/", "unfold/js/htmx/")
"""The folders from which the teams' pages load files."""
STAMP = ".sources"
"""This file is written last. It says from which files the folder was made."""


class Storage(CompressedManifestStaticFilesStorage):
    """Compresses only the files that a whole hall loads. The others would delay the first start by two seconds."""

    def compress_files(self, paths: Iterable[str]) -> Iterator[tuple[str, str]]:
        yield from super().compress_files([path for path in paths if path.startswith(OF_TEAMS)])


def collect_if_changed() -> None:
    """Collect the files, unless that was done for these very sources. Raises OSError."""
    stamp, sources = Path(settings.STATIC_ROOT) / STAMP, _digest_of_sources()
    if stamp.is_file() and stamp.read_text() == sources:
        return
    stamp.unlink(missing_ok=True)
    call_command("collectstatic", interactive=False, clear=True, verbosity=0)
    stamp.write_text(sources)


def _digest_of_sources() -> str:
    digest = hashlib.sha256()
    for finder in get_finders():
        for name, storage in sorted(finder.list([]), key=lambda found: found[0]):
            # An installer may give every file the same time, so the content decides.
            digest.update(name.encode() + b"\0" + Path(storage.path(name)).read_bytes())
    return digest.hexdigest()

"""Run the converter on a package's statements and store the pages. Packages with the same statements share them."""

import fcntl
import os
import resource
import signal
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path, PurePosixPath

import msgspec
import structlog
from django.conf import settings
from django.core.files.storage import default_storage

from contests.problems.statements import cache
from contests.problems.statements.cache import Download
from contests.problems.statements.converter import drawings
from contests.problems.statements.converter.source import MAX_MEMORY_MB, MAX_SECONDS
from contests.problems.statements.pandoc import OLDEST, find_pandoc
from contests.problems.statements.sources import Text
from contests.tasks import processes, scratch
from runners.agent.packages.zip_reader import open_archive
from runners.conda_forge import Unavailable

log = structlog.get_logger()
WALL_SECONDS = 4 * MAX_SECONDS
PACKAGE_SECONDS = MAX_SECONDS
"""After this much processor time no further statement of a package is begun: those of all other packages wait meanwhile."""


@dataclass(frozen=True, slots=True)
class Page:
    """A converted statement. `html` is empty if none could be made; `retry` says that the machine may be to blame."""

    html: str = ""
    losses: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
    pictures: tuple[Download, ...] = ()
    retry: bool = False


Pages = dict[str, Page]
"""By the name of the source."""


def pages_folder(sources: Download) -> str:
    """Return where the pages are kept. They are made again once a program for drawings is installed."""
    return cache.folder_of("-".join([PurePosixPath(sources.path).name, *drawings.installed()]))


def convert(sources: Download, texts: tuple[Text, ...], folder: str) -> Pages:
    """Return the pages, and store them in the folder. The processes of a machine take turns, so only the first does the work."""
    pandoc, failure = _pandoc() if any(text.kind == "tex" for text in texts) else ("", None)
    with scratch() as root, Path(settings.FILE_UPLOAD_TEMP_DIR, "statements.lock").open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if known := cache.read_index(folder, Pages):
            return known
        unpack_sources(sources, root)
        pages = dict(_pages(root, texts, pandoc, failure, folder))
        if not any(page.retry for page in pages.values()):
            cache.write_index(folder, pages)
        return pages


def convert_one(root: Path, name: str, folder: str) -> Page:
    """Return the page of one source below `root`. Only its pictures are stored in the folder."""
    pandoc, failure = _pandoc() if name.lower().endswith(".tex") else ("", None)
    return failure or _page(root, name, pandoc, folder)


def unpack_sources(sources: Download, root: Path) -> None:
    with default_storage.open(sources.path) as stream, open_archive(stream) as archive:
        for entry in archive.entries:
            path = root / entry.filename
            path.parent.mkdir(parents=True, exist_ok=True)
            with path.open("wb") as file:
                file.writelines(archive.pieces(entry))


def _pages(root: Path, texts: tuple[Text, ...], pandoc: str, failure: Page | None, folder: str) -> Iterator[tuple[str, Page]]:
    """Yield the page of each source. English comes first, so that a package with too many statements keeps that one."""
    began = _seconds_of_children()
    for text in sorted(texts, key=lambda text: text.language != "en"):
        if text.kind == "pdf":
            continue
        if failure and text.kind == "tex":
            yield text.name, failure
        elif _seconds_of_children() - began >= PACKAGE_SECONDS:
            loss = f"The package's statements together need more than {PACKAGE_SECONDS} s to convert. Upload this one as a PDF."
            yield text.name, Page(losses=(loss,))
        else:
            yield text.name, _page(root, text.name, pandoc, folder)


def _seconds_of_children() -> float:
    """Return the processor time of this process's ended children. Unlike the clock, it does not depend on the machine's load."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def _pandoc() -> tuple[str, Page | None]:
    try:
        return find_pandoc(), None
    except Unavailable as error:
        remedy = f"Install pandoc {'.'.join(map(str, OLDEST))} or newer on the server, or upload a PDF."
        return "", Page(losses=(f"LaTeX needs pandoc. {remedy} {error!s:.200}",), retry=True)


def _page(root: Path, name: str, pandoc: str, folder: str) -> Page:
    with scratch() as output:
        page = _run([sys.executable, "-X", "utf8", "-m", "converter", str(root), name, str(output), pandoc])
        return replace(page, pictures=tuple(cache.keep(folder, path) for path in sorted(output.iterdir()) if path.name in page.html))


def _run(command: list[str]) -> Page:
    """Run the converter without the server's environment, which has secrets."""
    environment = {name: value for name, value in os.environ.items() if name.startswith(("PYTHON", "LD_LIBRARY_PATH"))}
    with subprocess.Popen(
        command,
        cwd=Path(__file__).parent,
        env=environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        process_group=0,
        preexec_fn=partial(processes.follow, os.getpid()),  # noqa: PLW1509 - it takes no lock
    ) as process:
        try:
            output, errors = process.communicate(timeout=WALL_SECONDS)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            return Page(losses=(f"Its conversion took more than {WALL_SECONDS} s.",), retry=True)
    if process.returncode == 0:
        return msgspec.json.decode(output, type=Page)
    if -process.returncode in (signal.SIGKILL, signal.SIGXCPU, signal.SIGABRT):
        return Page(losses=(f"Its conversion needs more than {MAX_SECONDS} s or {MAX_MEMORY_MB} MB.",))
    log.error("statement_converter_failed", code=process.returncode, errors=errors.decode(errors="replace")[-2000:])
    return Page(losses=("The converter failed. The server's log says why.",), retry=True)

"""Find the files that make up the manual, and the place of each in it.

The manual is docs/README.md and all that its links reach, also outside docs/. Standard library only: a wheel's build uses this.
"""

import hashlib
import os
import re
from collections.abc import Callable
from pathlib import Path, PurePosixPath

PROJECT = Path(__file__).resolve().parents[2]
INDEX = PurePosixPath("docs/README.md")
SHIPPED = Path(__file__).with_name("html")
"""The rendered manual. Only a wheel has this folder."""

# Code comes first, so that what looks like a link inside it is left alone.
CODE_OR_LINK = re.compile(r"```.*?```|`[^`\n]*`|\]\((?!\w+:)(?P<file>[^)#\s]+)", re.DOTALL)


def place_of(file: PurePosixPath) -> PurePosixPath:
    """Return the path that a file of the repository has in the manual."""
    if file == INDEX:
        return PurePosixPath("index.md")
    if file.is_relative_to("docs"):
        return file.relative_to("docs")
    return "repository" / file


def target_of(link: str, page: PurePosixPath) -> PurePosixPath:
    """Return the file of the repository that a page's relative link means."""
    return PurePosixPath(os.path.normpath(page.parent / link))


def linked_files(text: str, page: PurePosixPath) -> list[PurePosixPath]:
    """Return the files that this text of a page links to or shows, in their order."""
    return [target_of(found["file"], page) for found in CODE_OR_LINK.finditer(text) if found["file"]]


def with_links_changed(text: str, change: Callable[[str], str]) -> str:
    """Return a page's text with the file of each relative link replaced."""

    def replace(found: re.Match[str]) -> str:
        return f"]({change(found['file'])}" if found["file"] else found[0]

    return CODE_OR_LINK.sub(replace, text)


def read(project: Path = PROJECT) -> dict[PurePosixPath, bytes]:
    """Return the content of each file of the manual, by its path in the repository. The generator reports a missing one."""
    files: dict[PurePosixPath, bytes] = {}
    waiting = [INDEX]
    while waiting:
        file = waiting.pop(0)
        if file in files or ".." in file.parts or file.is_absolute() or not (project / file).is_file():
            continue
        files[file] = (project / file).read_bytes()
        if file.suffix == ".md":
            waiting += linked_files(files[file].decode(), file)
    return files


def digest() -> str:
    """Return a name that changes with all that a checkout's rendering depends on."""
    makers = [PROJECT / "requirements.txt", *sorted(Path(__file__).parent.glob("*.*"))]
    whole = hashlib.sha256()
    for file, content in read().items():
        whole.update(bytes(file) + b"\0" + content)
    for maker in makers:
        whole.update(maker.read_bytes())
    return whole.hexdigest()[:16]

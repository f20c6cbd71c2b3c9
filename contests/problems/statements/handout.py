"""The statement and downloads of an own type. They have their own ZIP, since its file is secret."""

from pathlib import Path
from typing import IO

from contests.problems.statements.sources import FOLDERS, oversized, texts_in, usable_files
from runners.agent.errors import Invalid
from runners.agent.packages.archive import unpack
from runners.agent.packages.zip_reader import open_archive

ATTACHMENTS = "attachments"
MOST_NAMED = 5


def unpack_handout(content: IO[bytes], root: Path) -> bool:
    """Unpack into an empty folder, and return whether it has a statement.

    Raises Invalid, also for a file that teams would not get.
    """
    unpack(content, root)
    if not any((root / name).is_dir() for name in (ATTACHMENTS, *FOLDERS) if name):
        _restore_attachments(content, root)

    texts = texts_in(root)
    used = {*usable_files(root, texts, []), *(text.name for text in texts)}
    names = [str(path.relative_to(root)) for path in sorted(root.rglob("*")) if path.is_file()]
    stray = [name for name in names if name not in used and not name.startswith(f"{ATTACHMENTS}/")]
    faults = oversized(root)
    if stray or not names:
        faults.append(
            f"Nobody would get {', '.join(stray[:MOST_NAMED]) or 'anything'}. "
            f"Call the statement statement/problem.md, and put downloads into {ATTACHMENTS}/"
        )
    if faults:
        raise Invalid("statement", faults)
    return bool(texts)


def _restore_attachments(content: IO[bytes], root: Path) -> None:
    """Unpacking strips a ZIP's only folder."""
    with open_archive(content) as archive:
        names = [entry.filename.replace("\\", "/") for entry in archive.entries if not entry.is_dir()]
    if any(name.startswith(f"{ATTACHMENTS}/") for name in names):
        stripped = root.rename(root.with_name(ATTACHMENTS))
        root.mkdir()
        stripped.rename(root / ATTACHMENTS)

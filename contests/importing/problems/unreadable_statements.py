"""Keep a statement that is not Unicode from teams. No guess of its encoding gets every language right."""

from pathlib import Path

from contests.importing.formats.statements import NOT_UNICODE, SAVE_AS_UTF_8
from contests.problems.statements.sources import undecodable
from judging.files.blobs import open_file
from judging.models import StoredFile
from runners.agent.packages.zip_reader import open_archive
from runners.agent.rules.findings import finding_of, warning

ENDING = ".not-utf-8"


def set_aside_unreadable(folder: Path, notes: list[str]) -> bool:
    """Rename such statements, so that they stay in the package but make no page. Return True if there were any.

    Afterwards `notes` has one warning about them.
    """
    found: list[str] = []
    # Another source in the same language then comes first, and may have the same fault.
    while names := undecodable(folder):
        for name in names:
            (folder / name).rename(folder / f"{name}{ENDING}")
        found += names
    # A conversion renames a statement, so only its warning has the name that the jury knows.
    earlier = [finding for finding in map(finding_of, notes) if finding.kind == NOT_UNICODE]
    originals = [name for finding in earlier for name in finding.files]
    notes[:] = [note for note in notes if finding_of(note).kind != NOT_UNICODE]
    if found:
        notes.append(warning(NOT_UNICODE, SAVE_AS_UTF_8, originals or found))
    return bool(found)


def take_earlier_statements(folder: Path, earlier: StoredFile) -> None:
    """Replace such statements by those of an earlier conversion, which teams have been reading."""
    names = undecodable(folder)
    if not names:
        return
    with open_file(earlier) as content, open_archive(content) as archive:
        for entry in archive.entries:
            if entry.filename in names:
                # It can be a hard link to the original.
                (folder / entry.filename).unlink()
                (folder / entry.filename).write_bytes(b"".join(archive.pieces(entry)))

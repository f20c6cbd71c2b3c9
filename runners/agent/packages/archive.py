"""ZIP archives from strangers, unpacked under bounds.

Names and sizes are all checked before the first byte is written. zipfile reads no more of an entry than its stated size.
"""

import errno
import lzma
import os
import re
import stat
import tempfile
import unicodedata
import zipfile
import zlib
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath
from typing import IO

from runners.agent.errors import Invalid
from runners.agent.packages.sizes import megabytes, size_fault

MAX_ENTRIES = 20_000
MAX_AT_ONCE = 32 << 20
"""The most that is held in memory of one file."""

SETTINGS = re.compile(r"config\.yml|problem\.yaml|domjudge-problem\.ini|\.timelimit|data/(?!.*\.files/).*\.(?:yaml|args)")
AT_ROOT = re.compile(r"config\.yml|problem\.yaml|domjudge-problem\.ini|data/(?:sample|secret)/.*\.in")
"""The names by which a package's own folder is known."""

WANTED = frozenset({".timelimit"})
"""A hidden file that says something: where DOMjudge keeps a problem's time limit."""

NEEDED = re.compile(
    r"config\.yml|problem\.yaml|(?:tests|data)/.*\.(?:in|out|ans|yaml|args)|data/.*\.files/.*"
    r"|(?:checker|interactor|output_validators?|static_validator|graders|include)/.*"
)
"""The folders that judging reads. Without one of their files a verdict could be wrong; a statement or a picture can be missing."""

SECRET_TEST = re.compile(r"data/secret/.*\.(?:in|ans|out)")
MAX_LINK_BYTES = 4096
MAX_LINKS_IN_A_ROW = 40
"""As the kernel has it."""

PIECE = 1 << 18
BROKEN = (zipfile.BadZipFile, zlib.error, lzma.LZMAError, EOFError, NotImplementedError, RuntimeError, OSError, ValueError)
"""The exceptions of zipfile for damage, encryption and unknown compression."""

OF_THE_MACHINE = frozenset({errno.ENOSPC, errno.EDQUOT, errno.EIO, errno.EROFS, errno.EMFILE, errno.ENFILE})
"""Errors that are not the archive's fault."""


class OverLimit(Invalid):
    """An archive is larger than this machine's settings allow."""


@dataclass
class Listing:
    """The entries of an archive to write, by cleaned name, and the notes about them."""

    files: dict[str, zipfile.ZipInfo] = field(default_factory=dict)
    links: dict[str, zipfile.ZipInfo] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)
    faults: list[str] = field(default_factory=list)


def unpack(source: Path | IO[bytes], target: Path, *, skim: bool = False) -> tuple[str, ...]:
    """Write the archive's files below the empty directory `target`; return notes for its author.

    `skim` is for readers that judge nothing: a large secret test keeps its size, but only its beginning is unpacked.
    Raises Invalid with every fault of the names, or with the first of the contents, and OSError for a fault of the machine.
    """
    try:
        archive = zipfile.ZipFile(source)
    except BROKEN as error:
        raise damaged("not a zip, or a damaged one", error) from error
    with archive:
        listing = survey(archive.infolist())
        _resolve_links(archive, listing)
        if listing.faults:
            raise Invalid("archive", listing.faults)
        _check_sizes(listing.files)
        _write_all(archive, listing, target, skim=skim)
    return tuple(listing.notes)


def damaged(what: str, error: Exception) -> Exception:
    """Return what to raise for what reading an archive raised: a full disk is not the archive's fault."""
    if isinstance(error, OSError) and error.errno in OF_THE_MACHINE:
        return error
    return Invalid("archive", [f"{what}: {error}"])


def survey(entries: Iterable[zipfile.ZipInfo]) -> Listing:
    """Sort the entries into files and links, and list every fault of their names."""
    listing = Listing()
    for entry in entries:
        _place(entry, listing)
        if len(listing.files) + len(listing.links) + len(listing.faults) > MAX_ENTRIES:
            listing.faults.append(f"more than {MAX_ENTRIES} entries")
            break
    listing.notes = list(dict.fromkeys(listing.notes))
    _strip_outer_folder(listing)
    listing.faults += clashes([*listing.files, *listing.links])
    return listing


def _place(entry: zipfile.ZipInfo, listing: Listing) -> None:
    raw = entry.orig_filename.replace("\\", "/")
    if fault := name_fault(raw):
        listing.faults.append(f"{raw[:200]!r}: {fault}")
        return
    name = PurePosixPath(raw)
    if hidden := hidden_part(raw):
        listing.notes.append(f"ignored {hidden[:200]!r}: hidden")
        return
    kind = stat.S_IFMT(entry.external_attr >> 16)
    if raw.endswith("/") or kind == stat.S_IFDIR:
        return
    if kind not in {0, stat.S_IFREG, stat.S_IFLNK}:
        listing.faults.append(f"{raw[:200]!r}: neither a file nor a folder")
        return
    where = listing.links if kind == stat.S_IFLNK else listing.files
    if str(name) in listing.files or str(name) in listing.links:
        listing.faults.append(f"{raw[:200]!r}: occurs twice")
    where[str(name)] = entry


def hidden_part(name: str) -> str | None:
    """Return a path up to its first hidden file or folder, such as `.git` or a Mac's `__MACOSX`; None if it has none."""
    parts = PurePosixPath(name.replace("\\", "/")).parts
    for depth, part in enumerate(parts, start=1):
        if (part.startswith(".") and part not in WANTED and ".." not in parts) or part == "__MACOSX":
            return "/".join(parts[:depth])
    return None


def name_fault(raw: str) -> str | None:
    """Why an entry may not be called that, or None."""
    parts = raw.rstrip("/").split("/")
    if not raw or raw.startswith("/") or re.match(r"[A-Za-z]:", raw):
        return "an absolute name"
    if not raw.endswith("/") and not PurePosixPath(raw).parts:
        return "no name at all"
    if ".." in parts:
        return "a name that leads out"
    if any(ord(letter) < 32 or ord(letter) == 127 or 0xD800 <= ord(letter) <= 0xDFFF for letter in raw):
        return "a name with control characters"
    if any(len(part.encode()) > 255 for part in parts) or len(raw.encode()) > 2000:
        return "a name too long"
    return None


def _strip_outer_folder(listing: Listing) -> None:
    """Many tools wrap everything into a folder. More than one is stripped only to reach a package."""
    names = [*listing.files, *listing.links]
    common = PurePosixPath(os.path.commonpath([PurePosixPath(name).parent for name in names] or [PurePosixPath()])).parts
    prefixes = ("".join(f"{part}/" for part in common[:depth]) for depth in range(len(common) + 1))
    roots = (prefix for prefix in prefixes if any(AT_ROOT.fullmatch(name, len(prefix)) for name in names))
    top = next(roots, "".join(common[:1])).rstrip("/")
    if not top:
        return
    listing.notes.append(f"stripped the outer folder {top!r}")
    listing.files = {name[len(top) + 1 :]: entry for name, entry in listing.files.items()}
    listing.links = {name[len(top) + 1 :]: entry for name, entry in listing.links.items()}


def clashes(names: Iterable[str]) -> list[str]:
    """Names that some file system would take for one, and files that would have to be folders too."""
    seen: dict[str, str] = {}
    faults = []
    files = set(names)
    for name in sorted(files):
        path = PurePosixPath(name)
        for prefix in (*[str(parent) for parent in path.parents][:-1], name):
            other = seen.setdefault(unicodedata.normalize("NFC", prefix).casefold(), prefix)
            if other != prefix:
                faults.append(f"{prefix!r} and {other!r} differ only in case")
        faults += [f"{str(parent)!r}: a file and a folder" for parent in path.parents if str(parent) in files]
    return list(dict.fromkeys(faults))


def _resolve_links(archive: zipfile.ZipFile, listing: Listing) -> None:
    """Put a copy in the place of each link to a file or folder of the archive, also where it leads there by other links.

    A link that leads nowhere is a fault only where judging needs what it stands for.
    """
    said = {name: _read_link(archive, entry) for name, entry in listing.links.items()}
    pending = {name: os.path.normpath(str(PurePosixPath(name).parent / aim)) for name, aim in said.items() if not aim.startswith("/")}
    dangling = set(said)
    for _ in range(MAX_LINKS_IN_A_ROW):
        for name, aim in _that_lead_somewhere(pending, listing.files):
            del pending[name]
            dangling.remove(name)
            listing.files |= _copies(name, aim, listing.files)
            if len(listing.files) > MAX_ENTRIES:
                listing.faults.append(f"more than {MAX_ENTRIES} entries, those behind links included")
                return
    for name in sorted(dangling):
        where = listing.faults if NEEDED.fullmatch(name) else listing.notes
        where.append(f"{name!r}: a link to {said[name][:200]!r}, which leads to nothing in the archive")


def _that_lead_somewhere(links: Mapping[str, str], files: Mapping[str, zipfile.ZipInfo]) -> list[tuple[str, str]]:
    """Return the links to files, and those to folders in which no link is left to follow."""
    if not links:
        return []
    folders = {str(above) for name in files for above in PurePosixPath(name).parents}
    folders -= {str(above) for name in links for above in PurePosixPath(name).parents} | {"."}
    return [(name, aim) for name, aim in links.items() if aim in files or aim in folders]


def _read_link(archive: zipfile.ZipFile, entry: zipfile.ZipInfo) -> str:
    """Return where a link leads. What cannot be read leads out, and so nowhere."""
    try:
        return archive.read(entry).decode() if entry.file_size <= MAX_LINK_BYTES else "/"
    except BROKEN:
        return "/"


def _copies(name: str, aim: str, files: Mapping[str, zipfile.ZipInfo]) -> dict[str, zipfile.ZipInfo]:
    """Return the file at `aim`, or all below the folder, under the link's name."""
    if aim in files:
        return {name: files[aim]}
    return {f"{name}{path.removeprefix(aim)}": entry for path, entry in files.items() if path.startswith(f"{aim}/")}


def packed(folder: Path) -> IO[bytes]:
    """Return a folder as an archive, so that it is read as its archive would be. Hidden files stay out. The caller closes it."""
    file = tempfile.TemporaryFile()  # noqa: SIM115 - the caller's
    with zipfile.ZipFile(file, "w", strict_timestamps=False) as archive:
        for path in sorted(folder.rglob("*")):
            name = path.relative_to(folder)
            if any(part.startswith(".") and part not in WANTED for part in name.parts):
                continue
            if path.is_symlink():
                entry = zipfile.ZipInfo(str(name))
                entry.external_attr = (stat.S_IFLNK | 0o777) << 16
                archive.writestr(entry, os.fsencode(path.readlink()))
            elif path.is_file():
                archive.write(path, name)
    file.seek(0)
    return file


def _check_sizes(files: Mapping[str, zipfile.ZipInfo]) -> None:
    if fault := size_fault((name, entry.file_size) for name, entry in files.items()):
        raise OverLimit("archive", [fault])
    for name, entry in files.items():
        if entry.file_size > MAX_AT_ONCE and SETTINGS.fullmatch(name):
            raise Invalid("archive", [f"{name[:200]!r}: more than {megabytes(MAX_AT_ONCE)} of settings"])


def _write_all(archive: zipfile.ZipFile, listing: Listing, target: Path, *, skim: bool) -> None:
    flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW | os.O_CLOEXEC
    for name, entry in listing.files.items():
        path = target / name
        path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        try:
            with os.fdopen(os.open(path, flags, 0o600), "wb") as file:
                if skim and entry.file_size > PIECE and SECRET_TEST.fullmatch(name):
                    file.write(next(pieces(archive, entry), b""))
                    file.truncate(entry.file_size)
                else:
                    file.writelines(pieces(archive, entry))
        except BROKEN as error:
            raise damaged(f"{name!r}: unreadable", error) from error


def pieces(archive: zipfile.ZipFile, entry: zipfile.ZipInfo) -> Iterator[bytes]:
    """Yield an entry's bytes. Raises one of BROKEN.

    Of LZMA and bzip2, zipfile unpacks all that it has read at once. Small reads bound that, except for long runs in bzip2.
    """
    if entry.compress_type == zipfile.ZIP_BZIP2 and entry.file_size > max(MAX_AT_ONCE, 1000 * entry.compress_size):
        raise ValueError(f"bzip2 would take more than {megabytes(MAX_AT_ONCE)} of memory for it; make an ordinary ZIP (Deflate)")
    size = PIECE if entry.compress_type in {zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED} else 4096
    with archive.open(entry) as member:
        while piece := member.read(size):
            yield piece

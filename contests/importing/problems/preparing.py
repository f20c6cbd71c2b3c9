"""Make a stored package of a problem that was found: convert it if runners cannot read it, and keep the original."""

import re
import shutil
from contextlib import AbstractContextManager, nullcontext, suppress
from dataclasses import dataclass, replace
from pathlib import Path, PurePosixPath
from typing import IO

from contests.errors import PackageRefused
from contests.importing.formats import Format, convert, format_of
from contests.importing.formats.own_packages import account_for_package, add_loose_solutions
from contests.importing.problems.finding import Found
from contests.importing.problems.folders import copy_without_links, digest_of_files, digests, pack
from contests.importing.problems.listing import Entry
from contests.importing.problems.own_limits import add_stated_limits
from contests.importing.problems.shared_files import add_shared_files
from contests.importing.problems.shared_headers import add_shared_headers
from contests.importing.problems.unpacking import Source, Usage
from contests.importing.problems.unreadable_statements import set_aside_unreadable, take_earlier_statements
from contests.problems import packages
from contests.problems.naming_tests import with_numbered_tests
from contests.problems.packages import Package
from judging.files.package_check import uses_zstandard
from judging.models import StoredFile
from runners.agent.errors import Invalid
from runners.agent.packages.archive import survey
from runners.agent.packages.icpc.limits import TIMELIMIT
from runners.agent.packages.icpc.package import read_package
from runners.agent.packages.settings_files import check_settings
from runners.agent.packages.zip_reader import open_archive
from runners.agent.rules.findings import warning
from runners.agent.rules.harmless_settings import MAX_SECONDS

CONVERTED = ": converted to an ICPC package."
LETTERED = re.compile(r"([A-Za-z])|([A-Z])(?:_|\.| -|-(?!th\b)).+")
"""Names that give a problem's letter: B, B-bellows, B_bellows."""


@dataclass(slots=True)
class _WorkingCopy:
    """A problem's files while they are prepared. A step that changes files must say so here."""

    given: Path
    """The copy of the dropped files."""
    folder: Path
    """The package for runners. It is `given`, unless that had to be converted."""
    notes: list[str]
    archive: Source | None
    """The dropped ZIP, as long as `given` has the same files."""
    has_new_statements: bool = False
    """True if the last steps have changed `folder`, so that it must be packed anew."""

    @property
    def is_converted(self) -> bool:
        return self.folder != self.given

    def note_changes_to_given(self, notes: list[str]) -> None:
        """Keep a step's notes. It has changed `given` if there are any."""
        self.notes += notes
        if notes:
            self.archive = None


def prepare(found: Found, *, earlier: StoredFile | None = None) -> tuple[Package, StoredFile]:
    """Convert, check and store a problem, outside a transaction.

    `earlier` is the package that an earlier release made of the same files.
    Raises PackageRefused, and what storing a file raises.
    """
    if found.fault:
        raise PackageRefused(found.fault)
    with packages.scratch() as scratch:
        given, notes, is_completed = copy_of(found, scratch, usage=found.usage)
        copy = _WorkingCopy(given, given, notes, archive=None if is_completed else found.archive)
        given_format = _make_readable(copy, scratch)
        _add_limits(copy, found.entry, given_format)
        _complete_statements(copy, found, earlier)
        return _store(copy, found, scratch)


def _make_readable(copy: _WorkingCopy, scratch: Path) -> Format | None:
    """Convert the problem unless runners can read it. Return the format in which it came."""
    try:
        # The next steps read a package's settings before it is packed and checked.
        check_settings(copy.given)
        given_format = format_of(copy.given)
        if given_format is Format.NATIVE:
            copy.note_changes_to_given(add_loose_solutions(copy.given))
            copy.notes += account_for_package(copy.given)
        else:
            copy.folder = _converted(copy.given, given_format, scratch / "converted", copy.notes)
    except Invalid as error:
        raise packages.refusal(error.faults) from error
    return given_format


def _add_limits(copy: _WorkingCopy, entry: Entry, given_format: Format | None) -> None:
    """Fill in missing limits: first from the contest's list, then from the statement."""
    copy.notes += _add_time_limit(copy.folder, entry)
    if not copy.is_converted:
        copy.note_changes_to_given(add_stated_limits(copy.given))
    elif given_format is Format.DOMJUDGE:
        # Other conversions read the statement themselves. This one only rewrites the groups.
        copy.notes += add_stated_limits(copy.folder)


def _complete_statements(copy: _WorkingCopy, found: Found, earlier: StoredFile | None) -> None:
    on_shared_files = add_shared_files(copy.folder, folder=found.folder, root=found.root)
    copy.notes += on_shared_files
    if earlier:
        take_earlier_statements(copy.folder, earlier)
    has_set_aside = set_aside_unreadable(copy.folder, copy.notes)
    copy.has_new_statements = has_set_aside or bool(on_shared_files)


def _store(copy: _WorkingCopy, found: Found, scratch: Path) -> tuple[Package, StoredFile]:
    """Store the package, and after a conversion the original too."""
    name = f"{found.name}.zip"
    files = digests(copy.folder)
    archive = _reusable_archive(copy, found.entry, files)
    with _opened(archive or pack(copy.folder, files, scratch / "package.zip")) as content:
        package = packages.read(content, name=name, title=found.entry.title, copies=copy.folder)
        kept = packages.keep(content, name=name)
    package = replace(
        package,
        digest=digest_of_files(files),
        notes=tuple(copy.notes),
        letter=found.entry.letter or _letter_of(found),
        color=found.entry.color,
    )
    if copy.is_converted:
        archive = copy.archive or pack(copy.given, digests(copy.given), scratch / "original.zip")
        with _opened(archive) as content:
            original = packages.keep(content, name=name)
        numbered = digest_of_files(with_numbered_tests(files, copy.folder))
        package = replace(package, original=original, numbered_digest=numbered)
    return package, kept


def _letter_of(found: Found) -> str:
    """Return the letter in a problem's name. An export beside it may have changed that name."""
    has_export = bool(found.passed_over)
    names = [found.name, PurePosixPath(found.key).name] if has_export else [found.name]
    return next((name[0].upper() for name in names if LETTERED.fullmatch(name)), "")


def copy_of(found: Found, scratch: Path, *, usage: Usage) -> tuple[Path, list[str], bool]:
    """Return a copy of a problem's folder, notes, and whether the copy got files from elsewhere. Raises PackageRefused."""
    # An importer takes the folder's name as the title if the problem has none.
    given = scratch / "given" / (found.title or found.folder.name)
    notes = [*found.notes, *copy_without_links(found.folder, given, root=found.root, usage=usage)]
    usage.add([path.stat().st_size for path in found.beside.values()])
    for name, path in found.beside.items():
        target = given / name
        if not target.exists() and not any(above.is_file() for above in target.parents):
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(path, target)
    home, root = found.home or (found.folder, found.root)
    on_headers = [] if format_of(given) is Format.NATIVE else add_shared_headers(given, folder=home, root=root)
    return given, notes + on_headers, bool(found.beside or on_headers)


def _reusable_archive(copy: _WorkingCopy, entry: Entry, files: dict[str, str]) -> Source | None:
    """Return the dropped ZIP if every runner finds the package's files in it, under their names."""
    # A listed time limit may have been written into the package.
    if copy.archive is None or copy.is_converted or copy.has_new_statements or entry.time_limit:
        return None
    with _opened(copy.archive) as content, open_archive(content) as archive:
        listing = survey(archive.entries)
        has_all = files.keys() <= {*listing.files, *listing.links}
        return copy.archive if has_all and not uses_zstandard(content) else None


def _converted(given: Path, found: Format | None, target: Path, notes: list[str]) -> Path:
    # Which system a problem comes from is a guess. A plain folder comes from none.
    if found is not Format.PLAIN:
        notes.append(f"{found}{CONVERTED}")
    notes += convert(given, target)
    return target


def _add_time_limit(folder: Path, entry: Entry) -> list[str]:
    """Give an ICPC package without a time limit the one from the contest's list. Return notes."""
    if not entry.time_limit:
        return []
    with suppress(Invalid, ValueError, FileExistsError):
        own, seconds = read_package(folder).limits.time_ms, float(entry.time_limit)
        if own is not None:
            detail = f"{seconds:g} s. The package's own {own / 1000:g} s is used"
            text = "{files} gives a time limit of {detail}."
            note = warning("listed time limit", text, [entry.file], detail=detail)
            return [] if abs(own - seconds * 1000) < 1 else [note]
        if 0 < seconds <= MAX_SECONDS:
            with (folder / TIMELIMIT).open("x") as file:
                file.write(f"{seconds:.3f}\n")
            return [f"The time limit of {seconds:g} s is from {entry.file}."]
    return [f"The time limit {entry.time_limit[:50]!r} of {entry.file} is not used."]


def _opened(source: Source) -> AbstractContextManager[IO[bytes]]:
    if isinstance(source, Path):
        return source.open("rb")
    source.seek(0)
    return nullcontext(source)

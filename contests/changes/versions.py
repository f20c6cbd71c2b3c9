"""Find the secret tests that another version of a problem shows, and the typed work that it replaces."""

from collections.abc import Iterator
from pathlib import PurePosixPath
from uuid import UUID
from zipfile import ZipInfo

from contests.changes.effects import PROBLEMS, Effect
from contests.changes.sentences import teams_word
from contests.models import VersionOrigin
from contests.situations.secrets import TEAMS, Reader
from contests.situations.setup import Setup
from contests.situations.situation import State
from contests.visibility.access import Role
from judging.files import open_file
from judging.files.blobs import has_content
from judging.models import StoredFile, present_versions
from judging.text import many
from runners.agent.packages.zip_reader import BadArchive, open_archive

Content = tuple[int, int]
"""A file's size and checksum, which a ZIP lists without being unpacked."""


def read_new_packages(before: Setup, after: Setup) -> dict[str, StoredFile]:
    """Return by lane the packages of the versions that a change brings."""
    return _packages(after, _with_other_version(before, after))


def replaced_typed_work(before: Setup, after: Setup) -> Iterator[Effect]:
    """Yield the problems whose version was written or edited on the site, and gives way to one that was not."""
    lanes = _with_other_version(before, after)
    ids = [setup.versions[lane].id for setup in (before, after) for lane in lanes]
    found = VersionOrigin.objects.filter(version__in=[UUID(one) for one in ids if one], is_typed=True).values_list("version", flat=True)
    typed = set(map(str, found))
    for lane in lanes:
        if before.versions[lane].id in typed and after.versions[lane].id not in typed:
            yield Effect(f"Problem {after.problems[lane].slug} was written or edited on this site. Its text and tests are replaced.")


def _with_other_version(before: Setup, after: Setup) -> list[str]:
    return [lane for lane, old in before.versions.items() if after.versions.get(lane, old).id != old.id]


def new_samples(before: Setup, packages: dict[str, StoredFile], after: State) -> Iterator[Effect]:
    """Compare these packages with the stored ones, where any team can read the problem."""
    readers = [TEAMS, *(Reader(Role.TEAM, part) for part in after.setup.started_parts)]

    def is_readable(lane: str) -> bool:
        return any(after.situation(reader, lane).readable for reader in readers)

    readable = [lane for lane in packages if is_readable(lane)]
    for lane, old in _packages(before, readable).items():
        old_inputs, new_inputs = _inputs(old), _inputs(packages[lane])
        secret = _in_folder("secret", old_inputs) - _in_folder("sample", old_inputs)
        if shown := secret & _in_folder("sample", new_inputs):
            tests = many(len(shown), "secret test")
            text = f"{teams_word(before.contest)} can then read {tests} of {PROBLEMS} among its samples."
            yield Effect(text, after.setup.problems[lane].slug)


def _packages(setup: Setup, lanes: list[str]) -> dict[str, StoredFile]:
    problems = [setup.problems[lane] for lane in lanes]
    versions = present_versions(problems) if problems else {}
    found = {str(one.lane_id): versions[one.id].package for one in problems if one.id in versions}
    return {lane: package for lane, package in found.items() if package}


def _inputs(package: StoredFile) -> list[ZipInfo]:
    # A package that the storage has lost must still be replaceable.
    if not has_content(package):
        return []
    try:
        with open_file(package) as content, open_archive(content) as archive:
            return [entry for entry in archive.entries if entry.filename.endswith(".in")]
    except BadArchive:
        return []  # The library takes any file. Teams get no samples from one that is no ZIP.


def _in_folder(name: str, entries: list[ZipInfo]) -> set[Content]:
    inside = [entry for entry in entries if name in PurePosixPath(entry.filename).parts[:-1]]
    return {(entry.file_size, entry.CRC) for entry in inside}

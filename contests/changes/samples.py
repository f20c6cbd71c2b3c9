"""Which secret tests a new package turns into samples."""

from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import NamedTuple
from zipfile import ZipInfo

from contests.changes.setup import Setup
from judging.files import open_file
from judging.models import StoredFile, present_versions
from runners.agent.packages.zip_reader import BadArchive, open_archive

Content = tuple[int, int]
"""A file's size and checksum, which a ZIP lists without being unpacked."""


class NewSamples(NamedTuple):
    """So many tests of a problem were secret, and are samples after the change."""

    letter: str
    tests: int


def read_new_packages(before: Setup, after: Setup) -> dict[str, StoredFile]:
    """Return by lane the packages of the versions that a change brings."""
    lanes = [lane for lane, old in before.versions.items() if after.versions.get(lane, old).id != old.id]
    return _packages(after, lanes)


def new_samples(before: Setup, packages: dict[str, StoredFile]) -> Iterator[NewSamples]:
    """Compare these packages with the stored ones."""
    for lane, old in _packages(before, list(packages)).items():
        old_inputs, new_inputs = _inputs(old), _inputs(packages[lane])
        secret = _in_folder("secret", old_inputs) - _in_folder("sample", old_inputs)
        if shown := secret & _in_folder("sample", new_inputs):
            yield NewSamples(before.problems[lane].slug, len(shown))


def _packages(setup: Setup, lanes: list[str]) -> dict[str, StoredFile]:
    problems = [setup.problems[lane] for lane in lanes]
    versions = present_versions(problems) if problems else {}
    found = {str(one.lane_id): versions[one.id].package for one in problems if one.id in versions}
    return {lane: package for lane, package in found.items() if package}


def _inputs(package: StoredFile) -> list[ZipInfo]:
    try:
        with open_file(package) as content, open_archive(content) as archive:
            return [entry for entry in archive.entries if entry.filename.endswith(".in")]
    except BadArchive:
        return []  # The library takes any file. Teams get no samples from one that is no ZIP.


def _in_folder(name: str, entries: list[ZipInfo]) -> set[Content]:
    inside = [entry for entry in entries if name in PurePosixPath(entry.filename).parts[:-1]]
    return {(entry.file_size, entry.CRC) for entry in inside}

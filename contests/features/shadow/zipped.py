"""A contest package's ZIP file as a tree of paths, so that it is read like a folder without being unpacked."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import PurePosixPath
from typing import IO, Literal
from zipfile import ZipInfo

from runners.agent.packages.zip_reader import Archive, TooLarge
from runners.agent.rules.sizes import TEST_VARIABLE, max_test_bytes, megabytes


@dataclass(frozen=True, slots=True)
class ZippedPath:
    """A file or folder in an open archive. It has the few methods of `Path` that a recorded contest needs."""

    archive: Archive
    files: Mapping[PurePosixPath, ZipInfo]
    path: PurePosixPath

    @classmethod
    def root_of(cls, archive: Archive) -> ZippedPath:
        named = ((entry.filename.replace("\\", "/"), entry) for entry in archive.entries)
        files = {PurePosixPath(name): entry for name, entry in named if not name.endswith("/")}
        return cls(archive, files, PurePosixPath())

    @property
    def name(self) -> str:
        return self.path.name

    def __truediv__(self, name: str) -> ZippedPath:
        return replace(self, path=self.path / name)

    def is_file(self) -> bool:
        return self.path in self.files

    def iterdir(self) -> Iterator[ZippedPath]:
        depth = len(self.path.parts)
        below = (path for path in self.files if len(path.parts) > depth and path.parts[:depth] == self.path.parts)
        for name in sorted({path.parts[depth] for path in below}):
            yield self / name

    def open(self, mode: Literal["rb"]) -> IO[bytes]:
        """Raises BadArchive, also while the stream is read."""
        entry = self.files[self.path]
        if entry.file_size > max_test_bytes():
            raise TooLarge(f"it has more than the limit of {megabytes(max_test_bytes())} for one file ({TEST_VARIABLE})")
        return self.archive.open(entry)

"""A folder of the machine as a program in the sandbox sees it."""

from dataclasses import dataclass, field
from pathlib import Path
from typing import Self


@dataclass(frozen=True, slots=True)
class Mount:
    """Shows `source` at `target`, read-only. Without a source, it hides what is at `target`."""

    source: str
    target: str
    inode: int = field(default=0, repr=False)
    """A mount goes on showing a folder that was deleted, so a new folder of that name needs a new mount."""

    @classmethod
    def of(cls, source: Path, target: Path) -> Self:
        """Raises OSError if the source is not there."""
        return cls(str(source), str(target), source.stat().st_ino)

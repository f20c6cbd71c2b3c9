"""Programming languages.

Times are the same for all: an assignment that wants to give a slow language more says so itself, in
`overrideLimits`.
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

SEARCHED = "/usr/local/bin:/usr/bin:/bin:/usr/local/go/bin"
NEWER_GCC = "/opt/gcc*"
"""The usual place for a GCC that is newer than the system's. Other languages link with it, so every program sees it."""
SEEN_INSIDE = ("/usr/", NEWER_GCC)
"""A tool that lives elsewhere needs a mount, unless its language `sees` it."""

LIBRARIES = " libraries"
"""Follows a language's id in a runner's `versions`, for the list of its further libraries."""
LONGEST_LIBRARIES = 2000


@dataclass(frozen=True, slots=True)
class Language:
    """How sources of one language become a program and how that is started. `languages.yaml` says what each field means."""

    id: str
    family: str
    extensions: tuple[str, ...]
    compile: tuple[str, ...]
    run: tuple[str, ...]
    title: str = ""
    keep: str | None = None
    jar: bool = False
    named_by: str = ""
    names: tuple[str, ...] = ()
    version: tuple[str, ...] = ()
    entry: tuple[str, ...] = ()
    memory_bytes: int = 0
    out_of_memory: str = ""
    crash: str = ""
    environ: Mapping[str, str] = field(default_factory=dict)
    sees: tuple[str, ...] = ()
    trial: str = ""
    bad_names: str = ""
    finds_others: bool = False
    lenient: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    library: str = ""
    library_script: str = ""
    note: str = field(default="", compare=False)
    note_for: str = ""
    since: str = ""
    release: str = ""
    compiler_title: str = ""
    standard: str = ""
    newest: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    offers: str = ""
    landmarks: tuple[str, ...] = ()
    parts: tuple[str, ...] = ()
    folder_flags: tuple[str, ...] = ()

    @property
    def compiles_all(self) -> bool:
        """True if all sources are named to the compiler, and not only the first."""
        return self.keep is not None and not self.finds_others

    def takes(self, file_name: str) -> bool:
        """Return True if the name has one of its extensions."""
        suffix = Path(file_name).suffix
        return suffix in self.extensions or suffix.lower() in self.extensions

    @property
    def tools(self) -> tuple[str, ...]:
        """The programs that must be on the machine."""
        words = dict.fromkeys((self.compile[0], self.run[0]))
        return tuple(word for word in words if not word.startswith("./"))

    def is_called(self, name: str) -> bool:
        """Return True if this is one of its own names; its family's is not."""
        return name.lower() in {self.id, *self.names}

    def is_listed(self, names: Iterable[str]) -> bool:
        """Return True if one of the names is its own or its family's."""
        return any(name.lower() == self.family or self.is_called(name) for name in names)

    def note_with(self, versions: Iterable[str]) -> str:
        """Return what teams must know, if it holds for every version or for one of these."""
        if not self.note_for or any(re.search(self.note_for, version) for version in versions):
            return self.note
        return ""

    def crashed(self, errors: bytes) -> bool:
        """Return True if standard error shows a crash, with any exit code."""
        at = 0
        for part in self.crash.encode().split(b"*"):
            found = errors.find(part, at)
            if found < 0:
                return False
            at = found + len(part)
        return bool(self.crash)


SCRIPT = Language("script", "script", (), compile=("./build",), run=("./{program}",), keep="program")
"""No language, but a program that says itself how it is built and run."""


@dataclass(frozen=True, slots=True)
class Recipe:
    """How a program of the jury's comes to be."""

    name: str
    """How the package calls it."""

    language: Language
    sources: tuple[str, ...]
    """The files that are compiled together, the main one first."""

    files: Mapping[str, Path]
    """All that lies beside each other when it is."""

    is_of_package: bool = True


def memory_sizes(memory: int) -> dict[str, int]:
    """Return the values of the table's placeholders for a memory limit in bytes.

    Java and Node.js take no stack over 1 GiB. One Java array cannot use the part of the heap that is for young objects, so that part
    is small. Only from the finals' 2 GiB on is there room for a large one, which saves time.
    """
    stack, young = min(memory, 1 << 30), memory // (4 if memory >= 2 << 30 else 16)
    return {"memory": memory, "mib": memory >> 20, "stack": stack, "stack_kib": stack >> 10, "young": max(young, 1 << 20)}

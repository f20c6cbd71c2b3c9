"""Load a judge function, and tell which code that was."""

import codecs
import hashlib
import importlib
import site
import sys
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType

from runners.agent.jobs.function.interface import Job

FILE_MODULE = "__judge__"
STANDARD_LIBRARY = Path(hashlib.__file__).parent
LIBRARY_FOLDERS = frozenset({"site-packages", "dist-packages"})


@dataclass(frozen=True, slots=True)
class Code:
    """A judge's file, and the neighbours that it has imported at loading."""

    name: str
    files: Mapping[str, Path]
    """By the name of their module."""

    digest: str

    def has_changed(self) -> bool:
        try:
            return _digest(self.name, _contents(self.files)) != self.digest
        except OSError:
            return True


def load(target: str) -> tuple[Callable[[Job], object], Code]:
    """`target` is FILE.py:NAME or MODULE:NAME."""
    place, _, name = target.rpartition(":")
    file = Path(place).resolve()
    is_file = place.lower().endswith((".py", ".py.txt"))
    folder = file.parent if is_file else Path.cwd()
    # Last, so that a judge in sqlite3.py can import the library of that name.
    sys.path.append(str(folder))
    files = {FILE_MODULE: Path(place).absolute()} if is_file else {}
    contents = _contents(files)
    if is_file:
        try:
            source = contents[FILE_MODULE].decode()
        except UnicodeDecodeError:
            raise ValueError(f"save {place} as UTF-8") from None
        module = sys.modules[FILE_MODULE] = ModuleType(FILE_MODULE)
        module.__file__ = str(file)
        exec(compile(source, file, "exec"), vars(module))
    else:
        module = importlib.import_module(place)
    function = getattr(module, name, None)
    if not callable(function):
        raise TypeError(f"{place} has no function {name}")

    files = _neighbours(folder, module.__name__.partition(".")[0]) | files
    contents = _contents(files) | contents
    if not is_file and place in files:
        # The same file has the same digest, however the option names it.
        files[FILE_MODULE], contents[FILE_MODULE] = files.pop(place), contents.pop(place)
    return function, Code(name, files, _digest(name, contents))


def _neighbours(folder: Path, package: str) -> dict[str, Path]:
    """Return the loaded files of that package, and those that were found in the folder."""
    files = {}
    for name, module in list(sys.modules.items()):
        top = name.partition(".")[0]
        path = str(getattr(module, "__dict__", {}).get("__file__"))
        is_neighbour = top != "runners" and _is_judges(Path(path), folder)
        if (top == package or is_neighbour) and path.endswith(".py") and Path(path).is_file():
            files[name] = Path(path)
    return files


def _is_judges(path: Path, folder: Path) -> bool:
    """Return True for a file below the judge's folder, unless it is a library's. That folder can hold Python, or an environment."""
    if not path.is_relative_to(folder):
        return False
    if STANDARD_LIBRARY.is_relative_to(folder) and path.is_relative_to(STANDARD_LIBRARY):
        return False
    is_library_folder = str(folder) in site.getsitepackages()
    return not is_library_folder and LIBRARY_FOLDERS.isdisjoint(path.relative_to(folder).parts)


def _contents(files: Mapping[str, Path]) -> dict[str, bytes]:
    """A copy with other line ends, or more of them at its end, is the same code."""
    contents = {}
    for name, file in files.items():
        text = file.read_bytes().removeprefix(codecs.BOM_UTF8).rstrip()
        contents[name] = b"\n".join(text.splitlines())
    return contents


def _digest(name: str, contents: Mapping[str, bytes]) -> str:
    return hashlib.sha256(repr((name, sorted(contents.items()))).encode()).hexdigest()

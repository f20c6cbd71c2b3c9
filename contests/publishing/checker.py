"""The checker of published results as one file that needs only Python: a ZIP of the modules that `python -m contests.standings` runs."""

import ast
import io
import zipfile
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import contests

NAME = "check.pyz"
ROOT = Path(contests.__file__).parent.parent
PACKAGES = ("contests", "judging", "runners")
ENTRY = "contests.standings.__main__"
START = f"""import sys

if sys.version_info < (3, 11):
    sys.stderr.write("The checker needs Python 3.11 or newer.\\n")
    sys.exit(2)

from {ENTRY} import main
from judging.ledger.replay.exit_codes import exit_after

# A terminal that cannot show a team's name must still show the answer.
sys.stdout.reconfigure(errors="backslashreplace")
exit_after(main)
"""


@cache
def checker_file() -> bytes:
    """Return the file. Its entries have no dates, so every server of a release gives out the same."""
    sources = {path.relative_to(ROOT).as_posix(): path.read_bytes() for path in _modules_of(ENTRY)}
    sources["__main__.py"] = START.encode()
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, source in sorted(sources.items()):
            # Not compressed: some Pythons are built without zlib.
            archive.writestr(zipfile.ZipInfo(name), source)
    return content.getvalue()


def _modules_of(entry: str) -> set[Path]:
    """Return the file of a module, and those of our modules that it imports, directly or through others."""
    found: set[Path] = set()
    waiting = [entry]
    while waiting:
        for path in _files_of(waiting.pop()):
            if path not in found:
                found.add(path)
                waiting += _imported_by(path)
    return found


def _files_of(name: str) -> Iterator[Path]:
    """Yield the files that Python runs to import a dotted name, if it is ours: each package's, and the module's."""
    parts = name.split(".")
    if parts[0] not in PACKAGES:
        return
    for depth in range(1, len(parts) + 1):
        place = ROOT.joinpath(*parts[:depth])
        yield from (path for path in (place / "__init__.py", place.with_suffix(".py")) if path.is_file())


def _imported_by(path: Path) -> Iterator[str]:
    for node in ast.walk(ast.parse(path.read_bytes())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield from (f"{node.module}.{alias.name}" for alias in node.names)

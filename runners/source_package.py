"""The runner's own package, as the site offers it for installing and for updating."""

import functools
import gzip
import io
import tarfile
from pathlib import Path

from runners import agent

DATA_FILES = ("pyproject.toml", "languages.yaml", "assize-runner.service")
FILE_TIME = 1_600_000_000
"""One server process can name the checksum and another send the package, so it holds no real time."""


@functools.cache
def source_archive() -> bytes:
    """Pack the runner for pip. Other files in its folder, such as a key, stay out."""
    folder = Path(agent.__file__).parent
    modules = [file for file in folder.rglob("*.py") if _is_module(file, folder)]
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for file in sorted([*modules, *(folder / name for name in DATA_FILES)]):
            content = file.read_bytes()
            member = tarfile.TarInfo(f"assize-runner/{file.relative_to(folder)}")
            member.size, member.mtime = len(content), FILE_TIME
            archive.addfile(member, io.BytesIO(content))
    return gzip.compress(packed.getvalue(), mtime=FILE_TIME)


def _is_module(file: Path, top: Path) -> bool:
    return all((top / parent / "__init__.py").exists() for parent in file.relative_to(top).parents)

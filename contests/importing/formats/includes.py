"""Put a source's own headers into it. Programs are built apart from their folders, where `../common/limits.h` leads nowhere."""

import codecs
import hashlib
import re
import tempfile
from collections.abc import Container, Iterable
from contextlib import suppress
from pathlib import Path, PurePosixPath

from contests.importing.formats.source import MAX_TEXT_MB, Source, Unconvertible

INCLUDE = re.compile(rb'(?m)^[ \t]*#[ \t]*include[ \t]*(?:"([^"\r\n\0]{1,200})"|<(testlib\.h)>)')
ONCE = re.compile(rb"(?m)^[ \t]*#[ \t]*pragma[ \t]+once\b")
MAX_INCLUDES = 200


def included_names(text: bytes) -> list[str]:
    """Return the names of the headers that a source takes from the jury's files."""
    return [_name(found) for found in INCLUDE.finditer(text)]


def _name(found: re.Match[bytes]) -> str:
    return (found[1] or found[2]).decode(errors="replace").replace("\\", "/")


def with_headers(path: Path, source: Source, *, provided: Container[str] = (), macros: Iterable[str] = ()) -> Path:
    """Return a source in C or C++ that needs no headers of the problem but the `provided` ones. It keeps its file's name.

    `macros` are what a compiler's `-D` takes. The source then defines them itself.
    """
    values = (macro.partition("=") for macro in macros)
    first_lines = "".join(f"#define {macro} {value or 1}\n" for macro, _, value in values).encode()
    original = _read(path, source)
    text = first_lines + _Expansion(source, provided).of(path, above=())
    if text == original:
        return path
    source.used.add(path)
    copy = Path(tempfile.mkdtemp(dir=source.scratch)) / path.name
    copy.write_bytes(text)
    return copy


def _read(path: Path, source: Source) -> bytes:
    if path.stat().st_size > MAX_TEXT_MB << 20:
        raise Unconvertible(f"{source.name(path)} is larger than {MAX_TEXT_MB} MB.")
    return path.read_bytes().removeprefix(codecs.BOM_UTF8)


class _Expansion:
    def __init__(self, source: Source, provided: Container[str]) -> None:
        self._source = source
        self._provided = provided
        self._count = 0
        self._size = 0

    def of(self, path: Path, *, above: tuple[Path, ...]) -> bytes:
        text = _read(path, self._source)
        self._count += 1
        self._size += len(text)
        if above and (self._count > MAX_INCLUDES or self._size > MAX_TEXT_MB << 20):
            raise Unconvertible(f"{self._source.name(above[0])} includes more than {MAX_INCLUDES} headers or {MAX_TEXT_MB} MB.")
        return INCLUDE.sub(lambda found: self._replaced(found, (*above, path)), text)

    def _replaced(self, found: re.Match[bytes], above: tuple[Path, ...]) -> bytes:
        name = _name(found)
        header = None if name in self._provided else self._find(name, above[-1].parent)
        if header is None:
            return found[0]
        if header in above:
            return b""
        self._source.used.add(header)
        text, once = ONCE.subn(b"", self.of(header, above=above))
        if once:
            guard = b"ASSIZE_" + hashlib.sha256(text).hexdigest()[:16].encode()
            text = b"#ifndef %b\n#define %b\n%b\n#endif" % (guard, guard, text)
        # The compiler's messages keep the line numbers of the jury's files.
        line = found.string.count(b"\n", 0, found.start()) + 1
        return b"#line 1\n%b\n#line %d\n" % (text, line)

    def _find(self, name: str, folder: Path) -> Path | None:
        """A header from outside the problem's folder was put beside the source, under its bare name."""
        for path in (folder / name, folder / PurePosixPath(name).name):
            with suppress(Unconvertible):
                if header := self._source.find(path):
                    return header
        return None

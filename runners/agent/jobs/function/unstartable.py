"""Tell from a file itself that it cannot start, and whether a team has sent it."""

import re
import shutil
import zlib
from contextlib import suppress
from pathlib import Path

from runners.agent.packages.zip_reader import BadArchive, open_archive
from runners.agent.rules.languages import SEARCHED

INTERPRETER = re.compile(rb"#![ \t]*(?:/usr/bin/env[ \t]+(?=\w)|(?=/(?:usr|bin)/))([^ \t\n\0]+)")
GZIP = 16 + zlib.MAX_WBITS
UNPACKED_BYTES = 16 << 20


def lacks_interpreter(script: bytes) -> bool:
    """The kernel does start `env`, also if that then finds nothing, as after Windows' line ends."""
    found = INTERPRETER.match(script)
    return found is not None and shutil.which(found[1], path=SEARCHED) is None


def is_in_archive(content: bytes, submitted: Path) -> bool:
    """Return True if that ZIP or tar archive has a file with this content."""
    with suppress(BadArchive), open_archive(submitted) as archive:
        return zlib.crc32(content) in {entry.CRC for entry in archive.entries}
    packed = submitted.read_bytes()
    with suppress(zlib.error):
        packed = zlib.decompressobj(GZIP).decompress(packed, UNPACKED_BYTES)
    # In a tar archive, each file follows a header that ends with zeros.
    return b"ustar" in packed and b"\0" + content in packed


def is_from(program: bytes, submitted: Path) -> bool:
    """Return True if the program is that file, or is in that ZIP or tar archive."""
    with suppress(BadArchive), open_archive(submitted) as archive:
        return zlib.crc32(program) in {entry.CRC for entry in archive.entries}
    content = submitted.read_bytes()
    with suppress(zlib.error):
        content = zlib.decompressobj(GZIP).decompress(content, UNPACKED_BYTES)
    # This line decides whether a script starts, whatever the judge has added.
    first_line = program.partition(b"\n")[0]
    return any(first_line + end in content + b"\n" for end in (b"\n", b"\r\n"))

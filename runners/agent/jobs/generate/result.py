"""Send generated files as one ZIP in parts, while it is written. So no size needs more memory, any disk, or a large upload."""

import contextlib
import io
import zipfile
from collections.abc import Callable, Iterator
from typing import Any

from runners.agent.errors import Unjudgeable
from runners.agent.jobs.generate.tests import Store
from runners.agent.packages.icpc.generating_plan import PART_PREFIX
from runners.agent.rules.sizes import MB, PACKAGE_VARIABLE, max_package_bytes, megabytes
from runners.agent.sandbox.memfd import Blob

Attach = Callable[[str, bytes], None]
"""Attaches bytes to the job under a role, or raises."""

PART_BYTES = 8 * MB


class _Parts(io.RawIOBase):
    """Collects what is written, until `send` takes it."""

    def __init__(self, attach: Attach) -> None:
        self._attach = attach
        self._sent = 0
        self.unsent = bytearray()

    def writable(self) -> bool:
        return True

    def write(self, data: Any) -> int:
        self.unsent += data
        return len(data)

    def send(self) -> None:
        self._sent += 1
        self._attach(f"{PART_PREFIX}{self._sent}", bytes(self.unsent))
        self.unsent.clear()


@contextlib.contextmanager
def zipped_in_parts(attach: Attach) -> Iterator[Store]:
    """Provide the function that adds a file. The last part is sent only if the block ends well."""
    parts = _Parts(attach)
    total = 0

    def store(name: str, blob: Blob) -> None:
        nonlocal total
        total += blob.size
        if total > max_package_bytes():
            raise Unjudgeable(f"The tests have more than the limit of {megabytes(max_package_bytes())} ({PACKAGE_VARIABLE}).")
        with archive.open(name, "w") as entry:
            for piece in blob.pieces(MB):
                entry.write(piece)
                if len(parts.unsent) >= PART_BYTES:
                    parts.send()

    with zipfile.ZipFile(parts, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        yield store
    parts.send()

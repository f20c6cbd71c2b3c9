"""Long WebSocket messages, which wait on the disk until they are whole.

The WebSocket library keeps a frame in memory until its end has come, however long it is. So a long frame is handed to it
as many short ones, which mean the same, and what they hold is written to a file.
"""

import codecs
import tempfile

from django.conf import settings

IN_MEMORY = 1024 * 1024
"""A message that is longer waits on the disk."""

LONGEST_FRAME = 64 * 1024 - 4
"""The longest frame that the library gets: a multiple of the mask's four bytes, whose length fits into two."""

_MASKED, _FINAL, _DATA = 0x80, 0x80, 0x07


class Frames:
    """The bytes of one connection, with long frames cut into fragments."""

    def __init__(self, *, most: int) -> None:
        """A frame that is longer than `most` is left as it is, for the library to refuse by its head."""
        self._most = most
        self._head = bytearray()
        self._first = 0
        self._left = 0
        self._room = 0

    def cut(self, data: bytes) -> bytes:
        """Return what takes the place of these bytes."""
        found, place = bytearray(), 0
        while place < len(data):
            if self._left == 0:
                place = self._read_head(data, place, found)
                continue
            if self._room == 0:
                self._begin_fragment(found)
            piece = data[place : place + self._room]
            found += piece
            place += len(piece)
            self._room -= len(piece)
            self._left -= len(piece)
        return bytes(found)

    def _read_head(self, data: bytes, place: int, found: bytearray) -> int:
        """Take bytes of a frame's head, and return where to go on. A whole head of a short frame is passed on."""
        head = self._head
        while len(head) < _length_of(head):
            if place == len(data):
                return place
            head.append(data[place])
            place += 1
        code, masked = head[1] & 0x7F, head[1] & _MASKED
        self._left = self._room = code if code < 126 else int.from_bytes(head[2 : 4 if code == 126 else 10])
        if LONGEST_FRAME < self._left <= self._most and masked and head[0] & 0x0F <= _DATA:
            self._first, self._mask, self._room = head[0], bytes(head[-4:]), 0
        else:
            found += head
        self._head = bytearray()
        return place

    def _begin_fragment(self, found: bytearray) -> None:
        """Write the head of the next fragment: only the last one is final, and only the first one names the kind."""
        self._room = min(LONGEST_FRAME, self._left)
        final = self._first & _FINAL if self._room == self._left else 0
        found += bytes([self._first & 0x7F | final, _MASKED | 126]) + self._room.to_bytes(2) + self._mask
        self._first &= _FINAL


def _length_of(head: bytearray) -> int:
    """Return the length of a frame's head, as far as its beginning tells."""
    if len(head) < 2:
        return 2
    return 2 + {126: 2, 127: 8}.get(head[1] & 0x7F, 0) + (4 if head[1] & _MASKED else 0)


class LongText:
    """A text message on the disk. Written at once: each piece is short, and goes to the system's memory first."""

    def __init__(self) -> None:
        self.file = tempfile.TemporaryFile(dir=settings.FILE_UPLOAD_TEMP_DIR)  # noqa: SIM115 - closed when it was read, or with the connection
        self._decoder = codecs.getincrementaldecoder("utf-8")()

    def write(self, data: bytes, *, final: bool = False) -> None:
        """Append. Raises UnicodeDecodeError, OSError."""
        self._decoder.decode(data, final)
        self.file.write(data)
        if final:
            self.file.flush()

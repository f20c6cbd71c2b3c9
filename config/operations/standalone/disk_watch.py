"""Say once that the data folder's disk is full. Neither the logs nor the list of alerts can: they are on that disk."""

from pathlib import Path

from config.operations.disk import FULL_BYTES, MIB, RELIEF, least_room
from config.operations.standalone.parts import Say


class DiskWatch:
    def __init__(self, data: Path, say: Say) -> None:
        self.is_full = False
        self._data = data
        self._say = say

    def check(self) -> None:
        free, folder = least_room(self._data)
        if free < FULL_BYTES and not self.is_full:
            self._say(f"THE DISK OF {folder} IS FULL. Nothing can be stored. Make room there, and Assize goes on by itself.")
            self.is_full = True
        if self.is_full and free >= RELIEF * FULL_BYTES:
            self._say(f"The disk has room again: {free // MIB} MB.")
            self.is_full = False

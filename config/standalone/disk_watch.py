"""Say once that the data folder's disk is filling up, and once that it is full. The logs cannot: they are on that disk."""

from pathlib import Path

from config.disk import FULL_BYTES, MIB, NEARLY_FULL_BYTES, least_room
from config.standalone.parts import Say

RELIEF = 2
"""A warning ends at this many times its limit. Free space goes up and down by itself, which must not repeat the warning."""


class DiskWatch:
    def __init__(self, data: Path, say: Say) -> None:
        self.is_full = False
        self._is_nearly_full = False
        self._data = data
        self._say = say

    def check(self) -> None:
        free, folder = least_room(self._data)
        if free < FULL_BYTES and not self.is_full:
            self._say(f"THE DISK OF {folder} IS FULL. Nothing can be stored. Make room there, and Assize goes on by itself.")
            self.is_full = self._is_nearly_full = True
        elif free < NEARLY_FULL_BYTES and not self._is_nearly_full:
            self._say(f"Only {free // MIB} MB are free on the disk of {folder}. Make room there before it is full.")
            self._is_nearly_full = True
        if self.is_full and free >= RELIEF * FULL_BYTES:
            self._say(f"The disk has room again: {free // MIB} MB.")
            self.is_full = False
        if free >= RELIEF * NEARLY_FULL_BYTES:
            self._is_nearly_full = False

"""Take the limits that a problem's settings lack from its hidden files or its statement."""

import re
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from itertools import accumulate
from pathlib import Path

from contests.importing.formats.documents import (
    INPUT_HEADING,
    MAX_PAGES,
    NAMES_TIME_LIMIT,
    PAGE_BREAK,
    letters_of,
    stated_megabytes,
    stated_seconds,
    usual_megabytes,
)
from contests.importing.formats.plain import SAMPLE
from contests.importing.formats.source import beginning, listed
from runners.agent.packages.icpc.limits import TIMELIMIT

MEMLIMIT = ".memlimit"
"""Older packages of Kattis keep the memory limit in this file, in MB."""

PLAIN_SECONDS = re.compile(r"[0-9]{1,2}(?:\.[0-9]{0,9})?")
WHOLE_MEGABYTES = re.compile(r"[0-9]{1,4}")

MAX_STATED_SECONDS = 60
STATED_MEGABYTES = range(32, 2049)
"""Less would not start a program in many languages, and more would not fit on many runners."""

WORD = re.compile(r"[^\W_]+")
HEAD_CHARACTERS = 300
MAX_LABEL_BYTES = 3
PROBLEM_WORDS = ("problem", "problema", "task", "bài", "задача")
UNCLEAR_TIME = "Choose its time limit. None of those in its statement was taken"
UNCLEAR_MEMORY = "It has the default memory limit, but its statement seems to name another"


@dataclass
class StatedLimits:
    """The limits outside a problem's settings. The notes say what was taken or is unclear."""

    folder: Path
    text: str
    """The text of the problem's statements."""

    titles: Collection[str]

    notes: list[str] = field(default_factory=list)

    def seconds(self) -> float | None:
        if own := self._from_file(TIMELIMIT, PLAIN_SECONDS, "number of seconds below 100"):
            self.notes.append(f"The time limit of {own:g} s is from {TIMELIMIT}.")
            return own
        seconds = self._stated(stated_seconds)
        if len(seconds) == 1 and seconds[0] <= MAX_STATED_SECONDS:
            self.notes.append(f"The time limit of {seconds[0]:g} s is from the statement.")
            return seconds[0]
        if seconds:
            amounts = listed([f"{amount:g} s" for amount in seconds])
            self.notes.append(f"warning: {UNCLEAR_TIME}: {amounts}.")
        elif found := NAMES_TIME_LIMIT.search(self.text):
            self.notes.append(f'warning: {UNCLEAR_TIME}: "{found[0].strip()}".')
        return None

    def megabytes(self) -> float | None:
        if own := self._from_file(MEMLIMIT, WHOLE_MEGABYTES, "whole number of MB"):
            self.notes.append(f"The memory limit of {own:g} MB is from {MEMLIMIT}.")
            return own
        megabytes = self._stated(stated_megabytes)
        if len(megabytes) == 1 and megabytes[0] in STATED_MEGABYTES:
            self.notes.append(f"The memory limit of {megabytes[0]:g} MB is from the statement.")
            return megabytes[0]
        named = megabytes or usual_megabytes(self.text)
        if named:
            amounts = listed([f"{amount:g} MB" for amount in named])
            self.notes.append(f"warning: {UNCLEAR_MEMORY}: {amounts}.")
        return None

    def _from_file(self, name: str, number: re.Pattern[str], expected: str) -> float | None:
        written = beginning(self.folder / name).strip()
        if number.fullmatch(written) and float(written):
            return float(written)
        if written:
            self.notes.append(f"warning: {name} is not used, since it has no {expected}.")
        return None

    def _stated(self, read: Callable[[str], list[float]]) -> list[float]:
        """In a whole contest's PDF, prefer the pages that begin with the problem's name."""
        pages = self.text.split(PAGE_BREAK)
        naming = list(filter(read, pages))
        own = list(filter(self._begins_with_name, naming))
        # A limit counts for all if the rules name it, or if several problems agree on it.
        if len(naming) == 1 and not own and self._is_another_problems(naming[0], pages):
            return []
        if own and len(pages) > MAX_PAGES:
            return read("\n".join(own))
        return read(self.text)

    def _is_another_problems(self, page: str, pages: list[str]) -> bool:
        """Return True if a page without this problem's name describes another problem."""
        if len(pages) > MAX_PAGES:
            return bool(INPUT_HEADING.search(page))
        # A short PDF usually has one problem, so this problem must begin on another page.
        first_pages = list(filter(_describes_input, pages))
        return page in first_pages and any(map(self._begins_with_name, first_pages))

    def _begins_with_name(self, page: str) -> bool:
        words = list(map(letters_of, WORD.findall(page[:HEAD_CHARACTERS])))
        # A title must consist of whole words: "Street" does not name the problem "Tree".
        phrases: set[str] = set()
        for start in range(len(words)):
            phrases.update(accumulate(words[start:]))
        names = [*self.titles, self.folder.name]
        for name in filter(None, map(letters_of, names)):
            is_title = len(name.encode()) > MAX_LABEL_BYTES
            headings = [name] if is_title else [word + name for word in PROBLEM_WORDS]
            if phrases.intersection(headings):
                return True
        return False


def _describes_input(page: str) -> bool:
    """Return True for a page with the heading "Input". "Sample Input" can be on a later page."""
    return any(not SAMPLE.search(heading) for heading in INPUT_HEADING.findall(page))

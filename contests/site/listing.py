"""A file that a team sent, as its page shows it: numbered lines, interrupted by the notes on them."""

from collections.abc import Collection
from dataclasses import dataclass

from contests.lines import Place, anchor_prefix
from judging.files.source_text import MOST_PIECES


@dataclass(frozen=True, slots=True)
class Passage:
    """Lines with their numbers, and the place of the last if a note follows it."""

    lines: list[tuple[int, str]]
    noted: Place | None = None


@dataclass(frozen=True, slots=True)
class Listing:
    """A file's passages. `rest` follows without numbers, because a browser takes long for very many elements."""

    anchor_prefix: str
    passages: list[Passage]
    rest: str


def listing_of(text: str, noted: Collection[Place], *, file: int, files: int) -> Listing:
    """Return the listing of one among so many files. Lines end where they do on the jury's page, and keep their line breaks."""
    breaks = {place.line for place in noted if place.file == file}
    most = max(MOST_PIECES if file == 1 else MOST_PIECES // files, *breaks, 0)
    *ended, rest = text.replace("\r\n", "\n").split("\n", most)
    lines = [f"{line}\n" for line in ended]
    if len(lines) < most and (rest or not lines):
        lines.append(rest)
        rest = ""

    passages = []
    pending = []
    for number, line in enumerate(lines, start=1):
        pending.append((number, line))
        if number in breaks:
            passages.append(Passage(pending, Place(file, number)))
            pending = []
    if pending:
        passages.append(Passage(pending))
    return Listing(anchor_prefix(file), passages, rest)

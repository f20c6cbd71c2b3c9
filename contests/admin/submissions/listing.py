"""The files of a submission as the jury's page lists them, each line with its place if a note follows it."""

from collections.abc import Collection
from dataclasses import dataclass

from contests.admin.submissions.program import Program, Row, plain_rows
from contests.lines import Place, anchor_prefix, sharing
from judging.files.file_responses import Shown, shown
from judging.models import Submission, SubmissionFile


@dataclass(frozen=True, slots=True)
class ListedFile:
    """One file, counted from 1. Only the first is a `program` with colours and differences.

    `form_query` and a line's number make the address of the page on which that line is picked.
    """

    number: int
    item: SubmissionFile
    source: Shown
    program: Program | None
    lines: list[tuple[Row, Place | None]]
    anchor_prefix: str
    form_query: str


def listed_files(submission: Submission, program: Program | None, noted: Collection[Place], *, query: str) -> list[ListedFile]:
    """Return all files. `program` is the first, if that is text. `query` is what the page's own links must keep."""
    items = list(submission.files.all())
    start = f"?{query}&" if query else "?"
    listed = []
    for number, item in enumerate(items, start=1):
        coloured = program if number == 1 else None
        source = coloured.source if coloured else shown(item.file, sharing(number, len(items)))
        rows = coloured.rows if coloured else plain_rows(source)
        places = {place.line: place for place in noted if place.file == number}
        lines = [(row, places.get(row.number or 0)) for row in rows]
        listed.append(ListedFile(number, item, source, coloured, lines, anchor_prefix(number), f"{start}file={number}&line="))
    return listed

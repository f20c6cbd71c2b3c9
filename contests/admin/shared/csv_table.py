"""Tables that people open in a spreadsheet."""

import csv
import io
from collections.abc import Iterable, Sequence

from judging.text import FORMULA


def csv_table(heading: Sequence[str], rows: Iterable[Sequence[object]]) -> str:
    """Return a CSV file. A cell that a spreadsheet would run as a formula begins with an apostrophe."""
    out = io.StringIO()
    plain, quoting = csv.writer(out), csv.writer(out, quoting=csv.QUOTE_NONNUMERIC)
    for row in (heading, *rows):
        # LibreOffice also begins a cell, and so a formula, at a semicolon or a tab outside of quotes.
        writer = quoting if any(separator in str(cell) for cell in row for separator in ";\t") else plain
        writer.writerow(map(_harmless, row))
    return out.getvalue()


def _harmless(cell: object) -> object:
    return f"'{cell}" if isinstance(cell, str) and FORMULA.match(cell) else cell

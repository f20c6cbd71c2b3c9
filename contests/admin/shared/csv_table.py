"""Tables that people open in a spreadsheet."""

import csv
import io
from collections.abc import Iterable, Sequence

from contests.importing.teams.lines import FORMULA


def csv_table(heading: Sequence[str], rows: Iterable[Sequence[object]]) -> str:
    """Return a CSV file. A cell that a spreadsheet would run as a formula begins with an apostrophe."""
    out = io.StringIO()
    writer = csv.writer(out)
    writer.writerow(heading)
    writer.writerows([_harmless(cell) for cell in row] for row in rows)
    return out.getvalue()


def _harmless(cell: object) -> object:
    return f"'{cell}" if isinstance(cell, str) and FORMULA.match(cell) else cell

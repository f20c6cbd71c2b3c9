"""Turn an Excel workbook into a table in text."""

import io
import re
import warnings
import zipfile
from collections.abc import Iterable, Iterator
from contextlib import closing
from datetime import datetime
from itertools import islice

from contests.errors import PackageRefused
from contests.importing.teams.columns import heading_score
from contests.importing.teams.table import MAX_COLUMNS, MAX_ROWS, MAX_TITLE_ROWS, TOO_LONG, TOO_WIDE, as_text

XLSX, XLS = b"PK\x03\x04", b"\xd0\xcf\x11\xe0"
MAX_UNPACKED_MB = 16
MAX_SHEETS = 20
MAX_CHARACTERS = 2_000_000
Sheet = tuple[str, list[list[str]]]


def is_workbook(raw: bytes) -> bool:
    return raw.startswith((XLSX, XLS))


def read(raw: bytes, name: str) -> tuple[str, list[str]]:
    """Return the sheet that looks most like a list of teams, and a note on the others. Raises PackageRefused."""
    try:
        found = list(islice(_xlsx(raw) if raw.startswith(XLSX) else _xls(raw), MAX_SHEETS + 1))
    except PackageRefused:
        raise
    except Exception as error:  # the libraries can raise anything for a damaged file
        raise PackageRefused(f"{name} is not a readable Excel workbook. Save it as .xlsx or CSV, without a password.") from error
    if len(found) > MAX_SHEETS:
        raise PackageRefused(f"{name} has more than {MAX_SHEETS} sheets. Save the sheet with the teams by itself.")
    sheets = {title: rows for title, rows in found if any(rows)}
    best = max(sheets, key=lambda title: max(map(heading_score, sheets[title][:MAX_TITLE_ROWS])), default="")
    others = ", ".join(title for title in sheets if title != best)
    return as_text(sheets.get(best, [])), [f"The sheet {best} was read. Sheets left out: {others}."] if others else []


def _xlsx(raw: bytes) -> Iterator[Sheet]:
    import openpyxl  # noqa: PLC0415 - only here, to keep every server process small

    with zipfile.ZipFile(io.BytesIO(raw)) as archive:
        if sum(entry.file_size for entry in archive.infolist()) > MAX_UNPACKED_MB << 20:
            raise PackageRefused(f"Unpacked the workbook has more than {MAX_UNPACKED_MB} MB. Save the sheet with the teams as CSV.")
    with warnings.catch_warnings(action="ignore"), closing(openpyxl.load_workbook(io.BytesIO(raw), read_only=True, data_only=True)) as book:
        for sheet in book.worksheets:
            sheet.reset_dimensions()  # some programs state too small a size
            yield sheet.title, _bounded([_cell(cell.value, cell.number_format) for cell in row] for row in sheet.rows)


def _xls(raw: bytes) -> Iterator[Sheet]:
    import xlrd  # noqa: PLC0415

    with xlrd.open_workbook(file_contents=raw, logfile=io.StringIO(), on_demand=True, ragged_rows=True) as book:
        for sheet in book:
            yield sheet.name, _bounded([_cell(cell.value) for cell in row] for row in sheet.get_rows())


def _bounded(rows: Iterable[list[str]]) -> list[list[str]]:
    kept: list[list[str]] = []
    size = 0
    for row in rows:
        size += len(row) + sum(map(len, row))
        if any(row[MAX_COLUMNS:]):
            raise PackageRefused(TOO_WIDE)
        if len(kept) > MAX_ROWS or size > MAX_CHARACTERS:
            raise PackageRefused(TOO_LONG)
        kept.append(row[:MAX_COLUMNS] if any(row) else [])
    return kept


def _cell(value: object, number_format: str | None = None) -> str:
    """Return a cell as Excel shows it: 7 and not 7.0, and 007 if it is formatted so."""
    if type(value) is int or (isinstance(value, float) and value.is_integer()):
        return str(int(value)).zfill(len(number_format) if number_format and re.fullmatch("0{1,20}", number_format) else 0)
    if isinstance(value, datetime):
        return str(value).removesuffix(" 00:00:00")
    return "" if value is None else str(value)

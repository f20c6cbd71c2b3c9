"""Split a table in text into rows and find its headings. Without headings the columns are login, name and password, or names alone."""

import csv
import io
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field

from contests.errors import PackageRefused
from contests.importing.teams.columns import NAMING, columns_of, columns_of_class, heading_score
from contests.importing.teams.unknown_headings import may_be_headings

MAX_TEAMS = 5000
MAX_ROWS = 4 * MAX_TEAMS
MAX_COLUMNS = 100
MAX_TITLE_ROWS = 20
MAX_LINE_LENGTH = 10_000
TOO_LONG = f"At most {MAX_TEAMS} teams at once: divide the list."
TOO_WIDE = f"At most {MAX_COLUMNS} columns: delete those that are not needed."
UNNAMED = ["login", "name", "password"]
SEPARATORS = "\t;,|\N{FULLWIDTH COMMA}\N{FULLWIDTH SEMICOLON}\N{ARABIC COMMA}\N{ARABIC SEMICOLON}"
"""Only the first three separate the columns of a table without headings."""
CODE_FENCE = re.compile(r"```\w*\s*")
"""A table that was copied from a chat or from Markdown stands between two of these."""
ONE_COLUMN = "\x1f"
"""As a separator: no text has it, so each line is one cell."""


@dataclass(frozen=True, slots=True)
class Row:
    number: int
    cells: list[str] = field(repr=False)
    fault: str = ""

    @property
    def filled(self) -> list[str]:
        return [cell.strip() for cell in self.cells if cell.strip()]


@dataclass(slots=True)
class Table:
    """`rows` begin with the headings, if there are any. `titles` stand above them. An unknown column is an empty text."""

    rows: list[Row]
    columns: list[str]
    has_headings: bool = False
    titles: Sequence[Row] = ()
    left_out: Sequence[Row] = ()
    """The rows of a gradebook that are not pupils."""

    @property
    def teams(self) -> list[Row]:
        return [row for row in self.rows if not (self.has_headings and row.cells == self.rows[0].cells)]

    @property
    def used(self) -> list[int]:
        """Return the places of the columns that hold something."""
        return sorted({place for row in self.teams for place, cell in enumerate(row.cells) if cell})

    def doubtful_row(self) -> Row | None:
        """Return the row that may be unknown headings, in a table without known ones. Titles can stand above it."""
        if self.has_headings or not self.rows:
            return None
        wide = (place for place, row in enumerate(self.rows[:MAX_TITLE_ROWS]) if len(row.filled) > 1)
        first, *others = self.rows[next(wide, 0) :]
        return first if may_be_headings(first.filled, [row.filled for row in others]) else None

    def take_as_headings(self, row: Row) -> None:
        """Make this row the headings, and those above it titles."""
        place = self.rows.index(row)
        self.titles = [*self.titles, *self.rows[:place]]
        self.rows = self.rows[place:]
        self.has_headings = True


def as_text(rows: Iterable[Sequence[str]]) -> str:
    text = io.StringIO()
    csv.writer(text, quoting=csv.QUOTE_ALL, lineterminator="\n").writerows(rows)
    return text.getvalue()


def parse(text: str, *, is_class: bool = False) -> Table:
    """Raises PackageRefused for a table that is too large."""
    lines = re.split(r"\r*\n|\r", re.sub("\r{3,}", "\r", text).lstrip("\ufeff").rstrip("\r\n\x1a"), maxsplit=MAX_ROWS)
    if len(lines) > MAX_ROWS:
        raise PackageRefused(TOO_LONG)
    if CODE_FENCE.fullmatch(lines[0]) and lines[-1].strip() == "```":
        lines[0] = lines[-1] = ""
    if stated := re.fullmatch(r'"?sep=([^\w" ])"?[,;\s]*', lines[0], re.IGNORECASE):
        lines[0] = ""
    separator = stated[1] if stated else _separator([line for line in lines if line.strip()])
    rows = list(_rows(lines, separator))
    table = _table(rows)
    if table.has_headings and any(row.fault for row in rows if row.number >= table.rows[0].number):
        with suppress(csv.Error):
            table = _table(_rows_with_line_breaks(lines, separator))
    if table.has_headings:
        _leave_out_rows_of_canvas(table)
    if len(table.teams) > MAX_TEAMS:
        raise PackageRefused(TOO_LONG)
    if any(any(row.cells[MAX_COLUMNS:]) for row in table.rows):
        raise PackageRefused(TOO_WIDE)
    if is_class and table.has_headings:
        table.columns = columns_of_class(table.rows[0].cells)
    return table


def _leave_out_rows_of_canvas(table: Table) -> None:
    """Canvas's gradebook has rows about its assignments, and a pupil that it has made for the teacher's own trials."""
    headings = [_plain(cell) for cell in table.rows[0].cells]
    if "student" not in headings and "lastname" not in headings:
        return
    if not {"sis user id", "sis login id"} & set(headings) and not {"id", "section"} <= set(headings):
        return
    kept, left_out = [], []
    for row in table.rows:
        cells = dict(zip(headings, map(_plain, row.cells), strict=False))
        name = cells.get("student") or f"{cells.get('lastname', '')} {cells.get('firstname', '')}".strip()
        has_id = any(cells.get(heading) for heading in ("id", "sis user id", "sis login id"))
        is_about_assignments = name in {"", "points possible"} and not has_id
        # The test pupil's name is translated. Its login is a digest in every language.
        is_test_pupil = name in {"student test", "test student"} or bool(re.fullmatch("[0-9a-f]{40}", cells.get("sis login id", "")))
        if is_about_assignments or (is_test_pupil and not cells.get("sis user id")):
            left_out.append(row)
        else:
            kept.append(row)
    table.rows, table.left_out = kept, left_out


def _plain(cell: str) -> str:
    return " ".join(cell.replace(",", " ").replace("_", " ").casefold().split())


def _table(found: Iterable[Row]) -> Table:
    rows = [row for row in found if row.filled]
    place = _heading_place(rows[:MAX_TITLE_ROWS])
    if place is not None:
        return Table(rows[place:], columns_of(rows[place].cells), has_headings=True, titles=rows[:place])
    return Table(rows, UNNAMED if any(any(row.cells[1:]) for row in rows) else ["name"])


def _heading_place(rows: list[Row]) -> int | None:
    """Two known headings are a sure sign. One is enough where no team can have come before it."""
    likely = [place for place, row in enumerate(rows) if heading_score(row.cells) > 1]
    wide = [place for place, row in enumerate(rows) if len(row.filled) > 1][:1]
    likely += [place for place in wide if heading_score(rows[place].cells) and not re.search(r"\d", rows[place].filled[0])]
    starts = [place for place, row in enumerate(rows[:4]) if place == 0 or row.number > rows[place - 1].number + 1]
    likely += [place for place in starts if not wide and NAMING & set(columns_of(rows[place].cells))]
    return next(iter(likely), None)


def _rows(lines: list[str], separator: str) -> Iterator[Row]:
    """Read each line by itself, so that an open quote cannot swallow the next ones."""
    for number, line in enumerate(lines, start=1):
        try:
            cells = next(csv.reader([line[:MAX_LINE_LENGTH].rstrip(" ")], delimiter=separator, strict=True, skipinitialspace=True), [])
        except csv.Error:
            if separator in {"\t", ONE_COLUMN} and line.count('"') % 2 == 0:  # copied cells are not quoted
                yield Row(number, [cell.strip() for cell in line.split(separator)])
            else:
                yield Row(number, line[:200].split(separator)[:2], "a quote that does not end where a column does")
        else:
            yield Row(number, _trimmed(cells, line), "the line is too long" if len(line) > MAX_LINE_LENGTH else "")


def _rows_with_line_breaks(lines: list[str], separator: str) -> Iterator[Row]:
    reader = csv.reader((f"{line}\n" for line in lines), delimiter=separator, strict=True, skipinitialspace=True)
    for cells in reader:
        yield Row(reader.line_num, _trimmed(cells, lines[reader.line_num - 1]))


def _trimmed(cells: list[str], line: str) -> list[str]:
    """Spaces inside quotes stay: they may belong to a password."""
    quoted = line[:MAX_LINE_LENGTH]
    return [cell if cell == cell.strip() or f'"{cell}"' in quoted else cell.strip() for cell in cells]


def _separator(lines: list[str]) -> str:
    """Return what stands between the columns. In a list of names, a comma in one of them separates nothing."""
    scores = {one: max((heading_score(row.cells) for row in _rows(lines[:MAX_TITLE_ROWS], one)), default=0) for one in SEPARATORS}
    if max(scores.values()) > 1:
        return max(scores, key=lambda one: scores[one])
    unquoted = [re.sub('"[^"]*"', "", line) for line in lines]
    found = max("\t;,", key=lambda one: sum(one in line for line in unquoted))
    if lines and heading_score(first := lines[0].split(found)):
        return found if len(first) > 1 else ONE_COLUMN
    return ONE_COLUMN if 2 * sum(found in line for line in lines) < len(lines) else found

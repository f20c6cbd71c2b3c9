"""Read one of the ICPC's TSV files, also after a spreadsheet has saved it or somebody has put a title into it."""

import csv
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import islice
from pathlib import PurePath

from contests.errors import PackageRefused
from contests.importing.documents import Record
from contests.importing.teams import spreadsheet_errors
from contests.importing.teams.columns import heading_score
from contests.importing.teams.table import MAX_COLUMNS, MAX_TEAMS, MAX_TITLE_ROWS, TOO_LONG, Row
from runners.agent.rules.findings import listed

MEMBERS = {
    "teams": ("id", "icpc_id", "group_id", "name", "affiliation", "short_affiliation", "country", "organization_id"),
    "accounts": ("type", "name", "username", "password"),
    "groups": ("id", "name"),
    "organizations": ("id", "formal_name", "name"),
}
VERSION_LINE = re.compile(r'"?(teams|accounts|groups|institutions|file_version)2?"?([\t ,;])[\t "]*[0-9][\t ,;"]*', re.IGNORECASE)
TEAM_LINE = re.compile(r"(\d+|#[^\t]*)\t\d*\t\d+(\t[^\t]*){4}")
MAX_RECORDS = 10 * MAX_TEAMS
"""Of one file. It can list hidden teams, the jury, or organizations that have no team here."""
MAX_NAMED_LINES = 10

NumberedLine = tuple[int, str]


@dataclass(frozen=True, slots=True)
class TsvFile:
    """`notes` say what was left out."""

    kind: str
    records: list[Record]
    notes: list[str]


def kind_of(name: str) -> str:
    """Return what a file or a list of this name holds, or an empty text."""
    stem = PurePath(name).stem.lower().replace("institutions", "organizations").replace("users", "accounts")
    return next((kind for kind in MEMBERS if kind in stem), "")


def is_tsv(text: str, name: str) -> bool:
    """Return True if the text has the format's first line, or is a file of teams without it. A title can come before both."""
    lines = (line for _, line in islice(_lines(text), MAX_RECORDS) if not _is_comment(line))
    for place, line in enumerate(islice(lines, MAX_TITLE_ROWS)):
        # Further down, "Teams 2" can be a name in an ordinary list.
        is_version = VERSION_LINE.fullmatch(line) and (place == 0 or re.search(r"[\t,;]", line))
        if is_version or (name.lower().endswith(".tsv") and TEAM_LINE.match(line)):
            return True
        if re.search(r'[^\t,;"][\t;]+[^\t,;"]|[^\t,;"],+[^\s,;"]', line):  # two cells: no longer a title
            return False
    return False


def read(text: str, name: str) -> TsvFile:
    """Raises PackageRefused."""
    lines = list(islice(_lines(text), MAX_RECORDS + 1))
    if len(lines) > MAX_RECORDS:
        raise PackageRefused(TOO_LONG)
    comments = [line for line in lines if _is_comment(line[1])]
    lines = [line for line in lines if not _is_comment(line[1])]

    above, version, body = _split_at_version(lines)
    rows = [row for row in _rows(body, version, name) if row.filled]
    _refuse_errors(rows, name)
    kind = kind_of(version[1] if version else "") or kind_of(name) or _kind_by_shape(rows)
    start = 0
    while start < min(len(rows), MAX_TITLE_ROWS) and _is_title(rows[start], kind):
        start += 1
    titles = above + [(row.number, " ".join(row.filled)) for row in rows[:start]]
    rows = rows[start:]

    notes = [f"{name}, line {number} is a title and left out: {title.strip()[:100]}" for number, title in titles]
    # Without the text: it can hold a password.
    if comments:
        notes.append(f"{name}: left out as comments, because they begin with #: {_named([number for number, _ in comments])}.")
    width = len(MEMBERS[kind])
    too_wide = [row.number for row in rows if any(row.cells[width:])]
    if too_wide:
        notes.append(f"{name}: the format has {width} columns. Further cells are left out: {_named(too_wide)}.")
    return TsvFile(kind, [_record(row, kind) for row in rows], notes)


def _lines(text: str) -> Iterator[NumberedLine]:
    """Yield the lines that are not blank."""
    number, end = 1, 0
    for line in re.finditer(r"[^\r\n]+", text):
        between = text[end : line.start()]
        number += between.count("\n") or between.count("\r")
        end = line.end()
        if line[0].strip():
            yield number, line[0]


def _is_comment(line: str) -> bool:
    first_cell = re.split(r"[\t,;]", line, maxsplit=1)[0]
    return line.startswith("#") and not spreadsheet_errors.is_error(first_cell)


def _split_at_version(lines: list[NumberedLine]) -> tuple[list[NumberedLine], re.Match[str] | None, list[NumberedLine]]:
    """Return the lines above the one that names the format, that line, and those below it."""
    for place, (_, line) in enumerate(lines[:MAX_TITLE_ROWS]):
        if version := VERSION_LINE.fullmatch(line):
            above = [(number, title) for number, title in lines[:place] if title.strip('\t,;" ')]
            return above, version, lines[place + 1 :]
    return [], None, lines


def _rows(lines: list[NumberedLine], version: re.Match[str] | None, name: str) -> list[Row]:
    is_resaved = version and (version[2] in ",;" or '"' in version[0])
    if not version or not is_resaved:
        return [Row(number, [_unquoted(cell) for cell in line.split("\t")]) for number, line in lines]
    reader = csv.reader((line for _, line in lines), delimiter=version[2], strict=True)
    try:
        return [Row(lines[reader.line_num - 1][0], cells) for cells in reader]
    except csv.Error as error:
        raise PackageRefused(f"{name} cannot be read: {error}.") from error


def _unquoted(cell: str) -> str:
    """The format has no quotes, but Excel adds them around a cell with a comma or a quote."""
    is_quoted = re.fullmatch(r'"(?:[^"]++|"")*+"', cell) and re.search('[",]', cell[1:-1])
    return cell[1:-1].replace('""', '"') if is_quoted else cell


def _refuse_errors(rows: list[Row], name: str) -> None:
    """The first cell joins a row to those of the other files, so the row is of no use without it."""
    for row in rows:
        if spreadsheet_errors.is_error(row.cells[0]):
            raise PackageRefused(f"{name}, line {row.number} begins with {row.cells[0]}, a spreadsheet's error. Correct that cell.")


def _kind_by_shape(rows: list[Row]) -> str:
    first = next((row.cells for row in rows if len(row.filled) > 1), [""])
    if first[0].isalpha():
        return "accounts"
    return "groups" if len(first) < 4 else "teams"


def _is_title(row: Row, kind: str) -> bool:
    """Return True for a title or for headings. Only the rows before the first record are asked about."""
    if row.cells[0].strip().isdigit():
        return False
    if len(row.filled) == 1:
        return True
    # An account's own cells can be "team" and "password".
    if kind == "accounts":
        return False
    has_name = bool(_record(row, kind).get("name"))
    is_headings = heading_score(row.cells[:MAX_COLUMNS]) > 1 and not re.search(r"\d", row.cells[0])
    return is_headings or (kind == "teams" and not has_name)


def _record(row: Row, kind: str) -> Record:
    cells = zip(MEMBERS[kind], row.cells, strict=False)
    return {member: cell for member, cell in cells if cell != "null" or member in {"name", "password"}}


def _named(numbers: Sequence[int]) -> str:
    shown = listed([str(number) for number in numbers], MAX_NAMED_LINES)
    return f"line {shown}" if len(numbers) == 1 else f"lines {shown}"

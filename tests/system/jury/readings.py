"""Read scoreboards and times from pages and files. A board holds only what its source tells; the rest is UNTOLD."""

import csv
import io
import re
from datetime import timedelta
from typing import NamedTuple

from contests.situations.settled import Cause
from tests.system.jury.dialogs import parsed, text_of
from tests.system.jury.scores import Cell, Row
from tests.system.jury.timetable import MINUTE

UNTOLD = ...
Board = dict[str, Row]


class BoardPage(NamedTuple):
    """`numbers` are all points as the page writes them."""

    letters: set[str]
    rows: Board
    numbers: list[str]


def board_on_page(markup: str, *, is_icpc: bool) -> BoardPage:
    found = re.search(r'<table\s+class="board.*?</table>', markup, re.DOTALL)
    if found is None:
        return BoardPage(set(), {}, [])
    table = parsed(found[0])
    letters = [text_of(one) for one in table.select("thead .problem text")]
    rows, numbers = {}, []
    for line in (line for line in table.select("tbody tr") if line.select_one(".name")):
        shown = dict(zip(letters, line.select("td.problem"), strict=True))
        cells = {letter: _icpc_cell(text_of(cell)) if is_icpc else _points_cell(cell) for letter, cell in shown.items()}
        place = re.match(r"\d+", text_of(line.select_one(".rank")))
        total = text_of(line.select_one("td.solved")) or "0"
        minutes = int(text_of(line.select_one("td.time")) or 0) if is_icpc else None
        rows[text_of(line.select_one(".name"))] = Row(int(place[0]) if place else UNTOLD, float(total), minutes, cells)
        numbers += [total, *(text_of(one).split()[0] for one in line.select(".cell.points"))]
    return BoardPage(set(letters), rows, numbers)


def _count(pattern: str, text: str) -> int:
    found = re.search(pattern, text)
    return int(found[1]) if found else 0


def _icpc_cell(spoken: str) -> Cell:
    wrong = _count(r"(\d+) wrong tr", spoken)
    if "solved at minute" in spoken:
        return Cell(1, wrong + 1, UNTOLD, _count(r"solved at minute (\d+)", spoken))
    return Cell(0, wrong, _count(r"(\d+) tr\w+ waiting", spoken))


def _points_cell(cell) -> Cell:
    points = cell.select_one(".cell.points")
    pending = _count(r"(\d+) tr\w+ waiting", text_of(cell))
    return Cell(float(text_of(points).split()[0]) if points else 0, UNTOLD, pending)


def is_unsettled(line: dict[str, str]) -> bool:
    return not line.get("points", line.get("solved")) and any(cause in line["notes"] for cause in Cause)


def unsettled_in_csv(content: bytes) -> set[str]:
    return {line["team"] for line in csv.DictReader(io.StringIO(content.decode("utf-8-sig"))) if is_unsettled(line)}


def board_in_csv(content: bytes) -> Board:
    rows = {}
    for line in csv.DictReader(io.StringIO(content.decode("utf-8-sig"))):
        if "disqualified" in line["notes"] or is_unsettled(line):
            continue
        columns = {heading.rpartition(": ")[2]: value for heading, value in line.items()}
        cells = {letter: Cell(float(value), UNTOLD, UNTOLD, UNTOLD) for letter, value in columns.items() if len(letter) == 1}
        minutes = int(line["minutes"]) if "minutes" in line else None
        rows[line["team"]] = Row(int(line["place"]), float(line.get("points") or line["solved"]), minutes, cells)
    return rows


def length_of(text: str) -> timedelta | None:
    """Return a length such as 5:00, 0:07:00.000, 3 days or 1 day, 2:00:00."""
    if not text:
        return None
    days, hours, minutes = re.match(r"(?:(\d+) days?,? ?)?(?:(\d+):(\d+))?", text).groups(default="0")
    return timedelta(days=int(days), hours=int(hours), minutes=int(minutes))


def _minutes(text: str | None) -> int | None:
    return length_of(text) // MINUTE if text else None


def board_in_api(document: dict, *, teams: dict[str, str], letters: dict[str, str]) -> Board:
    """`teams` and `letters` translate the API's ids."""
    rows = {}
    for line in document["rows"]:
        cells = {}
        for cell in line["problems"]:
            points = cell["score"] if "score" in cell else cell["solved"]
            minute = _minutes(cell["time"]) if cell.get("solved") else None
            cells[letters[cell["problem_id"]]] = Cell(points, cell["num_judged"], cell["num_pending"], minute)
        score = line["score"]
        total = score["score"] if "score" in score else score["num_solved"]
        rows[teams[line["team_id"]]] = Row(line["rank"], total, _minutes(score.get("total_time")), cells)
    return rows


def board_in_results(document: dict) -> Board:
    is_icpc = document["rules"]["scoring"] == "icpc"
    rows = {}
    for line in document["standings"]:
        cells = {problem["id"].partition("/")[2]: Cell(0) for problem in document["problems"]}
        for problem, cell in line["problems"].items():
            points = cell["solved"] if is_icpc else float(cell["score"])
            minute = _minutes(cell["at"]) if is_icpc else None
            cells[problem.partition("/")[2]] = Cell(points, cell["tries"], cell["pending"], minute)
        total = line["solved"] if is_icpc else float(line["score"])
        rows[line["name"]] = Row(line["place"], total, _minutes(line["time"]) if is_icpc else None, cells)
    return rows

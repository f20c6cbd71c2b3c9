"""No workbook or list of teams costs the server much memory or time."""

import re
from dataclasses import replace

import pytest

from contests.errors import PackageRefused
from contests.importing.documents import parse
from contests.importing.teams import workbooks
from contests.importing.teams.files import read_files
from tests.support.caps import MB, capped
from tests.support.zip_files import workbook_files, zeros, zip_file

SHEET = "xl/worksheets/sheet1.xml"
FILES = workbook_files(["Team"], ["Otters"])


def refusal(files):
    content = zip_file(files)
    with capped(seconds=5), pytest.raises(PackageRefused) as refused:
        read_files([("teams.xlsx", content)])
    return refused.value.detail


def with_rows(rows):
    sheet = re.sub("<dimension[^>]*>", "", FILES[SHEET])
    return FILES | {SHEET: sheet.replace("</sheetData>", f"{rows}</sheetData>")}


def test_a_part_of_false_size_is_refused():
    assert "holds more than the 4 bytes" in refusal(FILES | {"xl/styles.xml": zeros(100).stating(bytes(4))})


def test_one_sheet_that_is_named_thousands_of_times_is_refused():
    names = re.sub("<sheet [^>]*>", lambda tag: tag[0] * 5000, FILES["xl/workbook.xml"])

    assert "more than 20 sheets" in refusal(with_rows("<row><c><v>1</v></c></row>" * 3000) | {"xl/workbook.xml": names})


@pytest.mark.slow
def test_a_workbook_that_keeps_the_library_busy_is_stopped(monkeypatch):
    monkeypatch.setattr(workbooks, "LIMITS", replace(workbooks.LIMITS, seconds=1))
    styles = FILES["xl/styles.xml"].replace("</cellXfs>", "<xf/>" * 300_000 + "</cellXfs>")

    assert "takes more than the limit of 1 s" in refusal(FILES | {"xl/styles.xml": styles})


@pytest.mark.slow
def test_a_workbook_that_fills_the_memory_is_stopped():
    styles = FILES["xl/styles.xml"].replace("</cellXfs>", "<a b=''/>" * (15 * MB // 9) + "</cellXfs>")

    assert "takes more than the limit of 256 MB of memory" in refusal(FILES | {"xl/styles.xml": styles})


@pytest.mark.slow
def test_the_longest_list_that_is_allowed_fits_the_limits():
    rows = [[number, f"Team {number}", f"team{number}", f"School {number}", "Year 9", "B 12", "DEU"] for number in range(1, 5001)]
    files = workbook_files(["No", "Team", "Login", "School", "Group", "Seat", "Country"], *rows)

    assert read_files([("teams.xlsx", zip_file(files))]).text.count("\n") == 5001


@pytest.mark.parametrize(
    ("name", "text", "cause"),
    [
        ("teams.json", "[" + "[]," * 5_000_000 + "[]]", "more than the limit of 2,000,000 values"),
        ("teams.yaml", "- [" + "a," * 500_000 + "]", "more than 100,000 keys and list items"),
    ],
    ids=["json", "yaml"],
)
def test_a_document_of_too_many_values_is_refused(name, text, cause):
    with capped(seconds=5), pytest.raises(PackageRefused, match=cause):
        parse(text, name)

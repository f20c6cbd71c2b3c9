"""No workbook or list of teams costs the server much memory or time."""

import re
from dataclasses import replace

import pytest

from contests.errors import PackageRefused
from contests.importing.teams import workbooks
from contests.importing.teams.files import read_files
from contests.importing.teams.table import parse
from tests.support.harness.caps import MB, capped
from tests.support.harness.levels import first_in_gate
from tests.support.problems.zip_files import workbook_files, zeros, zip_file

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


@pytest.mark.quick
def test_a_part_of_false_size_is_refused():
    assert "holds more than the 4 bytes" in refusal(FILES | {"xl/styles.xml": zeros(100).stating(bytes(4))})


@pytest.mark.quick
def test_one_sheet_that_is_named_thousands_of_times_is_refused():
    names = re.sub("<sheet [^>]*>", lambda tag: tag[0] * 5000, FILES["xl/workbook.xml"])

    assert "more than 20 sheets" in refusal(with_rows("<row><c><v>1</v></c></row>" * 3000) | {"xl/workbook.xml": names})


def test_a_workbook_that_keeps_the_library_busy_is_stopped(monkeypatch):
    monkeypatch.setattr(workbooks, "LIMITS", replace(workbooks.LIMITS, seconds=1))
    styles = FILES["xl/styles.xml"].replace("</cellXfs>", "<xf/>" * 300_000 + "</cellXfs>")

    assert "takes more than the limit of 1 s" in refusal(FILES | {"xl/styles.xml": styles})


@pytest.mark.exhaustive
def test_a_workbook_that_fills_the_memory_is_stopped():
    styles = FILES["xl/styles.xml"].replace("</cellXfs>", "<a b=''/>" * (15 * MB // 9) + "</cellXfs>")

    assert "takes more than the limit of 256 MB of memory" in refusal(FILES | {"xl/styles.xml": styles})


@pytest.mark.exhaustive
def test_the_longest_list_that_is_allowed_fits_the_limits():
    rows = [[number, f"Team {number}", f"team{number}", f"School {number}", "Year 9", "B 12", "DEU"] for number in range(1, 5001)]
    files = workbook_files(["No", "Team", "Login", "School", "Group", "Seat", "Country"], *rows)

    assert read_files([("teams.xlsx", zip_file(files))]).text.count("\n") == 5001


def test_one_long_text_in_many_cells_of_many_sheets_is_refused():
    cells = '<row><c t="inlineStr"><is><t>' + "\N{OTTER}" * 30_000 + "</t></is></c></row>"
    names = re.sub("<sheet [^>]*>", lambda tag: tag[0] * 20, FILES["xl/workbook.xml"])

    assert "too much text together" in refusal(with_rows(cells * 66) | {"xl/workbook.xml": names})


LISTS = {
    "values.json": (lambda: "[" + "[]," * 2_500_000 + "[]]", "more than the limit of 2,000,000 values"),
    "teams.json": (lambda: "[" + "{}," * 900_000 + "{}]", "At most 5000 teams"),
    "teams.yaml": (lambda: "- [" + "a," * 500_000 + "]", "more than 200,000 keys and values"),
    "teams.tsv": (lambda: "teams\t1\n" + "1\n" * 4_000_000, "At most 5000 teams"),
    "quoted.tsv": (lambda: 'teams\t1\n"' + "a" * 8_000_000 + '"\n', "is a title"),
    "teams.csv": (lambda: "ab\n" * 2_700_000, "At most 5000 teams"),
}


@first_in_gate("name", LISTS)
def test_too_long_a_list_is_refused_before_it_is_expanded(name):
    text, cause = LISTS[name]
    content = text().encode()

    with capped(megabytes=150), pytest.raises(PackageRefused, match=cause):
        parse(read_files([(name, content)]).text)


@pytest.mark.exhaustive
def test_the_longest_list_in_yaml_is_read():
    key = "0b1f3c2e-0000-4000-8000-00000000"
    text = "".join(f"- id: {key}{n:04}\n  name: Team {n}\n  organization_id: {key}{n:04}\n  group_ids: [{key}0000]\n" for n in range(5000))

    assert read_files([("teams.yaml", text.encode())]).text.count("\n") == 5001

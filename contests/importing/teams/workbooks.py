"""Turn an Excel workbook into a table in text. A separate process reads it, under limits on time and memory."""

import io
import json
import os
import re
import subprocess
import sys
from dataclasses import asdict

import structlog

from contests.errors import PackageRefused
from contests.importing.teams import workbook_reader
from contests.importing.teams.columns import heading_score
from contests.importing.teams.table import MAX_COLUMNS, MAX_ROWS, MAX_TITLE_ROWS, TOO_LONG, TOO_WIDE, as_text
from contests.importing.teams.workbook_reader import OUT_OF_MEMORY, XLSX, Limits, Sheet
from runners.agent.packages.zip_reader import BadArchive, open_archive
from runners.agent.rules.sizes import MB, megabytes

log = structlog.get_logger()
XLS = b"\xd0\xcf\x11\xe0"
MAX_UNPACKED_MB = 16
MAX_ENTRIES = 2000
LIMITS = Limits(seconds=8, memory_bytes=256 * MB, sheets=20, rows=MAX_ROWS, columns=MAX_COLUMNS, characters=2_000_000)
WALL_SECONDS = 120
"""The limit above counts processor time, so a busy machine gets longer."""
SHEET_TAG = re.compile(rb"<(?:\w{1,20}:)?sheet\s")
AS_CSV = "Save the sheet with the teams as CSV."


def is_workbook(raw: bytes) -> bool:
    return raw.startswith((XLSX, XLS))


def read(raw: bytes, name: str) -> tuple[str, list[str]]:
    """Return the sheet that looks most like a list of teams, and a note on the others. Raises PackageRefused."""
    if raw.startswith(XLSX):
        _check_archive(raw, name)
    sheets = {title: rows for title, rows in _sheets(raw, name) if any(rows)}
    best = max(sheets, key=lambda title: max(map(heading_score, sheets[title][:MAX_TITLE_ROWS])), default="")
    others = ", ".join(title for title in sheets if title != best)
    return as_text(sheets.get(best, [])), [f"The sheet {best} was read. Sheets left out: {others}."] if others else []


def _check_archive(raw: bytes, name: str) -> None:
    """Refuse at once what is plainly over a limit. openpyxl believes stated sizes, and opens all sheets before it returns one."""
    sheets = 0
    try:
        with open_archive(io.BytesIO(raw), max_entries=MAX_ENTRIES) as archive:
            if sum(entry.file_size for entry in archive.entries) > MAX_UNPACKED_MB * MB:
                raise PackageRefused(f"Unpacked the workbook has more than {MAX_UNPACKED_MB} MB. {AS_CSV}")
            for entry in archive.entries:
                content = archive.read(entry, limit=MAX_UNPACKED_MB * MB)
                if entry.filename.endswith("workbook.xml"):
                    sheets += len(SHEET_TAG.findall(content))
    except BadArchive as error:
        raise PackageRefused(f"{name} is not a readable Excel workbook: {error}. Save it as .xlsx or CSV, without a password.") from error
    if sheets > LIMITS.sheets:
        raise _refusal("sheets", name)


def _sheets(raw: bytes, name: str) -> list[Sheet]:
    # With -P the modules beside the program, such as `encodings`, do not hide Python's own.
    command = [sys.executable, "-P", workbook_reader.__file__, json.dumps(asdict(LIMITS))]
    # The server's environment has secrets.
    environment = {key: value for key, value in os.environ.items() if key.startswith(("PYTHON", "LD_LIBRARY_PATH", "HOME"))}
    try:
        reader = subprocess.run(command, input=raw, env=environment, capture_output=True, timeout=WALL_SECONDS, check=False)
    except subprocess.TimeoutExpired as error:
        raise _refusal("seconds", name) from error
    if reader.returncode < 0:
        raise _refusal("seconds", name)
    if reader.returncode == OUT_OF_MEMORY:
        raise _refusal("memory_bytes", name)
    if reader.returncode:
        log.error("workbook_reader_failed", code=reader.returncode, errors=reader.stderr.decode(errors="replace")[-2000:])
        raise PackageRefused(f"{name} could not be read. The server's log says why. {AS_CSV}")
    answer = json.loads(reader.stdout)
    if "refusal" in answer:
        raise _refusal(answer["refusal"], name)
    return answer["sheets"]


def _refusal(cause: str, name: str) -> PackageRefused:
    """`cause` is the name of one of the limits, or `damaged`."""
    sentences = {
        "seconds": f"Reading {name} takes more than the limit of {LIMITS.seconds} s. {AS_CSV}",
        "memory_bytes": f"Reading {name} takes more than the limit of {megabytes(LIMITS.memory_bytes)} of memory. {AS_CSV}",
        "sheets": f"{name} has more than {LIMITS.sheets} sheets. Save the sheet with the teams by itself.",
        "characters": f"The sheets of {name} have too much text together. Save the sheet with the teams by itself.",
        "rows": TOO_LONG,
        "columns": TOO_WIDE,
        "damaged": f"{name} is not a readable Excel workbook. Save it as .xlsx or CSV, without a password.",
    }
    return PackageRefused(sentences[cause])

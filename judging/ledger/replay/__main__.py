"""`python -m judging.ledger.replay FILE`: replay an exported ledger without a database."""

import argparse
import sys
from collections.abc import Iterator
from itertools import groupby
from pathlib import Path
from typing import TextIO

from judging.ledger.records import Record
from judging.ledger.replay.compare_tables import settled
from judging.ledger.replay.exit_codes import DIVERGED, EQUAL, FAILED, UNKNOWN, exit_after
from judging.ledger.replay.export_file import LEDGER, REPORT, Moored, Unreadable, read_anchor_file, read_record, read_sealed
from judging.ledger.replay.replay import Reading
from judging.ledger.replay.state import Divergence, State


def main(arguments: list[str] | None = None) -> int:
    """Replay a file and say what came of it; the exit code."""
    parser = argparse.ArgumentParser(prog="python -m judging.ledger.replay", description="Replay an exported ledger.")
    parser.add_argument("file", type=Path, help="what `manage.py audit --export` wrote")
    parser.add_argument("--anchor", type=Path, help="what `manage.py audit --write-anchor` wrote, kept elsewhere")
    asked = parser.parse_args(arguments)
    try:
        moored = Moored(read_anchor_file(asked.anchor))
        with asked.file.open(encoding="utf-8", newline="\n") as stream:
            return _replay(stream, moored)
    except (Unreadable, OSError, UnicodeDecodeError) as error:
        print(f"could not run: {error}", file=sys.stderr)  # noqa: T201 - this is a program's output
        return FAILED


def _records(stream: TextIO) -> Iterator[Record]:
    lines = read_sealed(stream, LEDGER)
    next(lines)
    return (read_record(line) for line in lines if REPORT not in line)


def _replay(stream: TextIO, moored: Moored) -> int:
    """Every thread of the file; the first divergence ends it."""
    threads = records = skipped = 0
    try:
        for thread, told in groupby(_records(stream), key=lambda record: record.thread):
            reading = Reading(State(thread))
            for record in moored.pass_by(told):
                reading.read(record)
            moored.missing(thread, last=reading.n)
            settled(reading.state())
            threads, records, skipped = threads + 1, records + reading.n, skipped + reading.skipped
        for thread in moored.unmet():
            moored.missing(thread, last=0)
    except Divergence as divergence:
        print(f"diverged: {divergence}")  # noqa: T201
        return DIVERGED
    words = f"equal but {skipped} records of an unknown kind were skipped" if skipped else "equal"
    print(f"{words}: {records} records of {threads} threads, {moored.met} anchors met")  # noqa: T201
    return UNKNOWN if skipped else EQUAL


if __name__ == "__main__":
    exit_after(main)

"""`python -m contests.standings RESULTS LEDGER`: check a published ranking without a database and without Django."""

import argparse
import json
import sys
from pathlib import Path

from contests.standings.check import Difference, check, check_subtasks, check_verdicts, reservations
from contests.standings.proved import read_ledger
from contests.standings.published import VERSION, Document
from judging.ledger.replay import Divergence
from judging.ledger.replay.exit_codes import exit_after
from judging.ledger.replay.export_file import Unreadable

EQUAL, DIFFERENT, FAILED = range(3)


def main(arguments: list[str] | None = None) -> int:
    """Compare and say what came of it; return the exit code."""
    parser = argparse.ArgumentParser(prog="python -m contests.standings", description="Check a published ranking.")
    parser.add_argument("results", type=Path, help="the published results, a JSON file")
    parser.add_argument("ledger", type=Path, help="the contest's ledger, as `manage.py audit --activity SLUG --export` wrote it")
    parser.add_argument("--reports", type=Path, help="reports.json from Download everything, to check the points of subtasks")
    asked = parser.parse_args(arguments)
    try:
        document = json.loads(asked.results.read_bytes())
        if document["version"] > VERSION:
            print(f"These results have version {document['version']}. Check them with a newer Assize.", file=sys.stderr)  # noqa: T201
            return FAILED
        checked = _check(document, asked.ledger, asked.reports)
    except (Difference, Divergence) as difference:
        print(f"different: {difference}")  # noqa: T201 - this is a program's output
        return DIFFERENT
    except OSError as error:
        print(f"{error.filename} cannot be read: {error.strerror}", file=sys.stderr)  # noqa: T201
        return FAILED
    except (Unreadable, ValueError, KeyError, TypeError, AttributeError) as error:
        print(f"The first file must be the published results, the second the exported ledger ({error!r}).", file=sys.stderr)  # noqa: T201
        return FAILED
    print(f"equal: {checked} {len(document['results'])} submissions")  # noqa: T201
    return EQUAL


def _check(document: Document, ledger: Path, reports: Path | None) -> str:
    """Raise Difference, or print what could not be proved and return in words what was checked."""
    proved = read_ledger(ledger)
    if "standings" not in document and "rules" not in document:
        check_verdicts(document, proved)
        return "the file has no ranking; checked only the verdicts of"
    if reports:
        check_subtasks(document, proved, json.loads(reports.read_bytes()))
    check(document, proved)
    for note in reservations(document, proved, has_reports=reports is not None):
        print(f"note: {note}", file=sys.stderr)  # noqa: T201
    return f"{len(document['standings'])} teams,"


if __name__ == "__main__":
    exit_after(main)

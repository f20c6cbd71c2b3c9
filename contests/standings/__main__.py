"""`python -m contests.standings RESULTS LEDGER`: check a published ranking without a database and without Django."""

import argparse
import json
import sys
from pathlib import Path

from contests.standings.anchored import WITH_FACTS
from contests.standings.check import check
from contests.standings.first_release import check_verdicts
from contests.standings.proved import Difference, TooNew, read_ledger
from contests.standings.published import VERSION, Document
from judging.ledger.replay import Divergence
from judging.ledger.replay.exit_codes import exit_after
from judging.ledger.replay.export_file import Unreadable

EQUAL, DIFFERENT, FAILED, UNPROVED = range(4)


def _many(count: int, thing: str) -> str:
    return f"{count} {thing}" if count == 1 else f"{count} {thing}s"


def main(arguments: list[str] | None = None) -> int:
    """Compare and say what came of it; return the exit code."""
    program = f"python3 {sys.argv[0]}" if sys.argv[0].endswith(".pyz") else "python -m contests.standings"
    parser = argparse.ArgumentParser(prog=program, description="Check a published ranking.")
    parser.add_argument("results", type=Path, help="the published results, a JSON file")
    parser.add_argument("ledger", type=Path, help="the contest's ledger, from the page of results or from `assize audit --export`")
    parser.add_argument("--reports", type=Path, help="reports.json from Download everything, for a ledger without the runners' reports")
    asked = parser.parse_args(arguments)
    try:
        return _check(json.loads(asked.results.read_bytes()), asked.ledger, asked.reports)
    except (Difference, Divergence) as difference:
        print(f"different: {difference}")  # noqa: T201 - this is a program's output
        return DIFFERENT
    except TooNew as error:
        failure = f"{error} Check these results with a newer Assize."
    except OSError as error:
        failure = f"{error.filename} cannot be read: {error.strerror}"
    except (Unreadable, ValueError, LookupError, TypeError, AttributeError) as error:
        failure = f"The first file must be the published results, the second the exported ledger ({error!r})."
    print(failure, file=sys.stderr)  # noqa: T201
    return FAILED


def _check(document: Document, ledger_file: Path, reports_file: Path | None) -> int:
    """Raise Difference, or print what was checked and what could not be, and return the exit code."""
    if document["version"] > VERSION:
        raise TooNew(f"The file has version {document['version']}.")
    ledger = read_ledger(ledger_file)
    if "standings" in document or "rules" in document:
        reports = json.loads(reports_file.read_bytes()) if reports_file else {}
        found = check(document, ledger, ledger.reports | reports)
        checked = f"{_many(len(document['standings']), 'team')},"
    else:
        found = check_verdicts(document, ledger)
        checked = "the file has no ranking; checked only the verdicts of"
    for note in (*found.unproved, *found.notes):
        print(f"note: {note}", file=sys.stderr)  # noqa: T201
    answer = "partly equal" if found.unproved else "equal"
    print(f"{answer}: {checked} {_many(len(document['results']), 'submission')}")  # noqa: T201
    # Scripts that check older documents, or with an older ledger, have always got 0.
    return UNPROVED if found.has_unproved_points and document["version"] >= WITH_FACTS else EQUAL


if __name__ == "__main__":
    exit_after(main)

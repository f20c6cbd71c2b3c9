"""Publish the results, compare them with the model, and run the checker on them."""

import io
import json
import re
import subprocess
import sys
import zipfile
from pathlib import Path

from tests.support.scenes.checker import checked
from tests.system.jury.invariants import expect_board, judgements_have_their_points
from tests.system.jury.readings import board_in_results
from tests.system.jury.scores import scoreboard
from tests.system.jury.session import Rule, Session


def publish(session: Session) -> None:
    contest = session.contest
    session.note("Publish final results")
    session.do(f"contests/activity/{session.id}/publish/", despite_open=True, despite_unjudged=True)
    folder = _download_everything(session)
    document = json.loads((folder / "results.json").read_bytes())
    expected = scoreboard(contest, [problem.letter for problem in contest.problems])
    expect_board(session, "the published results", board_in_results(document), expected)

    judgements_have_their_points(session)

    if (folder / "check.pyz").exists():  # Release 0.3.0 hands out no checker.
        command = [sys.executable, "-I", "-S", "check.pyz", "results.json", "ledger.jsonl"]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        _expect_equal(session, "The downloaded checker", done.stdout + done.stderr)
    # Whatever has happened since, the present ledger proves every publication.
    session.publications.append(folder)
    folder = session.random.choice(session.publications)
    document = json.loads((folder / "results.json").read_bytes())
    said = checked(document, session.folder, "--reports", folder / "reports.json")
    _expect_equal(session, f"The checker, with number {document['number']} and the present ledger,", said)


def _download_everything(session: Session) -> Path:
    folder = session.folder / f"publication-{len(session.publications) + 1}"
    answer = session.jury.get(f"/admin/contest/{session.slug}/everything.zip")
    with zipfile.ZipFile(io.BytesIO(b"".join(answer.streaming_content))) as archive:
        archive.extractall(folder)
    return folder


def _expect_equal(session: Session, who: str, said: str) -> None:
    session.expect(Rule.CHECKER_AGREES, re.search("^equal: ", said, re.MULTILINE), f"{who} says: {said}")

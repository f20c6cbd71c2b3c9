"""Restore the backup that the page of an empty site has handed over. The site must be stopped."""

import math
from pathlib import Path

from django.db import connections

from config.operations.backup import handover
from config.operations.standalone.parts import ASSIZE, Say
from config.operations.standalone.processes import Child
from config.operations.standalone.waiting import wait_until


def restore_handed_over(log: Path, say: Say) -> None:
    try:
        outcome = _restore(handover.take(), log, say)
    except BaseException:
        # After Ctrl-C, there may never be another `start` in this folder to delete the backup.
        handover.forget()
        raise
    handover.finish(outcome)
    say("The backup is restored." if outcome.is_whole else outcome.words)


def _restore(file: Path, log: Path, say: Say) -> handover.Outcome:
    # Asked again, now that no page can add anything: --replace deletes what is there.
    if not handover.is_site_empty():
        return handover.Outcome(is_whole=False, words="The site is no longer empty. Nothing was changed.")

    # `restore` refuses a database that Assize is connected to.
    for connection in connections.all():
        connection.close()
        connection.close_pool()  # type: ignore[attr-defined]

    log.unlink(missing_ok=True)
    argv = [*ASSIZE, "restore", "--replace", str(file)]
    child = Child("restore", argv, log=log, env={"ASSIZE_DB_STATEMENT_MS": "0"})
    try:
        wait_until(
            lambda: child.exit_code is not None,
            waiting_for=f"the backup to be restored (see {log})",
            programs=[],
            say=say,
            limit_minutes=math.inf,
        )
    finally:
        child.stop()
    return handover.Outcome(is_whole=child.exit_code == 0, words=child.last_words())

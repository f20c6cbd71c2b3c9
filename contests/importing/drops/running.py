"""The task that works off a contest's drops, oldest first, so that their problems get letters in the order of dropping."""

import shutil
from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress
from datetime import timedelta
from pathlib import Path
from uuid import UUID

from django.contrib.auth.models import User

from contests.importing.drops import states
from contests.importing.drops.contest_reading import read_contest_drop
from contests.importing.drops.problem_import import import_problems_of, import_unread, mark
from contests.importing.drops.turns import Turn, TurnOver
from contests.models import CandidateState, Drop, DropPurpose, DropState
from contests.models.drops import IN_PROGRESS
from contests.tasks import Queue, scratch, task
from contests.tasks.missing_files import GIVEN_UP
from judging.errors import Refusal, StorageBusy, StorageUnavailable
from judging.files import blob_name, open_file
from judging.files.blobs import is_whole, local_path
from judging.models import StoredFile
from judging.transactions import one_transaction

STALLED_AFTER = timedelta(minutes=1)


def _show_failure(reason: str, *, contest: str) -> None:
    """Refuse the problem at which the task stopped, or else its whole drop. A new task imports the rest."""
    unfinished = Drop.objects.filter(contest=UUID(contest), state__in=IN_PROGRESS)
    if drop := unfinished.select_for_update().first():
        candidate = drop.candidates.filter(state=CandidateState.WAITING).first()
        # All its problems are in the one upload that was given up.
        if candidate and GIVEN_UP not in reason:
            mark(candidate, CandidateState.REFUSED, reason=f"Its import failed. {reason}")
        else:
            _fail(drop, reason)
    if unfinished.exists():
        import_drops.defer(contest=contest)


@task(Queue.IMPORTS, on_failure=_show_failure)
def import_drops(*, contest: str) -> None:
    """Work off the drops of the contest for one turn. The next turn, also after a kill, begins with the first problem not added."""
    unfinished = Drop.objects.filter(contest=UUID(contest), state__in=IN_PROGRESS)
    turn = Turn(import_drops.keeps_others_waiting)
    try:
        while drop := unfinished.first():
            turn.end_if_due()
            _run(drop, turn=turn)
            turn.note_step()
    except TurnOver:
        import_drops.defer_last(contest=contest)


@task(Queue.IMPORTS)
def resume_if_stalled(*, drop: str, done: int) -> None:
    """Take over a drop whose request has stalled. While the request makes progress, a task would only repeat its work."""
    row = Drop.objects.filter(id=drop, state__in=IN_PROGRESS).first()
    if row is None:
        return
    if row.done > done:
        resume_if_stalled.defer_by(STALLED_AFTER, drop=drop, done=row.done)
    else:
        import_drops.defer(contest=str(row.contest_id))


def import_now(drop: Drop, *, is_agreed: bool = False) -> None:
    """Work off a drop in this process, after the contest's earlier ones. A task may run beside it: no step happens twice.

    With `is_agreed`, its sender has said yes to all effects.
    """
    unfinished = Drop.objects.filter(contest=drop.contest_id, state__in=IN_PROGRESS)
    try:
        while unfinished.filter(id=drop.id).exists():
            oldest = unfinished.first() or drop
            is_own = oldest.id == drop.id
            try:
                _run(oldest, is_agreed=is_own and is_agreed)
            except FileNotFoundError:
                if is_own:
                    raise
                # Its own task waits for its upload. That must not fail this drop.
                unfinished = unfinished.exclude(id=oldest.id)
    except Refusal as refusal:
        _fail_now(drop, refusal.detail)
    except Exception:
        _fail_now(drop, "The server met an error. Its log has the details.")
        raise
    drop.refresh_from_db()


def confirm_and_import(drop: Drop, keys: Collection[str], *, by: User, actor: str = "", answers: states.Answers | None = None) -> None:
    """Have the chosen guesses imported in the background. Raises DropDecided, PackageRefused."""
    with one_transaction():
        states.confirm(drop, keys, by=by, actor=actor, answers=answers)
        import_drops.defer_first(contest=str(drop.contest_id))


def _run(drop: Drop, *, is_agreed: bool = False, turn: Turn | None = None) -> None:
    """Do all that can be done for one drop. Raises StorageBusy, StorageUnavailable, TurnOver; then it can be run again."""
    try:
        with one_transaction():
            drop = states.lock_running(drop)
            Drop.objects.filter(id=drop.id).update(state=DropState.RUNNING)
        assert drop.upload is not None
        with _on_disk(drop.upload) as path:
            if drop.purpose == DropPurpose.CONTEST:
                read_contest_drop(drop, path)
            elif drop.problem_type:
                import_unread(drop, is_agreed=is_agreed)
            else:
                import_problems_of(drop, path, is_agreed=is_agreed, turn=turn)
    except states.DropEnded:
        return
    except StorageBusy, StorageUnavailable, TurnOver:
        raise
    except Refusal as refusal:
        with suppress(states.DropEnded), one_transaction():
            states.end_refused(states.lock_running(drop), DropState.DONE, refusal.detail)
    except Exception:
        # Cancelling deletes the upload, also while it is read.
        if Drop.objects.filter(id=drop.id, state__in=IN_PROGRESS).exists():
            raise
    states.release(drop)


@contextmanager
def _on_disk(file: StoredFile) -> Iterator[Path]:
    """Provide a stored file as a path. An open file would share its position with the processes that read the problems."""
    # Otherwise a damaged upload would be refused as its sender's mistake.
    if not is_whole(file):
        raise FileNotFoundError(blob_name(file.sha256))
    if local := local_path(blob_name(file.sha256)):
        yield local
        return
    with scratch() as folder:
        with open_file(file) as content, (folder / "upload.zip").open("wb") as copy:
            shutil.copyfileobj(content, copy)
        yield folder / "upload.zip"


def _fail_now(drop: Drop, reason: str) -> None:
    with suppress(states.DropEnded), one_transaction():
        _fail(states.lock_running(drop), reason)


def _fail(drop: Drop, reason: str) -> None:
    progress = f" after {drop.done} of {drop.total} problems" if drop.done else ""
    states.end_refused(drop, DropState.FAILED, f"Its import stopped{progress}. {reason} Drop it again.")

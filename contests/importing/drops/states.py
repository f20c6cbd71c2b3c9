"""End, confirm, cancel and forget drops. Every change holds the lock of the drop's row."""

import hashlib
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from datetime import timedelta
from uuid import UUID

from django.conf import settings
from django.contrib.auth.models import User
from django.db.models import F, Max, QuerySet

from config.shared.database import Clock, database_now
from contests.errors import DropDecided, PackageRefused
from contests.models import CandidateState, Drop, DropCandidate, DropPurpose, DropState
from contests.models.drops import IN_PROGRESS, NOT_ENDED
from contests.problems.file_names import GENERIC_NAME, identity
from contests.tasks import Queue, task
from judging.files import remove_unattached
from judging.text import storable
from judging.transactions import one_transaction

KEPT_FOR = timedelta(days=30)
UNDECIDED = (CandidateState.UNCONFIRMED, CandidateState.WAITING)
Answers = Mapping[int, Mapping[str, str]]
"""By a candidate's position and a row's name. A row without an answer keeps our reading."""


class DropEnded(Exception):
    """The drop was cancelled, deleted or finished by another process, so this one must stop."""


def lock_running(drop: Drop) -> Drop:
    """Lock the drop and return its present row. Raises DropEnded."""
    row = Drop.objects.select_for_update().filter(id=drop.id, state__in=IN_PROGRESS).first()
    if row is None:
        raise DropEnded
    return row


def end(drop: Drop, state: DropState) -> None:
    """End a locked drop, in the caller's transaction. Call `release` after that."""
    drop.candidates.filter(state__in=UNDECIDED).update(state=CandidateState.LEFT_OUT)
    drop.candidates.exclude(effects=[]).update(effects=[])
    Drop.objects.filter(id=drop.id).update(state=state, upload=None, ended_at=Clock())


def end_refused(drop: Drop, state: DropState, reason: str) -> None:
    """End a locked drop with a refusal of the whole file, in the caller's transaction."""
    last = drop.candidates.aggregate(last=Max("position", default=0))["last"]
    drop.candidates.create(position=last + 1, name=drop.name, state=CandidateState.REFUSED, reason=storable(reason))
    end(drop, state)


def release(drop: Drop) -> None:
    """Delete the upload that this drop had, unless a row still refers to it or the import of a whole contest may need it."""
    if drop.upload_id and not Drop.objects.filter(contest=drop.contest_id, kept_id=drop.upload_id).exists():
        remove_unattached(drop.upload_id)


def mark_of_questions(guesses: Iterable[DropCandidate]) -> str:
    """Return a text that differs when a drop asks something else."""
    asked = sorted((guess.position, str(guess.overwrites_id), guess.effects_mark, *_rows_mark(guess)) for guess in guesses)
    return hashlib.sha256(repr(asked).encode()).hexdigest()[:16]


def _rows_mark(guess: DropCandidate) -> tuple[str, ...]:
    return (guess.reason, *(row["name"] for row in guess.rows)) if guess.rows else ()


def confirm(drop: Drop, keys: Collection[str], *, by: User, actor: str = "", answers: Answers | None = None) -> None:
    """Mark these guesses for the import and leave the others out, in the caller's transaction. Raises DropDecided, PackageRefused."""
    row = Drop.objects.select_for_update().filter(id=drop.id, state__in=NOT_ENDED).first()
    guesses = drop.candidates.filter(state=CandidateState.UNCONFIRMED)
    if row is None or not guesses.exists():
        raise DropDecided
    wanted = set(keys)
    chosen = [guess for guess in guesses if guess.key in wanted]
    if len(chosen) < len(wanted):
        raise PackageRefused("Nothing was imported: one of the ticked problems is not in this file. Look at the list again.")
    if not chosen and drop.purpose == DropPurpose.REPLACEMENT:
        raise PackageRefused("Tick the package that replaces the problem, or cancel.")
    for guess in chosen:
        if rivals := wanted.intersection(guess.excludes):
            raise PackageRefused(f"Nothing was imported: {guess.key} and {min(rivals)} exclude each other. Tick one of them.")
        _take_answers(guess, (answers or {}).get(guess.position, {}))

    guesses.filter(id__in=[guess.id for guess in chosen]).update(state=CandidateState.WAITING)
    guesses.update(state=CandidateState.LEFT_OUT)
    state = DropState.WAITING if row.state == DropState.ASKING else row.state
    Drop.objects.filter(id=drop.id).update(state=state, user=by, actor=actor, total=F("total") + len(chosen))


def _take_answers(guess: DropCandidate, answers: Mapping[str, str]) -> None:
    rows = {row["name"]: row for row in guess.rows}
    for name, answer in answers.items():
        if name not in rows or answer not in rows[name]["choices"]:
            raise PackageRefused(f"Nothing was imported: the question has no choice {answer!r:.100} for {name!r:.200}.")
        rows[name]["answer"] = answer
    if answers:
        guess.save(update_fields=["rows"])


def cancel(drop: Drop) -> None:
    """Import nothing more of a drop. The problems that it has added stay. Raises DropDecided."""
    with one_transaction():
        row = Drop.objects.select_for_update().filter(id=drop.id, state__in=NOT_ENDED).first()
        if row is None:
            raise DropDecided
        end(row, DropState.CANCELLED)
        Drop.objects.filter(id=row.id).update(kept_id=None)
    release(row)
    if row.kept_id:
        remove_unattached(row.kept_id)


def cancel_all(drops: Iterable[Drop]) -> None:
    for drop in drops:
        with suppress(DropDecided):
            cancel(drop)


def dismiss_refusals(contest: UUID, names: Iterable[str], *, before: Drop | None = None) -> None:
    """Take the refusals of files with these names off the contest's list; with `before`, only those of earlier drops."""
    refused = DropCandidate.objects.filter(drop__contest=contest, state=CandidateState.REFUSED)
    if before:
        refused = refused.filter(drop__created_at__lte=before.created_at).exclude(drop=before)
    wanted = {identity(name) for name in names}
    matching = [key for key, name in refused.values_list("id", "name") if identity(name) in wanted]
    refused.filter(id__in=matching).update(state=CandidateState.DISMISSED)


def _namesakes(drop: Drop) -> QuerySet[Drop]:
    """Return the other drops that are meant for the same thing. The later of two is a correction."""
    others = Drop.objects.filter(contest=drop.contest_id, purpose=drop.purpose, replaces_id=drop.replaces_id).exclude(id=drop.id)
    return others.filter(name=drop.name, title=drop.title) if drop.purpose == DropPurpose.PROBLEMS else others


def _has_no_correction(drop: Drop) -> bool:
    """Return True for unit tests in a file such as `autograder.zip`: the next is another week's."""
    says_nothing = drop.purpose == DropPurpose.PROBLEMS and GENERIC_NAME.fullmatch(identity(drop.name))
    return bool(says_nothing) and drop.candidates.exclude(rows=[]).exists()


def ask(drop: Drop) -> None:
    """Let a locked drop wait for the confirmation of its guesses, unless its correction has come meanwhile."""
    if _namesakes(drop).filter(created_at__gt=drop.created_at).exists() and not _has_no_correction(drop):
        end(drop, DropState.CANCELLED)
        Drop.objects.filter(id=drop.id).update(is_hidden=True, kept_id=None)
        return
    Drop.objects.filter(id=drop.id).update(state=DropState.ASKING)
    if drop.contest_files:
        expire.defer_by(settings.LIMITS.unattached, drop=str(drop.id))


@task(Queue.IMPORTS)
def expire(*, drop: str) -> None:
    """Cancel an unanswered drop that holds a contest's lists, so that their passwords are not kept longer than a day."""
    due = database_now() - settings.LIMITS.unattached
    cancel_all(Drop.objects.filter(id=drop, state=DropState.ASKING, created_at__lte=due))


def supersede_earlier(drop: Drop) -> None:
    """Withdraw the questions, refusals and reports of the drops that this one repeats."""
    earlier = _namesakes(drop).filter(created_at__lte=drop.created_at)
    cancel_all(one for one in earlier.filter(state=DropState.ASKING) if not _has_no_correction(one))
    earlier.exclude(state__in=NOT_ENDED).update(is_hidden=True)
    dismiss_refusals(drop.contest_id, [drop.name], before=drop)


def forget_old_drops() -> None:
    """Delete the drops that have been over, or unanswered, for a month. Their uploads are then collected like any unused file."""
    old = Drop.objects.filter(created_at__lt=database_now() - KEPT_FOR).exclude(state__in=IN_PROGRESS)
    with one_transaction():
        old.delete()

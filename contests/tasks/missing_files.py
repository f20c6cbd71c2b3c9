"""A task that cannot read a stored file, or whose storage is away, waits without using up an attempt.

The notes are among its arguments, as `_missing`, `_missed_by` and `_given_up`.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import timedelta
from typing import Any

from contests.tasks.tables import rows
from judging.alerts import Miss
from judging.errors import Refusal
from judging.files.blobs import is_whole, kept_files
from judging.files.presence import this_server, why_away

PAUSE = timedelta(seconds=15)
GIVEN_UP = "One of its files is missing on the server, and an operator has given the work up."
_BLOB_NAME = re.compile(r"\b[0-9a-f]{2}/[0-9a-f]{64}\b")
_IS_WAITING = "status IN ('todo', 'doing') AND args ->> '_missing' <> ''"
_WAITING = f"SELECT id::text, args ->> '_missing', args ->> '_missed_by' FROM procrastinate_jobs WHERE {_IS_WAITING} ORDER BY 1"
_POSTPONE = """
UPDATE procrastinate_jobs SET status = 'todo', scheduled_at = now() + %s,
    args = args || jsonb_build_object('_missing', %s::text, '_missed_by', %s::text)
WHERE id = %s RETURNING id
"""
_FORGET = "UPDATE procrastinate_jobs SET args = args - '_missing' WHERE id = %s RETURNING id"
_GIVE_UP = f"""
UPDATE procrastinate_jobs SET scheduled_at = NULL, args = (args - '_missing') || '{{"_given_up": true}}'
WHERE {_IS_WAITING} AND id::text = ANY (%s) RETURNING id
"""


class MustWait(Exception):
    """Its text is the name of the missing file. It is empty if the whole storage is away."""


@contextmanager
def waiting_for_files(job: int | None, notes: Mapping[str, Any]) -> Iterator[None]:
    """Around the work of a task. Raises MustWait in place of an error that the storage explains, and a Refusal if it was given up."""
    if notes.get("_given_up"):
        raise Refusal(GIVEN_UP)
    if why_away():
        raise MustWait
    if name := notes.get("_missing"):
        _require_whole(name)
        rows(_FORGET, job)
    try:
        yield
    except Exception as error:
        if why_away():
            raise MustWait from error
        if name := _missed_name(error):
            _require_whole(name)
        raise


def _require_whole(name: str) -> None:
    """A file without a row was removed on purpose, and will not come back."""
    file = kept_files().filter(sha256=name.rpartition("/")[2]).first()
    if file and not is_whole(file):
        raise MustWait(name)


def _missed_name(error: BaseException | None) -> str:
    """Both a folder and a bucket name the file in their error, which a refusal may have wrapped."""
    while error is not None:
        if isinstance(error, OSError) and (found := _BLOB_NAME.search(str(error))):
            return found[0]
        error = error.__cause__
    return ""


def postpone(job: int | None, reason: MustWait) -> None:
    rows(_POSTPONE, PAUSE, str(reason), this_server(), job)


def waiting_tasks() -> list[Miss]:
    return [Miss(*row) for row in rows(_WAITING)]


def give_up_tasks(ids: Sequence[str]) -> int:
    """Have the next attempt at each of these tasks fail, which tells the person who waits for it."""
    return len(rows(_GIVE_UP, list(ids)))

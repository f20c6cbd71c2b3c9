"""The number of tests that are done of a held job. Pages show it, and no decision depends on it: so the ledger does not know it.

The number stands on the delivery. What a lost machine still says is therefore never taken for the progress of the next one.
"""

import json
from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from django.db import connection
from django.db.models import Q

from config.shared.database import database_now
from judging.models import Delivery, Job
from judging.rules.states import JobState
from judging.transactions import one_read

# The right side of || wins: a test that is told again keeps its first result and time.
_ADD_RUNS = "UPDATE judging_delivery SET runs = %s::jsonb || coalesce(runs, '{}') WHERE token = %s AND ended_at IS NULL"


class Run(NamedTuple):
    """The result of one test, told while the job is held."""

    no: int
    status: str
    time_ms: int


def note_tests(job: UUID, *, token: UUID | None, runner: UUID, done: int, tests: int, runs: Sequence[Run] = ()) -> bool:
    """Note how far the holder is. Return False if `progress` has to be called: it refuses others, and marks a new delivery as heard.

    No thread is locked, so no claim waits for this. Calls can overtake each other: the number only grows.
    """
    if token is None:
        return False
    with one_read():
        held = Job.objects.filter(id=job, token=token, runner=runner, state=JobState.RUNNING, outcome=None)
        heard = held.values_list("heard", flat=True).first()
        if heard is not None:
            news = Delivery.objects.filter(Q(tests_done=None) | Q(tests_done__lt=done), token=token, ended_at=None)
            news.update(tests_done=done, tests=tests)
            if runs:
                _add_runs(token, runs)
    return bool(heard)


def _add_runs(token: UUID, runs: Sequence[Run]) -> None:
    now = database_now().isoformat()
    with connection.cursor() as cursor:
        cursor.execute(_ADD_RUNS, [json.dumps({run.no: [run.status, run.time_ms, now] for run in runs}), token])


def stored_runs(column: Mapping[str, Any] | None) -> Iterator[tuple[Run, datetime]]:
    """Yield the `runs` of a delivery, each with the time at which it arrived."""
    for number, (status, time_ms, at) in (column or {}).items():
        yield Run(int(number), status, time_ms), datetime.fromisoformat(at)


def at_test(job: Job) -> tuple[int, int] | None:
    """Return the number of the test that a held job is at, and of all tests; None if its runner has not told."""
    held = next((delivery for delivery in job.delivery_set.all() if delivery.token == job.token), None)
    if held is None or held.tests_done is None or not held.tests:
        return None
    return min(held.tests_done + 1, held.tests), held.tests

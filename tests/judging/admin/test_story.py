"""PURE: a job's records in words."""

from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import uuid4

import pytest

from judging.ledger.history import Told, tell
from judging.rules.states import RecordType

pytestmark = pytest.mark.quick

NOON = datetime(2026, 11, 30, 12, tzinfo=UTC)
JOB, RUNNER, TOKEN = uuid4(), uuid4(), uuid4()
OPENED: dict[str, Any] = {
    "thread": str(uuid4()),
    "submission": str(uuid4()),
    "lane": str(uuid4()),
    "version": str(uuid4()),
    "attempt": 1,
    "priority": 1,
    "urgent": False,
    "cap": 2,
    "place": 1,
}
LEASED: dict[str, Any] = {"token": str(TOKEN), "runner": str(RUNNER), "granted": 600}


def records(*moves: tuple[str, dict[str, Any]]) -> list[Told]:
    """Records a minute apart."""
    return [Told(n, NOON + timedelta(minutes=n), kind, JOB, f"runner:{RUNNER}", data) for n, (kind, data) in enumerate(moves, start=1)]


def story(*moves):
    return [line.words for line in tell(records(("submitted", OPENED), ("leased", LEASED), *moves))]


def test_a_delivery_says_for_how_long_and_until_when():
    line = tell(records(("submitted", OPENED), ("leased", LEASED)))[1]

    assert line.words == "Claimed for 600 s (lease 1 of 2)."
    assert line.until == NOON + timedelta(minutes=12)


def test_a_lease_nobody_was_heard_of_is_given_back():
    kind = "expired"
    data: dict[str, Any] = {"token": str(TOKEN), "free": 3}
    lines = tell([*records(("submitted", OPENED), ("leased", LEASED)), Told(3, NOON + timedelta(minutes=13), kind, JOB, "reaper", data)])

    assert lines[-1].words == "The lease expired. The runner was never heard of. Back in the queue; this lease does not count."


def test_an_infrastructure_failure_counts_and_keeps_the_runner_s_words_apart():
    line = tell(
        records(
            ("submitted", OPENED),
            ("leased", LEASED),
            ("requeued", {"cause": "infrastructure failure", "token": str(TOKEN), "reason": "<b>disk</b>"}),
        )
    )[-1]

    assert line.words == "The runner could not judge it (infrastructure failure). Back in the queue; lease 1 of 2 counted."
    assert line.reason == "<b>disk</b>"


def test_a_job_that_is_given_up_says_after_how_many():
    again = LEASED | {"token": str(uuid4())}
    failed = {"token": again["token"], "judged": False, "reason": "disk"}

    words = story(
        ("requeued", {"cause": "infrastructure failure", "token": str(TOKEN), "reason": "disk"}), ("leased", again), ("reported", failed)
    )

    assert words[-1] == "Reported an infrastructure failure. Given up after 2 leases: infrastructure failure: disk"


def test_a_record_of_a_later_version_is_told_and_loses_nothing():
    words = story(("teleported", {"to": "mars"}), ("heard", {"token": str(TOKEN)}))

    assert words[-2:] == ["teleported: a record this version does not know.", "Heard from the runner; the deadline did not move."]


def test_records_that_do_not_fit_each_other_are_still_told():
    lines = tell(records(("leased", LEASED), ("reported", {"judged": True, "verdict": "Accepted", "token": "x"})))

    assert [line.words for line in lines] == ["Claimed for 600 s.", "Reported: Accepted."]


@pytest.mark.parametrize("kind", list(RecordType))
def test_every_kind_of_record_has_words(kind):
    words = tell(records((kind.value, {})))[0].words

    assert words
    assert "does not know" not in words

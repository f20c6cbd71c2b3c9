"""A contest that waits for its ceremony."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.models import Activity, Participant

CEREMONY = "/admin/contest/cup/ceremony/"


@pytest.fixture
def winning(cup, monkeypatch):
    """The submission with which the Ravens passed the Otters in the freeze. A try of the Otters is not judged. The contest is over."""
    monkeypatch.setattr("contests.submissions.submit.LONGEST_UPLOAD", timedelta())
    cup.at("frozen")
    Participant.objects.update(affiliation="Lakes <b>University</b>")
    sent = cup.judged(cup.ravens, "Accepted")
    cup.sent(cup.otters)
    Activity.objects.update(closes_at=database_now(), thaw_at=None)
    return sent

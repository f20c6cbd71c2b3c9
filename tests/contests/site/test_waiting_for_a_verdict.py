"""A client that waits for a verdict is not answered without it."""

import pytest

from contests.visibility.access import Role
from contests.visibility.secrecy import OwnSubmissions
from judging.notify import Poll


@pytest.mark.quick
def test_a_report_between_reading_the_submission_and_its_jobs_does_not_end_the_wait(cup, monkeypatch):
    cup.at("running")
    sent = cup.sent(cup.ravens)
    team = cup.browser(Role.TEAM)
    address = f"/api/v1/activities/cup/submissions/{sent.id}?waitSeconds=20"
    read_jobs = OwnSubmissions._redacted

    def judge_first(*arguments, **options):
        monkeypatch.undo()
        cup.judge("Accepted")
        return read_jobs(*arguments, **options)

    monkeypatch.setattr(OwnSubmissions, "_redacted", judge_first)
    first, second = Poll(), Poll()
    too_early = team.get(address, **{"asgi.scope": {"assize.poll": first}}).json()
    again = team.get(address, **{"asgi.scope": {"assize.poll": second}}).json()

    assert (too_early.get("verdict"), first.awaiting) == (None, sent.id)
    assert (again["verdict"], second.awaiting) == ("Accepted", None)

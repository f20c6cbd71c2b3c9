"""A team reads a package's `teammessage.txt` only if the problem shows its judge's messages."""

import json

import pytest

from judging import queue
from judging.models import Problem
from tests import factories
from tests.support.pages.reading import words

MESSAGE = "The answer is 4711"


@pytest.mark.parametrize("shows_messages", [True, False])
def test_a_samples_message_follows_the_problems_choice(cup, shows_messages):
    Problem.objects.update(shows_messages=shows_messages)
    sent, box = cup.sent(cup.ravens), factories.box()
    job = factories.claimed(box).row
    test = {"no": 1, "group": "sample", "status": "Wrong answer", "timeMs": 1, "teamMessage": MESSAGE}
    details = factories.stored_file(json.dumps({"tests": [test]}).encode(), name="details", uploaded_by=box.id)
    report = queue.Report(verdict="Wrong answer", files=(("details", details.id),))
    queue.report(job.id, report, token=job.token, runner=box.id)
    team = factories.logged_in(cup.ravens.user)

    page = words(team.get(f"/contests/cup/submissions/{sent.id}"))
    answer = team.get(f"/api/v1/activities/cup/submissions/{sent.id}")

    assert "Wrong answer" in page
    assert (MESSAGE in page, MESSAGE in answer.text) == (shows_messages, shows_messages)

"""After an appeal the jury sets a verdict, disqualifies a team and publishes the awards."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.models import Activity, Participant
from contests.standings import Scoring

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


def confirm(page, button, done):
    page.get_by_label("Reason").fill("The appeal was upheld")
    page.get_by_role("button", name=button).click()
    page.get_by_text(done).first.wait_for()


def test_an_appeal_changes_the_winner(cup, visit, log_in, shoot, monkeypatch):
    monkeypatch.setattr("contests.submissions.submit.LONGEST_UPLOAD", timedelta())
    cup.activity.scoring = Scoring.SUBTASKS
    cup.at("running")
    Participant.objects.update(affiliation="University of the Northern Lakes", groups=["North"])
    cup.judged(cup.otters, "Accepted", score=100)
    sent = cup.judged(cup.ravens, "Partial", score=40, props={"groupScores": [40, 0]})
    Activity.objects.update(closes_at=database_now(), freeze_at=None, thaw_at=None)
    page = visit()
    log_in(page, f"/admin/contest/cup/submissions/{sent.id}/")

    page.get_by_role("button", name="Set verdict").click()
    page.get_by_role("combobox", name="Verdict").select_option("Accepted")
    confirm(page, "Set it", "Ravens: A from 40 points to 100 points.")
    confirm(page, "Set it", "Verdict set by hand")
    page.goto(f"/admin/contest/cup/teams/{cup.otters.id}/")
    page.get_by_role("button", name="Disqualify").click()
    confirm(page, "Disqualify the team", "Otters was disqualified.")
    page.goto("/admin/contest/cup/")
    page.get_by_role("button", name="Publish final results").first.click()
    page.get_by_label("Gold medals").fill("1")
    confirm(page, "Publish them", "Final results are published")

    page.goto("/contests/cup/results")
    assert page.locator("tbody tr").count() == 1
    assert "Gold medal" in page.get_by_role("row", name="Ravens").inner_text()
    shoot(page, "awards")

"""The data of 0.7.0 and later goes on working: an own type, metrics and time factors."""

from uuid import UUID

import pytest
from django.contrib.auth.models import User
from django.core.management import call_command
from django.test import Client
from django.urls import reverse

from contests import publishing
from contests.models import Publication
from contests.standings import __main__ as standings
from judging import queue
from tests.factories import logged_in
from tests.support.apis.tokens import post
from tests.support.jobs.machines import reference_runner
from tests.support.pages.reading import texts, words
from tests.support.problems.own_types import GOLF
from tests.support.servers.releases import EIGHTH, since

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.usefixtures("upgraded_site"), since(EIGHTH)]


def test_metrics_their_bounds_and_the_published_results_stay(release, tmp_path):
    team, jury = (logged_in(User.objects.get(username=name)) for name in ("ines", "teacher"))
    page = team.get(reverse("submission_page", args=["puzzles", release.measured]))
    call_command("audit", export=tmp_path / "ledger")

    assert texts(page, "#metrics tr") == ["length 93", "seconds 0.25"]
    assert "length above 80" in words(jury.get("/admin/contest/puzzles/submissions/"))
    assert publishing.superseded(Publication.objects.get(activity__slug="puzzles")) == ""
    assert standings.main([str(release.folder / "puzzles.json"), str(tmp_path / "ledger")]) == 0


def test_a_rejudge_gets_the_own_types_file_and_the_time_factor(release):
    for submission in (release.measured, release.with_factor):
        queue.rejudge(UUID(submission), by="user:1", reason="A doubt")
    golfer = Client(headers={"Authorization": f"Bearer {release.golfers_bearer}"})

    job = post(golfer, "runner/jobs/claim").json()

    assert job["props"] == {"type": GOLF, "language": "regex"}
    assert golfer.get(f"/api/v1/runner/files/{job['packageFileId']}").getvalue() == b'["aa"]'
    runner = reference_runner("hall-3")
    assert runner.claim()["config"]["contestTimeFactors"] == {"python": 3}

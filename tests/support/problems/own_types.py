"""A contest with a problem of a type that is not built in."""

import json
from datetime import timedelta

from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.urls import reverse

from config.shared.database import database_now
from contests.models import Activity, Assignment
from contests.scoreboard.board import board_of
from contests.visibility.access import EVERYTHING
from tests import factories
from tests.support.apis.tokens import post, program_of
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import words

GOLF = "regex-golf@1"
API = "/api/v1/activities/course"


class Course:
    """A running contest, with its administrator's token and browser, and a team's browser."""

    def __init__(self, **settings):
        administrator = factories.UserFactory(superuser=True)
        self.script, self.jury = program_of(administrator), factories.logged_in(administrator)
        assert post(self.script, "activities", title="Course").status_code == 201
        Activity.objects.update(**settings)
        self.contest = Activity.objects.get()
        self.member = factories.ParticipantFactory(activity=self.contest).user
        self.team = factories.logged_in(self.member)

    def upload(self, content=b'["a"]', **members):
        return self.script.post(f"{API}/drops", {"package": SimpleUploadedFile("words.json", content), **members})

    def drop(self, content=b'["a"]', **members):
        """Import a file, and return its candidate."""
        answer = self.upload(content, **members)
        assert answer.status_code == 202, answer.content
        run_tasks()
        [candidate] = self.script.get(f"{API}/drops/{answer.json()['drops'][0]['id']}").json()["candidates"]
        return candidate

    def add(self, **config):
        assert self.drop(problemType=GOLF, title="Golf", config=json.dumps(config))["state"] == "added"

    def send(self, text="a+", *, name="", **fields):
        source = {"file": SimpleUploadedFile(name, text.encode())} if name else {"code": text}
        return self.team.post("/contests/course/submit", {"key": text, "problem": "A", **source, **fields})

    def judge(self, verdict="Accepted", **report):
        """Claim and report over REST, and return the claim."""
        runner = Client(headers=factories.box(problem_types=(GOLF,)).bearer)
        claim = post(runner, "runner/jobs/claim").json()
        answer = post(runner, f"runner/jobs/{claim['jobId']}/report", leaseToken=claim["leaseToken"], verdict=verdict, **report)
        assert answer.status_code == 200, answer.content
        return claim

    def act(self, action, *, confirms=False, **fields):
        """Send a dialog of problem A."""
        problem = Assignment.objects.get(round__activity=self.contest, slug="A")
        return self.jury.post(reverse(f"admin:contests_assignment_{action}", args=[problem.id]), fields, confirms=confirms)

    def cell(self):
        """Return the team's points, and whether it has solved the only problem."""
        self.contest.refresh_from_db()
        [row] = board_of(self.contest, EVERYTHING, now=database_now()).table.rows
        [cell] = row.cells.values()
        return cell.score, cell.solved

    def export_and_import(self, change=bytes):
        """Return a new contest from this one's package, and the words of its preview."""
        content = change(self.jury.get(reverse("jury_export", args=["course"])).getvalue())
        new = factories.ActivityFactory(opens_at=database_now() + timedelta(days=1))
        address = f"/admin/contests/activity/{new.id}/import-package/"
        preview = self.jury.post(address, {"file": SimpleUploadedFile("course.zip", content)})
        assert "Import all of this" in words(preview), words(preview)
        done = self.jury.post(address, {"kept": preview.context["form"]["kept"].value(), "past_start": "on"})
        assert done.status_code == 302, words(done)
        return new, words(preview)

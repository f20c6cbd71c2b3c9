"""A contest with a problem of a type that is not built in."""

import json

from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from contests.models import Activity
from tests import factories
from tests.support.tasks import run_tasks
from tests.support.tokens import post, program_of

GOLF = "regex-golf@1"
API = "/api/v1/activities/course"


class Course:
    """A running contest, with its administrator's token and browser, and a team's browser."""

    def __init__(self):
        administrator = factories.UserFactory(superuser=True)
        self.script, self.jury = program_of(administrator), factories.logged_in(administrator)
        assert post(self.script, "activities", title="Course").status_code == 201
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

    def judge(self, **report):
        """Claim and report over REST, and return the claim."""
        runner = Client(headers=factories.box(problem_types=(GOLF,)).bearer)
        claim = post(runner, "runner/jobs/claim").json()
        answer = post(runner, f"runner/jobs/{claim['jobId']}/report", leaseToken=claim["leaseToken"], verdict="Accepted", **report)
        assert answer.status_code == 200, answer.content
        return claim

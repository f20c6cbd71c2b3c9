"""A class that has dropped unit tests, with a real runner."""

from contextlib import closing
from uuid import uuid4

import pytest

from contests.admin.problems.rows import rows_of
from contests.models import ContestOptions
from contests.standings.compute import Scoring
from contests.visibility.access import Feedback
from judging.models import Job
from judging.periodic.run import sweep
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.channel import serving
from tests.support.pages.reading import words
from tests.support.problems.dropping import drop_from_page
from tests.support.problems.own_types import Course
from tests.support.runner.own_runner import OwnRunner

PROBLEMS = "/admin/contest/course/problems/"


class Class(Course):
    def __init__(self, runner):
        super().__init__(scoring=Scoring.SUBTASKS)
        self.runner = runner
        self.set_feedback(Feedback.FAILED_TEST)

    def set_feedback(self, level):
        ContestOptions.objects.update_or_create(activity=self.contest, defaults={"feedback": level})

    def drop_files(self, files):
        """Return the list of problems after the trial."""
        drop_from_page(self.jury, self.contest, {name: text.encode() for name, text in files.items()})
        return self.wait_for_trial()

    def wait_for_trial(self):
        run_tasks()
        self.runner.wait_for(self._is_tried)
        return words(self.jury.get(PROBLEMS))

    def _is_tried(self):
        sweep()
        return not rows_of(self.contest)[0].progress.is_running

    def send(self, text, **fields):
        answer = super().send(text, key=uuid4().hex, **fields)
        assert answer.status_code == 302, words(answer)

    def outcome(self):
        return self.runner.outcome(Job.objects.latest("submission_id").id)

    def page(self):
        job = Job.objects.latest("submission_id")
        return words(self.team.get(f"/contests/course/submissions/{job.submission_id}"))

    def page_of_jury(self):
        job = Job.objects.latest("submission_id")
        return words(self.jury.get(f"/admin/contest/course/submissions/{job.submission_id}/"))


@pytest.fixture
def course(transactional_db, tmp_path):
    with serving() as site, closing(OwnRunner(site.port, tmp_path)) as runner:
        runner.start(transport="rest")
        yield Class(runner)

"""With our runner and both real Pythons, a dropped package gets its limit and its default Python by itself."""

import shutil
from contextlib import closing

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.models import Assignment
from contests.problems.contest_settings import time_limit
from contests.problems.evidence import MEASURING
from contests.visibility.access import Role
from judging import queue
from judging.models import Job, Verification, VerificationState
from tests import factories
from tests.support.jobs.channel import serving
from tests.support.problems.dropping import drop, problem
from tests.support.problems.tried_problems import NEW_FORMAT, REST
from tests.support.runner.own_runner import OwnRunner

pytestmark = [pytest.mark.sandbox, pytest.mark.skipif(not shutil.which("pypy3"), reason="needs PyPy")]
LOOPING = "n = sum(map(int, input().split()))\nfor i in range(80_000_000 if n == 9 else 0): n ^= i & 1\nprint(n)"
WRONG_AND_LATER_SLOW = "import time\nn = sum(map(int, input().split()))\nwhile n == 9 and time.process_time() < 1.2: pass\nprint(0)"


@pytest.mark.exhaustive
def test_the_jury_s_solution_is_accepted_from_a_team_that_chooses_nothing(cup, tmp_path):
    cup.at("running")
    jury = factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))
    solutions = {"submissions/accepted/s.py": LOOPING, "submissions/wrong_answer/w.py": WRONG_AND_LATER_SLOW}

    def is_tried():
        queue.sweep()
        return Verification.objects.exclude(reason=MEASURING).filter(state=VerificationState.DONE).exists()

    with serving() as site, closing(OwnRunner(site.port, tmp_path)) as runner:
        runner.start(transport="rest")
        drop(jury, cup.activity, oak=problem("Oak", NEW_FORMAT) | REST | solutions)
        runner.wait_for(is_tried)
        file = SimpleUploadedFile("s.py", LOOPING.encode())
        cup.browser(Role.TEAM).post("/api/v1/activities/cup/problems/B/submissions", {"file": file})

        assert runner.outcome(Job.objects.get(submission__author__isnull=False).id) == "Accepted"
    assignment = Assignment.objects.get(slug="B")
    assert (time_limit(assignment), assignment.prefers_pypy) == (3, True)

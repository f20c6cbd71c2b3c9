"""A pupil's way through a lesson in Firefox, on plain HTTP."""

import pytest

from judging.files import open_file
from judging.models import Job, SubmissionFile
from tests.support.harness.patience import until
from tests.support.pages.browser import PASSWORD

pytestmark = pytest.mark.exhaustive

PROGRAM = "print(sum(map(int, input().split())))"
TAB, ENTER = "\ue004", "\ue007"


def test_a_pupil_writes_runs_submits_and_sees_the_verdict_and_back_shows_nothing_after_the_logout(firefox, classroom):
    firefox.open(f"{classroom.url}/login?next=/contests/school/problems/A")
    firefox.click("#id_username")
    firefox.press(f"ada{TAB}{PASSWORD}{ENTER}")
    firefox.click("#id_language [value=python3]")
    assert firefox.evaluate("isSecureContext") is False
    firefox.evaluate("window.isFirstLoad = true")

    firefox.click("#id_code")
    until(lambda: firefox.evaluate("document.activeElement.matches('.editor')"))
    firefox.press(PROGRAM)
    firefox.click("button[name=run][value=samples]")
    until(lambda: "Waiting for a free computer" in firefox.text("#run-result"))
    classroom.lesson.finish()
    until(lambda: "Samples passed: 1 of 2" in firefox.text("#run-result"))

    firefox.click("form[data-draft] button.main")
    until(lambda: firefox.text("#sent [data-id]"))
    classroom.judge("Accepted")
    until(lambda: "Accepted" in firefox.text("#sent"))

    sent = classroom.lesson.contest.submissions.get()
    with open_file(SubmissionFile.objects.get(submission=sent.id).file) as source:
        assert source.read() == PROGRAM.encode()
    assert Job.objects.count() == 2
    assert firefox.evaluate("window.isFirstLoad") is True

    firefox.open(f"{classroom.url}/contests/school/submissions/{sent.id}")
    assert PROGRAM in firefox.text()
    firefox.click("header form.account button")
    until(lambda: firefox.text("header a.account"))
    firefox.command("back")
    until(lambda: firefox.evaluate("location.pathname") == "/login")
    assert PROGRAM not in firefox.text()

"""A classroom: the real server on plain HTTP, under a name that browsers do not take for secure."""

import signal
from dataclasses import dataclass

import pytest
from django.conf import settings

from tests.support.pages.browser import PASSWORD
from tests.support.scenes.runs import Lesson
from tests.support.servers.live_server import Server

HOST = "classroom.test"


@dataclass
class Classroom:
    """A lesson whose pupil Ada has a password."""

    lesson: Lesson
    url: str

    def judge(self, verdict: str) -> None:
        """Give the next submission this verdict."""
        runner = self.lesson.runner
        assert runner.about(runner.claim(), "report", verdict=verdict).status_code == 200


@pytest.fixture
def classroom(lesson, monkeypatch):
    # Otherwise the server would look for collected static files.
    monkeypatch.setenv("ASSIZE_EMBEDDED", "1")
    lesson.ada.user.set_password(PASSWORD)
    lesson.ada.user.save()
    server = Server(settings.DATA_DIR)
    server.start()
    yield Classroom(lesson, f"http://{HOST}:{server.port}")
    server.end(signal.SIGKILL)
    server.http.close()

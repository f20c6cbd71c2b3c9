"""A public contest, seen through the teams' pages."""

import io
import json
import zipfile
from dataclasses import dataclass
from datetime import timedelta

import pytest
from django.test import Client
from pypdf import PdfWriter

from config.shared.database import database_now
from contests import publishing
from contests.demo.packages import package
from contests.models import Activity, Assignment, Participant, Publication
from contests.pools.routing import assign
from contests.schedule.store import start_window
from contests.scoreboard import live
from contests.submissions.submit import submit
from contests.visibility.access import Role, Window
from judging import queue
from judging.models import Problem, Submission
from judging.queue import Report, SourceFile
from tests import factories
from tests.factories import (
    ActivityFactory,
    OrganizationFactory,
    ParticipantFactory,
    ProblemFactory,
    ProblemVersionFactory,
    RoundFactory,
    StaffFactory,
    UserFactory,
    logged_in,
)
from tests.support.jobs.ledger import damage
from tests.support.pages.reading import attributes
from tests.support.scenes.parts import save_part

HOUR = timedelta(hours=1)


def pdf(text: str, *, password: str = "") -> bytes:
    """Return a PDF whose title is this text."""
    pages, content = PdfWriter(), io.BytesIO()
    pages.add_blank_page(200, 200)
    pages.add_metadata({"/Title": text})
    if password:
        pages.encrypt(password)
    pages.write(content)
    return content.getvalue()


def with_statements(zipped: bytes, files: dict[str, bytes]) -> bytes:
    """Return a package with these statements instead of its own."""
    content = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(zipped)) as old, zipfile.ZipFile(content, "w") as new:
        for name in old.namelist():
            if "statement" not in name:
                new.writestr(name, old.read(name))
        for name, text in files.items():
            new.writestr(name, text)
    return content.getvalue()


@dataclass
class Cup:
    """The contest, and browsers of who looks at it."""

    activity: Activity
    otters: Participant
    ravens: Participant

    def browser(self, role: Role) -> Client:
        """Return a browser: the Ravens' for a team."""
        if role is Role.TEAM:
            return logged_in(self.ravens.user)
        if role is Role.JURY:
            return logged_in(UserFactory(username="chief", superuser=True))
        if role is Role.HELPER:
            return logged_in(StaffFactory(username="helper", role="clarifications"))
        return Client()

    def at(self, phase: str) -> None:
        """Put the contest's times so that it is in this phase now."""
        now = database_now()
        start, end, freeze, thaw = PHASES[phase]
        self.activity.opens_at, self.activity.closes_at = now + start * HOUR, now + end * HOUR
        self.activity.freeze_at = now + freeze * HOUR
        self.activity.thaw_at = now + thaw * HOUR
        self.activity.save()

    def use_windows(self, minutes: int, *, started: tuple[Participant, ...] = ()) -> None:
        """Let each team start its own window, and start those of these teams."""
        save_part(self.activity.rounds.get(), title="First", period=Window(None, None), minutes=minutes)
        for team in started:
            start_window(team, position=1)

    def sent(self, team: Participant, source: bytes = b"print(1)\n") -> Submission:
        """Send a program for a team."""
        task = Assignment.objects.get(round__activity=self.activity)
        file = factories.stored_file(source)
        files = (SourceFile("source", "sum.py", file.id, file.sha256),)
        receipt = submit(team, task, files=files, props=json.dumps({"language": "python3"}), key=None)
        return Submission.objects.get(id=receipt.submission)

    def judge(self, verdict: str, *, score: float | None = None, most: float | None = None, props: dict | None = None) -> None:
        """Let a machine judge what is next in the queue."""
        box = factories.box()
        claimed = factories.claimed(box)
        report = Report(verdict=verdict, score=score, max_score=most, props=json.dumps(props or {}))
        queue.report(claimed.row.id, report, token=claimed.row.token, runner=box.id)

    def judged(self, team: Participant, verdict: str, *, score: float | None = None, props: dict | None = None) -> Submission:
        """Send a program for a team and judge it."""
        sent = self.sent(team)
        self.judge(verdict, score=score, props=props)
        return sent

    def new_version(self, files: dict[str, bytes] | None = None) -> None:
        """Replace the problem's package, by one with these statements if there are any."""
        problem = Problem.objects.get()
        content = with_statements(package("A"), files) if files else package("B")
        ProblemVersionFactory(problem=problem, number=problem.versions.count() + 1, package=factories.package(content))

    def change_verdict(self, verdict: str, *, team: Participant) -> None:
        """Let a team's only result be another, as if it had been better or worse."""
        mine = "submission_id IN (SELECT id FROM judging_submission WHERE author = %s)"
        damage(f"UPDATE judging_result SET verdict = %s WHERE {mine}", verdict, team.id)
        live.forget()  # no record told of the change

    def publish(self, *, winner: str) -> Publication:
        """Publish what counts now as final results that name one team."""
        first = {"name": winner, "place": 1, "solved": 1, "score": "1"}
        number = Publication.objects.filter(activity=self.activity).count() + 1
        more = {"number": number, "at": database_now(), "by": "user:1", "reason": "The contest is over."}
        sha256 = publishing.readiness(self.activity).sum
        return Publication.objects.create(
            activity=self.activity, document=json.dumps({"standings": [first]}), results_sha256=sha256, **more
        )


def judged_with(cup, files, *, verdict="Wrong answer", props=""):
    """Send a program of the Ravens and report its verdict with these files."""
    sent = cup.sent(cup.ravens)
    box = factories.box()
    claimed = factories.claimed(box)
    kept = tuple((role, factories.stored_file(data, name=role, uploaded_by=box.id).id) for role, data in files.items())
    queue.report(claimed.row.id, Report(verdict=verdict, files=kept, props=props), token=claimed.row.token, runner=box.id)
    return sent


PHASES = {
    "before": (1, 6, 5, 7),
    "running": (-1, 4, 3, 5),
    "frozen": (-4, 1, -1, 2),
    "ended, still frozen": (-6, -1, -2, 1),
    "results shown": (-6, -2, -3, -1),
}
"""Hours from now to the start, the end, the freeze and the thaw."""


def key_in(page) -> str:
    """Return the key of the submit form on this page."""
    return attributes(page, "[name=key]", "value")[0]


@pytest.fixture
def cup(transactional_db) -> Cup:
    organization = OrganizationFactory(slug="school", name="A school")
    activity = ActivityFactory(organization=organization, slug="cup", title="Spring cup", public=True)
    problem = ProblemFactory(organization=organization.id, slug="sum", title="Zebra crossing")
    ProblemVersionFactory(problem=problem, package=factories.package(package("A")))
    assign(RoundFactory(activity=activity, title="First"), problem, slug="A")
    teams = [ParticipantFactory(activity=activity, user__username=name, name=name.title()) for name in ("otters", "ravens")]
    return Cup(activity, *teams)


@pytest.fixture(autouse=True)
def files_apart(settings, tmp_path):
    settings.STORAGES = settings.STORAGES | {
        "default": {"BACKEND": "django.core.files.storage.FileSystemStorage", "OPTIONS": {"location": tmp_path}}
    }

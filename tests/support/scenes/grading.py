"""A class whose teacher corrects its problem and exports its grades."""

import csv
import io
import zipfile

from django.urls import reverse

from config.shared.database import Clock
from contests.models import Assignment, ChangedLane
from contests.problems.contest_settings import set_time_limit
from contests.visibility.access import Role
from judging import queue
from judging.models import Problem, Rejudging
from judging.transactions import one_transaction
from tests import factories
from tests.support.pages.site import package
from tests.support.scenes.classes import as_class

JURY = "/admin/contest/cup"
LAYOUTS = {"": 6, "moodle": 6, "canvas": 5}
"""The column of the first problem, by the file's layout."""


class Teacher:
    def __init__(self, cup):
        self.cup = as_class(cup)
        self.browser = cup.browser(Role.JURY)
        self.set_limit(6)

    @property
    def problem(self):
        return Assignment.objects.get()

    def correct_tests(self):
        """Give the problem a package that differs from all before."""
        problem = Problem.objects.get()
        number = problem.versions.count() + 1
        content = io.BytesIO(package("A"))
        with zipfile.ZipFile(content, "a") as changed:
            changed.comment = str(number).encode()
        factories.ProblemVersionFactory(problem=problem, number=number, package=factories.package(content.getvalue()))

    def set_limit(self, seconds):
        with one_transaction():
            set_time_limit(self.problem, seconds)

    def wait(self):
        """Let a minute pass for the sweep."""
        ChangedLane.objects.update(due_at=Clock())
        for _ in range(2):
            queue.sweep()

    def answer(self, action, rejudging=None):
        """Apply or cancel a rejudging, by default the one on hold. It says yes in advance to the new points."""
        rejudging = rejudging or Rejudging.objects.get(state="open")
        self.browser.post(reverse(f"admin:judging_rejudging_{action}", args=[rejudging.id]), {"reason": "So be it.", "anyway": "on"})

    def table(self, layout=""):
        """Return each pupil's row from her points on, by her name."""
        page = self.browser.get(f"{JURY}/grades.csv", {"layout": layout} if layout else {})
        rows = list(csv.reader(io.StringIO(page.content.decode("utf-8-sig"))))
        if layout == "canvas":
            return {row[0]: row[LAYOUTS[layout] :] for row in rows[2:]}
        return {row[2]: row[LAYOUTS[layout] :] for row in rows[1:]}

    def points(self, layout=""):
        return {name: row[0] for name, row in self.table(layout).items()}

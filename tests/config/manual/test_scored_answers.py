"""The packages of docs/contest/problems/scored-answers.md, judged by a real runner."""

import re
from collections.abc import Iterator
from contextlib import closing
from typing import Any
from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from config.launcher.launch import PROJECT
from contests.models import Participant
from contests.standings.compute import Scoring
from judging.models import Job
from tests import factories
from tests.support.apis.tokens import post
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.channel import serving
from tests.support.pages.reading import words
from tests.support.problems.dropping import archive
from tests.support.problems.own_types import API, Course
from tests.support.runner.own_runner import OwnRunner

pytestmark = pytest.mark.sandbox

PAGE = PROJECT / "docs/contest/problems/scored-answers.md"
OVERVIEW = "/admin/contest/course/"
UNDER_WAY = {"being tried", "converting the statement"}


def example(folder: str) -> dict[str, str]:
    """Return each block of the page under the paths in the line above it."""
    files = {}
    for label, content in re.findall(r"([^\n]+)\n\n```\w+\n(.*?)```", PAGE.read_text(), re.DOTALL):
        for path in re.findall(f"`({folder}/.+?)`", label):
            files[path] = content
    return files


class JudgedCourse(Course):
    def __init__(self, runner: OwnRunner) -> None:
        super().__init__(scoring=Scoring.LAST)
        self.runner = runner
        self.rival = factories.logged_in(factories.ParticipantFactory(activity=self.contest).user)

    def read(self, path: str) -> dict[str, Any]:
        return self.script.get(f"{API}/{path}").json()

    def drop_ready(self, files: dict[str, str], **members: str) -> None:
        """Drop a package, and require that it is ready after its trial."""
        package = SimpleUploadedFile("example.zip", archive(files))
        [drop] = self.upload(package=package, **members).json()["drops"]

        def is_tried() -> bool:
            run_tasks()
            if self.read(f"drops/{drop['id']}")["state"] in {"waiting", "running"}:
                return False
            return self.read("problems/A").get("attention") not in UNDER_WAY

        self.runner.wait_for(is_tried)
        [candidate] = self.read(f"drops/{drop['id']}")["candidates"]
        assert candidate["state"] in {"added", "replaced"}, str(candidate)
        problem = self.read("problems/A")
        assert problem["warnings"] == []
        assert not problem.keys() & {"fault", "attention"}, problem

    def answer(self, team: Client, content: bytes, name: str = "1.out") -> str:
        """Submit a file, and return its verdict or why it has none."""
        form = {"key": uuid4().hex, "problem": "A", "file": SimpleUploadedFile(name, content)}
        response = team.post("/contests/course/submit", form)
        assert response.status_code == 302, words(response)
        return self.runner.outcome(Job.objects.latest("submission__created_at").id)

    def scores(self) -> list[tuple[str, float]]:
        """Return the teams' scoreboard, the best first."""
        own = str(Participant.objects.get(user=self.member).id)
        rows = self.read("ranking?board=public")["rows"]
        return [("team" if row["teamId"] == own else "rival", row["points"]) for row in rows]

    def confirm(self, path: str, **members: str) -> dict[str, Any]:
        """Post, and agree to the consequences."""
        address = f"activities/course/{path}"
        response = post(self.script, address, **members)
        if response.status_code == 409:
            response = post(self.script, address, confirm=response.json()["confirm"], **members)
        assert response.status_code < 300, response.content
        return response.json()


@pytest.fixture
def course(transactional_db, tmp_path) -> Iterator[JudgedCourse]:
    # Trials and rejudgings advance with the server's periodic work.
    with (
        serving(ASSIZE_TICKER_SECONDS="1") as site,
        closing(OwnRunner(site.port, tmp_path)) as runner,
    ):
        runner.start(transport="rest")
        yield JudgedCourse(runner)


@pytest.mark.exhaustive
def test_the_last_predictions_get_their_hidden_score_when_it_is_applied(course):
    files = example("rents")
    course.drop_ready(files)
    assert "train.csv" in words(course.team.get("/contests/course/problems/A"))
    for invalid in (b"4 6", b"4 6 8 nan", b"\xff"):
        assert course.answer(course.team, invalid) == "Wrong answer"
    course.answer(course.team, b"1e300 0 8 10")  # It would have the best hidden score.
    assert dict(course.scores()) == {"team": 0, "rival": 0}
    course.answer(course.team, b"4\n6\n10\n12\n", "mine.csv")
    course.answer(course.rival, "4.5\r\n6.5\r\n9\r\n11\r\n".encode("utf-8-sig"))
    during = [("team", 10_000), ("rival", 9_500)]
    assert course.scores() == during

    course.confirm("end")
    [hidden_rows] = re.findall(r"change `1.in` to `(.+?)`", PAGE.read_text())
    course.drop_ready(files | {"rents/data/secret/1.in": f"{hidden_rows}\n"}, replaces="A")
    rejudging = f"rejudgings/{course.confirm('rejudgings', problem='A')['id']}"
    course.runner.wait_for(lambda: course.read(rejudging)["state"] == "open")
    course.runner.wait_for(lambda: course.read(rejudging)["pending"] == 0)
    assert course.scores() == during

    course.confirm(f"{rejudging}/apply")
    course.runner.wait_for(lambda: course.read(rejudging)["state"] == "applied")
    assert course.scores() == [("rival", 9_000), ("team", 8_000)]
    assert re.search("9,?000.*8,?000", words(course.jury.get(f"{OVERVIEW}scoreboard/")))
    assert not Job.objects.filter(state="failed").exists()


@pytest.mark.exhaustive
def test_an_optimisation_can_beat_the_jury_and_its_tests_add_up(course):
    files = example("cargo")
    course.drop_ready(files)
    assert "1.in" in words(course.team.get("/contests/course/problems/A"))
    for invalid in (b"1 2", b"2 2", b"0", b"\xff"):
        assert course.answer(course.team, invalid) == "Wrong answer"
    assert course.answer(course.team, b"2 3") == "Accepted"
    course.answer(course.rival, b"1 4")
    assert course.scores() == [("team", 470), ("rival", 430)]

    second = {"cargo/data/secret/2.in": "90\n80 70\n", "cargo/data/secret/2.ans": "2\n"}
    course.drop_ready(files | second, replaces="A")
    course.answer(course.rival, archive({"1.out": "1 4", "2.out": "1"}), "answers.zip")
    assert course.scores() == [("rival", 510), ("team", 470)]


def cargo_with_negative_scores() -> dict[str, str]:
    files = example("cargo")
    validator = "cargo/output_validator/score.py"
    return files | {validator: files[validator].replace("str(load)", "str(450 - load)")}


@pytest.mark.exhaustive
def test_a_negative_score_gives_no_verdict(course):
    course.drop_ready(cargo_with_negative_scores())
    assert "outside of 0" in course.answer(course.team, b"2 3")


@pytest.mark.exhaustive
def test_the_jury_is_warned_of_a_legacy_packages_negative_score(course):
    files = cargo_with_negative_scores()
    settings = "name: Cargo\ntype: scoring\nvalidation: custom score\nlimits: {time_limit: 5}\n"
    legacy = {
        "problem.yaml": settings,
        "problem_statement/problem.en.tex": "Load the ship.",
        "data/secret/1.in": files["cargo/data/secret/1.in"],
        "data/secret/1.ans": files["cargo/data/secret/1.ans"],
        "output_validators/score.py": files["cargo/output_validator/score.py"],
    }
    course.drop_ready(legacy)
    course.answer(course.team, b"print(2, 3)", "load.py")
    assert course.scores() == [("rival", 0), ("team", -20)]
    assert "The judge of A gives negative scores" in words(course.jury.get(OVERVIEW))

"""Teams can send only the languages that the director has ticked and that the problem takes."""

import json

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.demo.packages import package
from contests.models import ContestOptions
from contests.pools.routing import assign
from contests.visibility.access import Role
from judging.models import Submission
from tests import factories
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import attributes, texts, words

SETTINGS = {"title": "Spring cup", "scoring": "icpc", "penalty_minutes": 20, "time_zone": "UTC", "reason": "The rules say so."}


@pytest.fixture
def team(cup):
    cup.at("running")
    return cup.browser(Role.TEAM)


def save(jury, *, confirms=False, **options):
    return jury.post("/admin/contest/cup/settings/", SETTINGS | options, confirms=confirms)


def offered(team, page=""):
    return attributes(team.get(f"/contests/cup{page}"), '[name=language] option:not([value=""])', "value")


def errors(team, name, **fields):
    return texts(team.post("/contests/cup/submit", {"key": "k", "file": SimpleUploadedFile(name, b"x"), **fields}), ".pair .error")


def api_status(team, language, key=""):
    fields = {"code": "x", "fileName": "a.py", "props": json.dumps({"language": language})}
    return team.post("/api/v1/activities/cup/problems/A/submissions", fields, headers={"Idempotency-Key": key}).status_code


def test_ticked_languages_apply_at_once_on_pages_and_in_the_api(cup, team):
    assert "python3" in offered(team)
    assert api_status(team, "python3", key="early") == 201

    save(cup.browser(Role.JURY), feedback="verdict", languages=["cpp17", "java"], confirms=True)

    assert offered(team) == ["cpp17", "java"]
    assert errors(team, "a.py") == errors(team, "a.py", language="python3") == ["This language is not offered in this contest."]
    assert [api_status(team, language) for language in ("python3", "python", None, "java")] == [422, 422, 422, 201]
    assert api_status(team, "python3", key="early") == 200, "a repeat gets its receipt"


def test_settings_keep_the_options_that_a_request_does_not_change(cup):
    jury = cup.browser(Role.JURY)
    save(jury, feedback="verdict", languages=["java"], joining_code="on", practice_after_end="on")
    before = ContestOptions.objects.values().get()

    assert save(jury).status_code == 302
    assert not OpenForm(jury, "/admin/contest/cup/settings/").send(languages=[])
    save(jury, feedback="subtasks", languages=["java"], joining_code="on", practice_after_end="on")

    assert before["joining_code"]
    assert ContestOptions.objects.values().get() == before | {"feedback": "subtasks"}


def test_a_problem_offers_only_the_languages_of_its_package(cup, team):
    problem = factories.ProblemFactory(organization=cup.activity.organization_id)
    factories.ProblemVersionFactory(problem=problem, package=factories.package(package("C")))
    assign(cup.activity.rounds.get(), problem, slug="C")

    assert "python3" in offered(team, "/problems/A")
    assert {"python3", "java"} & set(offered(team, "/problems/C")) == {"java"}
    assert errors(team, "c.py")[0].startswith("Problem C takes only: C++")
    assert not Submission.objects.exists()


def test_a_refusal_by_the_machine_is_told_in_words(cup, team):
    cup.judged(cup.ravens, "PolicyViolation", props={"reason": "python3 is not allowed here"})

    page = team.get("/contests/cup")

    assert "Not allowed for this problem python3 is not allowed here" in words(page)
    assert b"PolicyViolation" not in page.content

"""A refusal names its cause, and what ordinary tools write is taken."""

import json

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from tests.factories import ActivityFactory, UserFactory
from tests.support.apis.tokens import post, program_of

TEAMS = "activities/cup/teams"


@pytest.fixture
def script(db):
    ActivityFactory(slug="cup")
    return program_of(UserFactory(superuser=True))


def test_a_first_guess_at_an_address_gets_a_hint(script):
    def detail(address):
        return script.get(f"/api/v1/{address}").json()["detail"]

    assert Client().get("/api/v1/").json()["docs"] == "http://testserver/api/v1/docs/"
    assert detail("docs").endswith("Did you mean /api/v1/docs/?")
    assert detail("jobs/").endswith("Did you mean /api/v1/jobs?")
    assert detail("contests").endswith("http://testserver/api/v1/docs/ describes every call.")


def test_a_call_says_which_credential_it_takes(script):
    claim = post(script, "runner/jobs/claim")
    jobs = Client().get("/api/v1/jobs", headers={"Authorization": "Token assize_x"})

    assert (claim.status_code, jobs.status_code) == (401, 401)
    assert "a runner's token" in claim.json()["detail"]
    assert "`Authorization: Bearer` with an API token" in jobs.json()["detail"]
    assert jobs["WWW-Authenticate"].startswith("Bearer")


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_json_as_windows_saves_it_is_taken(script, encoding):
    body = json.dumps({"teams": [{"name": "Möwen"}]}, ensure_ascii=False).encode(encoding)

    answer = script.post(f"/api/v1/{TEAMS}", body, content_type="application/json")

    assert answer.json()["teams"][0]["name"] == "Möwen"


def test_a_body_that_cannot_be_read_names_the_place(script):
    def detail(body, kind="application/json"):
        return script.post(f"/api/v1/{TEAMS}", body, content_type=kind).json()["detail"]

    assert "line 2 column" in detail(b'{"teams":\n [1,]}')
    assert detail('{"a":"ö"}'.encode("cp1252")) == "The body is not UTF-8, from byte 6 on."
    assert detail(b"{}", "application/x-www-form-urlencoded").endswith("Send application/json.")


def test_an_empty_optional_member_counts_as_absent(script):
    team = {"name": "Owls", "affiliation": "", "seat": None, "number": "", "login": " ", "groups": ["", "North"]}

    [added] = post(script, TEAMS, teams=[team], confirm=None).json()["teams"]

    assert (added["number"], added["login"], added["seat"], added["groups"]) == (1, "team1", "", ["North"])
    assert list(post(script, "activities", title="").json()["errors"]) == ["title"]


def test_too_many_are_refused_by_their_limit(script):
    files = [SimpleUploadedFile(f"{n}.in", b"1") for n in range(101)]

    teams = post(script, TEAMS, teams=["Owls"] * 5000).json()
    drops = script.post("/api/v1/activities/cup/drops", {"package": files}).json()

    assert teams["errors"] == {"teams": ["Send at most 1000 at once, not 5000."]}
    assert drops["detail"] == "Send at most 100 files at once."

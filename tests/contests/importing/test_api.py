"""A script creates a contest, adds teams and problems, and submits for a team."""

import pytest
from django.contrib.auth import authenticate
from django.contrib.auth.models import User
from django.core.files.uploadedfile import SimpleUploadedFile

from config.shared.database import database_now
from contests.importing.api.drops import EFFECTS_UNTOLD
from contests.models import Activity, Assignment, CandidateState, Drop, DropPurpose, DropState, Participant
from judging import queue
from judging.models import LedgerRecord, Submission
from judging.queue import Report
from tests import factories
from tests.factories import OperatorFactory, RoundFactory, StaffFactory, UserFactory
from tests.support.apis.tokens import post, program_of
from tests.support.harness.tasks import run_tasks
from tests.support.pages.site import files_apart
from tests.support.problems.dropping import archive, problem
from tests.support.scenes.contests import multipart

__all__ = ["files_apart"]
COURSE = "activities/course"


@pytest.fixture
def script(transactional_db):
    made = program_of(UserFactory(superuser=True))
    assert post(made, "activities", title="Course").status_code == 201
    return made


def upload(script, files, *, name="sum.zip", **fields):
    """Upload a ZIP, let the worker run, and return the drop."""
    answer = script.post(f"/api/v1/{COURSE}/drops", {"package": SimpleUploadedFile(name, archive(files)), **fields})
    assert answer.status_code == 202, answer.content
    run_tasks()
    return script.get(f"/api/v1/{COURSE}/drops/{answer.json()['drops'][0]['id']}").json()


def submit_for(script, team, *, language="python3", key="first", name="sum.py"):
    form = multipart(("language", language, None), ("file", "print(3)", name))
    return script.post(f"/api/v1/{COURSE}/teams/{team}/problems/A/submissions", **form, headers={"Idempotency-Key": key})


@pytest.mark.quick
def test_a_script_goes_from_a_new_contest_to_a_compilers_message(script):
    [candidate] = upload(script, problem("Sum"))["candidates"]
    [team] = post(script, f"{COURSE}/teams", teams=[{"name": "Otters", "groups": ["North"]}]).json()["teams"]
    assert (candidate["state"], candidate["problem"], candidate["attention"]) == ("added", "A", "no statement")
    assert candidate["warnings"] == []
    assert authenticate(username=team["login"], password=team["password"])
    assert script.get(f"/api/v1/{COURSE}/teams").json()["results"] == [{name: team[name] for name in team.keys() - {"password"}}]

    first, repeat = submit_for(script, team["id"]), submit_for(script, team["id"])
    assert (first.status_code, repeat.status_code, repeat.json()["id"]) == (201, 200, first.json()["id"])
    assert Submission.objects.get(author=team["id"]).props == '{"type":"icpc@1","language":"python3"}'
    assert list(submit_for(script, team["id"], language="pyton", key="second").json()["errors"]) == ["language"]
    assert list(submit_for(script, team["id"], language="", key="second", name="sum").json()["errors"]) == ["language"]

    box = factories.box(problem_types=("icpc@1",))
    job = factories.claimed(box).row
    props = '{"compilation":{"status":"failed","log":"/box/sum.py:1: oops"}}'
    queue.report(job.id, Report(verdict="Compilation error", props=props), token=job.token, runner=box.id)

    for reader in (script, program_of(User.objects.get(username=team["login"]))):
        assert reader.get(first["Location"]).json()["compilerMessage"] == "sum.py:1: oops"
    assert set(LedgerRecord.objects.filter(thread=Activity.objects.get().id).values_list("actor", flat=True)) == {script.token.actor}


def test_a_wrong_contest_names_its_member_and_is_not_made(script):
    wrong = {
        "titel": "x",
        "title": "a\nb",
        "kind": "race",
        "opensAt": "2030-01-01T10:00:00",
        "closesAt": "2001-01-01T10:00:00Z",
        "freezeMinutes": 60,
        "timeZone": "../Mars",
    }

    for member, value in wrong.items():
        answer = post(script, "activities", **{"title": "Cup", member: value})
        assert (answer.status_code, list(answer.json()["errors"])) == (400, [member])

    assert Activity.objects.count() == 1


def test_teams_are_added_all_or_none_and_a_known_account_is_asked_about(script):
    UserFactory(username="ravens")
    path = f"{COURSE}/teams"

    for team, member in (({}, "teams.1"), ({"login": "a b"}, "teams.1"), ({"nam": "x"}, "teams.1.nam"), ({"number": 0}, "teams.1.number")):
        assert list(post(script, path, teams=[{"name": "Otters"}, team]).json()["errors"]) == [member]
    asked = post(script, path, teams=[{"login": "ravens"}]).json()
    assert asked["consequences"] == ["ravens uses this known account and its password."]
    assert not Participant.objects.exists()

    assert post(script, path, teams=[{"login": "ravens"}], confirm=asked["confirm"]).status_code == 201
    assert post(script, path, teams=[{"login": "Ravens"}]).json()["added"] == 0


@pytest.mark.exhaustive
def test_a_problem_that_gives_another_away_waits_for_its_confirmation(script):
    Activity.objects.update(opens_at="2999-01-01T00:00:00Z")
    upload(script, problem("Sum"))

    drop = upload(script, problem("Sum"), name="again.zip")
    path = f"{COURSE}/drops/{drop['id']}"
    assert drop["state"] == "asking"
    asking = [one["candidate"] for one in drop["candidates"] if one.get("questions")]

    assert list(post(script, f"{path}/confirm", candidates=[99]).json()["errors"]) == ["candidates"]
    asked = post(script, f"{path}/confirm", candidates=asking).json()
    assert "it is the same problem as A" in " ".join(asked["consequences"])
    assert Assignment.objects.count() == 1

    assert post(script, f"{path}/confirm", candidates=asking, confirm=asked["confirm"]).json()["state"] == "waiting"
    run_tasks()
    drop = script.get(f"/api/v1/{path}").json()
    assert (drop["state"], Assignment.objects.count()) == ("done", 2), drop
    assert post(script, f"{path}/confirm", candidates=asking).json()["code"] == "contest.dropDecided"


def test_only_who_may_see_submissions_reads_the_teams_in_a_drops_questions(script):
    effect = "Otters lose 30 points."
    drop = Drop.objects.create(
        contest=Activity.objects.get(),
        purpose=DropPurpose.REPLACEMENT,
        name="sum.zip",
        state=DropState.ASKING,
        created_at=database_now(),
    )
    drop.candidates.create(position=1, key="sum", name="Sum", state=CandidateState.UNCONFIRMED, effects=[effect])

    def questions_for(*rights):
        reader = program_of(StaffFactory(permissions=rights))
        [candidate] = reader.get(f"/api/v1/{COURSE}/drops/{drop.id}").json()["candidates"]
        return candidate["questions"]

    assert questions_for("contests.view_assignment") == [EFFECTS_UNTOLD]
    assert questions_for("contests.view_assignment", "judging.view_submission") == [effect]


def test_an_upload_needs_its_round_and_tells_why_it_is_refused(script):
    RoundFactory(activity=Activity.objects.get(), position=2)
    address = f"/api/v1/{COURSE}/drops"

    assert list(script.post(address, {"package": SimpleUploadedFile("a.zip", b"x")}).json()["errors"]) == ["round"]
    assert list(script.post(address, {"round": 1}).json()["errors"]) == ["package"]
    [refused] = upload(script, {"readme.txt": "Nothing"}, round=2)["candidates"]

    assert (refused["state"], bool(refused["reason"])) == ("refused", True)
    assert not Assignment.objects.exists()


def test_an_organizer_cannot_submit_in_a_strangers_name(transactional_db):
    operator = StaffFactory(role="administrator")
    OperatorFactory(user=operator)
    script = program_of(operator)
    UserFactory(username="stranger")
    post(script, "activities", title="Course")
    upload(script, problem("Sum"))

    teams = [{"login": "stranger"}, {"name": "Otters"}]
    asked = post(script, f"{COURSE}/teams", teams=teams).json()
    stranger, own = post(script, f"{COURSE}/teams", teams=teams, confirm=asked["confirm"]).json()["teams"]

    assert Activity.objects.get().organization == operator.operates.organization
    assert "existed already" in stranger["warning"]
    assert [submit_for(script, team["id"]).status_code for team in (stranger, own)] == [403, 201]

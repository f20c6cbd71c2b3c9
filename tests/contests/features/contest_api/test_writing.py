"""Start, thaw, submissions and clarifications through the Contest API."""

import base64
import io
import zipfile
from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.features.contest_api.formats import abstime
from judging.models import LedgerRecord, Submission
from tests.factories import ParticipantFactory, logged_in
from tests.support.apis.contest_api import Tool, refusal
from tests.support.scenes.contests import multipart


def packed(files):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, text in files.items():
            archive.writestr(name, text)
    return [{"data": base64.encodebytes(content.getvalue()).decode()}]


PROGRAM = {"problem_id": "sum", "language_id": "python3", "files": packed({"a.py": "1", "b.py": "2", "__MACOSX/._a.py": "x"})}


def after(**span):
    return abstime(database_now() + timedelta(**span))


@pytest.mark.quick
def test_a_team_submits_in_both_forms(cup):
    cup.at("running")
    team = Tool.of_team(cup.ravens)
    answer = team.post("submissions", **PROGRAM, entry_point="b.py")

    assert answer.status_code == 201
    assert team.client.get(answer["Location"]).json() == answer.json()
    assert [file.file_name for file in Submission.objects.get(author=cup.ravens.id).files.all()] == ["b.py", "a.py"]

    assert [contest["shortname"] for contest in team.client.get("/api/contests").json()] == ["cup"]
    form = multipart(("problem", "sum", None), ("language", "cpp", None), ("code[]", "int main() {}", "a.cpp"))
    assert team.client.post("/api/contests/cup/submissions", **form).json()["language_id"] == "cpp"


def test_the_link_that_the_submit_client_prints_leads_only_its_team_to_the_result(cup):
    cup.at("running")
    link = "/team/submission/" + Tool.of_team(cup.ravens).post("submissions", **PROGRAM).json()["id"]
    team = logged_in(cup.ravens.user)

    assert team.get(link).url == f"/contests/cup/submissions/{Submission.objects.get(author=cup.ravens.id).id}"
    assert Tool(cup.activity).client.get(link).url == f"/login?next={link}"
    assert logged_in(ParticipantFactory(activity=cup.activity).user).get(link).status_code == 404
    assert team.get(link + "9" * 30).status_code == 404


def test_a_bad_submission_is_refused_and_nothing_is_kept(cup, settings):
    cup.at("running")
    team = Tool.of_team(cup.ravens)
    archives = [{}, {"a.py": ""}, {"a.py": "1", "lib/b.py": "2"}, {"a\n.py": "1"}, {f"{n}.py": "1" for n in range(11)}]
    files = [[], [{"data": "é"}], [{"data": "AAAA"}], [PROGRAM["files"][0] | {"mime": "text/plain"}], *map(packed, archives)]
    for fault in ({"problem_id": "Z"}, {"language_id": "cobol"}, {"id": "7"}, {"time": after()}, *({"files": one} for one in files)):
        assert refusal(team.post("submissions", **PROGRAM | fault)) == 400, fault
    for body in (b"", b"[]", b"\xff", b'{"reaction":' + b"[" * 100_000):
        assert refusal(team.client.post(f"{team.url}/submissions", body, content_type="application/json")) == 400

    assert refusal(team.post("submissions", **PROGRAM | {"files": packed({"a.py": "1" * (settings.LIMITS.submission_bytes + 1)})})) == 413
    assert refusal(team.post("submissions", **PROGRAM, team_id=str(cup.otters.id))) == 403
    assert refusal(team.client.post(f"{team.url}/submissions", headers={"Origin": "https://other.example"})) == 403
    assert refusal(Tool.with_key(cup.activity, "admin").post("submissions", **PROGRAM)) == 403
    assert refusal(Tool(cup.activity).post("submissions", **PROGRAM)) == 401
    cup.at("before")
    assert refusal(team.post("submissions", **PROGRAM)) == 403
    assert not Submission.objects.exists()


def test_others_read_only_the_answers_to_all_with_the_question_quoted(cup):
    cup.at("running")
    team, judge = Tool.of_team(cup.ravens), Tool.with_key(cup.activity, "judge")
    first, second = (team.post("clarifications", text=text, problem_id="sum").json() for text in ("Sorted?", "Is my code right?"))
    assert refusal(judge.post("clarifications", text="Private.", to_team_id=str(cup.ravens.id))) == 400
    assert refusal(team.post("clarifications", text=" ")) == 400
    assert refusal(Tool.of_team(cup.otters).post("clarifications", text="And?", reply_to_id=first["id"])) == 400
    assert refusal(Tool.with_key(cup.activity).post("clarifications", text="Hello.")) == 403

    yes = judge.post("clarifications", text="Yes.", reply_to_id=first["id"]).json()
    no = judge.post("clarifications", text="No comment.", reply_to_id=second["id"], to_team_ids=[str(cup.ravens.id)]).json()
    lunch = judge.post("clarifications", text="Lunch.").json()
    quiet = judge.post("clarifications", text="Quiet.", to_team_ids=[str(cup.ravens.id)]).json()

    assert team.get("clarifications") == judge.get("clarifications") == [first, yes, second, no, lunch, quiet]
    assert team.get("clarifications", problem_id="") == [lunch, quiet]
    assert [one["text"] for one in Tool(cup.activity).get("clarifications")] == ["> Sorted?\n\nYes.", "Lunch."]


def test_an_admin_pauses_the_countdown_and_sets_the_start(cup, clock):
    cup.at("before")
    admin = Tool.with_key(cup.activity, "admin")
    assert refusal(Tool.with_key(cup.activity, "judge").patch(id="cup", start_time=None)) == 403
    assert refusal(admin.patch(id="cup", start_time=after(seconds=29))) == 403
    assert refusal(admin.patch(id="other", start_time=None)) == 409
    assert {refusal(admin.patch(id="cup", start_time=time)) for time in ("soon", "2030-01-01T10:00:00", "9999-12-31T23:59:59Z", 5)} == {400}

    paused = admin.patch(id="cup", start_time=None, countdown_pause_time="0:05:00").json()
    assert (paused["start_time"], paused["countdown_pause_time"]) == (None, "0:05:00.000")
    clock.forward(hours=2)
    assert Tool(cup.activity).get("problems") == []

    start = after(minutes=5)
    moved = admin.patch(id="cup", start_time=start).json()
    assert (moved["start_time"], moved["duration"], moved["scoreboard_freeze_duration"]) == (start, "5:00:00.000", "1:00:00.000")
    assert LedgerRecord.objects.last().actor == "key:admin"
    clock.forward(minutes=4, seconds=31)
    assert refusal(admin.patch(id="cup", start_time=None)) == 403


def test_an_admin_thaws_after_the_end_and_once(cup):
    cup.at("ended, still frozen")
    admin = Tool.with_key(cup.activity, "admin")

    statuses = [admin.patch(id="cup", scoreboard_thaw_time=after(minutes=minutes)).status_code for minutes in (-61, 10, -1, 10)]
    assert statuses == [403, 204, 200, 403]
    assert admin.get("state")["thawed"]

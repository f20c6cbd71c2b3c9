"""Who reads what through the Contest API."""

from datetime import timedelta

import pytest
from django.core.files.storage import default_storage

from config.shared.database import database_now
from contests import publishing
from contests.features.clarifications import questions as clarifications
from contests.features.contest_api.archives import unzipped
from contests.features.contest_api.formats import reltime
from contests.models import Activity, ApiKey, Assignment, ContestOptions, Participant, PersonalTime, WindowLength
from contests.problems.statements import statement_of
from judging.models import ProblemVersion
from judging.queue.exclude import include
from tests.factories import ActivityFactory, ParticipantFactory, StaffFactory, UserFactory, logged_in
from tests.support.apis.contest_api import DETAILS, Tool, refusal
from tests.support.pages.reading import texts
from tests.support.pages.site import judged_with

KEYS = "/admin/contest/cup/settings/api/"


@pytest.mark.quick
def test_a_length_is_never_rounded_up():
    assert [reltime(timedelta(seconds=length)) for length in (59.9999, -180, 90000)] == ["0:00:59.999", "-0:03:00.000", "25:00:00.000"]


def test_a_key_from_the_page_opens_one_contest_until_it_is_revoked(cup):
    cup.activity.public = False
    cup.at("before")
    director = logged_in(StaffFactory(role="contest operator"))
    (secret,) = texts(director.post(KEYS, {"name": "resolver", "role": "analyst"}), "#api-key")
    tool = Tool(cup.activity, "resolver", secret)

    assert texts(director.get(KEYS), "code") == ["http://testserver/api/ccs/contests/cup"]
    assert secret not in str(ApiKey.objects.values())
    assert [problem["label"] for problem in tool.get("problems")] == ["A"]
    assert Tool.with_key(cup.activity, "public").get("problems") == []
    assert refusal(Tool(cup.activity).ask()) == 404
    assert refusal(Tool(ActivityFactory(public=True, closes_at=database_now()), "resolver", secret).ask()) == 404

    director.post(KEYS, {"revoke": ApiKey.objects.get(name="resolver").id})
    assert tool.ask().json() == {"code": 401, "message": "This key is unknown or revoked."}


def test_a_login_of_another_contest_learns_nothing_of_a_private_one(cup):
    cup.activity.public = False
    cup.at("running")
    number, other = cup.sent(cup.ravens).number, ActivityFactory(closes_at=database_now())
    own = (f"submissions/{number}", f"submissions/{number}/files", "problems/sum/statement.pdf", "organizations/a/logo")
    for tool in (Tool.with_key(other, "admin"), Tool.of_team(ParticipantFactory(activity=other))):
        assert {refusal(tool.ask(path)) for path in own} == {404}
        tool.url = "/api/ccs/contests/unknown"
        unknown, tool.url = tool.ask().content, "/api/ccs/contests/cup"
        answers = [tool.ask(path) for path in ("", "access", "account", "state", "scoreboard", "event-feed", "teams", *own)]
        assert {one.content for one in (*answers, tool.patch(), tool.post("submissions"), tool.post("clarifications"))} == {unknown}


@pytest.mark.quick
def test_an_operator_cannot_make_a_key_that_reads_more_than_they_do(cup):
    for operator in (StaffFactory(role="judge"), StaffFactory(permissions=["contests.change_activity"])):
        assert logged_in(operator).post(KEYS, {"name": "mine", "role": "analyst"}).status_code == 403


def test_wrong_logins_and_addresses_get_the_standards_error(cup):
    cup.at("running")
    UserFactory(username="chief", password="secret", superuser=True)
    public, team = Tool(cup.activity), Tool.of_team(cup.ravens)
    assert team.get("account")["team_id"] == str(cup.ravens.id)
    cup.ravens.user.set_password("another")
    cup.ravens.user.save()

    assert {refusal(tool.ask()) for tool in (team, Tool(cup.activity, "chief", "secret"), Tool(cup.activity, "a\0", "b"))} == {401}
    assert {refusal(public.ask(path)) for path in ("account", "persons", "teams/1", "runs/x", f"submissions/{10**30}", "%00")} == {404}
    assert refusal(public.ask("scoreboard", group_id="x")) == refusal(public.ask("event-feed", since_id="1")) == 400
    assert refusal(public.post("teams")) == 405
    assert public.get("submissions", team_id="\0") == []


def test_the_freeze_hides_results_by_when_they_were_submitted(cup, clock):
    cup.at("running")
    early = cup.sent(cup.otters)
    clock.forward(hours=3.5)
    cup.judge("Accepted")
    late = judged_with(cup, DETAILS, verdict="Accepted")
    public, rival, team, jury = Tool(cup.activity), Tool.of_team(cup.otters), Tool.of_team(cup.ravens), Tool.with_key(cup.activity)

    for tool in (public, rival):
        assert [one["submission_id"] for one in tool.get("judgements")] == [str(early.number)]
        assert tool.get("runs") == tool.get(f"submissions/{late.number}")["files"] == []
        assert refusal(tool.ask(f"judgements/{late.number}-1")) == refusal(tool.ask(f"submissions/{late.number}/files")) == 404
    for tool in (team, jury):
        assert [run["judgement_type_id"] for run in tool.get("runs", judgement_id=f"{late.number}-1")] == ["AC", "WA"]
        assert [source.content for source in unzipped(tool.ask(f"submissions/{late.number}/files").content)] == [b"print(1)\n"]
    assert [row["score"]["total_time"] for row in team.get("scoreboard")["rows"]] == ["1:00:00.000", "0:00:00.000"]
    assert [len(tool.get("awards/gold-medal")["team_ids"]) for tool in (public, jury)] == [1, 2]


def test_feedback_and_a_hidden_scoreboard_limit_what_was_readable_before(cup):
    cup.at("running")
    judged_with(cup, DETAILS, props='{"timeMs":57}')
    public, team = Tool(cup.activity), Tool.of_team(cup.ravens)
    assert team.get("judgements")[0]["max_run_time"] == 0.057

    ContestOptions.objects.create(activity=cup.activity, feedback="verdict")
    assert team.get("runs") == []
    assert "max_run_time" not in team.get("judgements")[0]
    assert len(Tool.with_key(cup.activity).get("runs")) == 2

    Activity.objects.update(scoreboard_hidden=True)
    assert not {event["type"] for event in public.follow()} & {"submissions", "judgements", "runs", "awards"}
    assert public.get("scoreboard")["rows"] == []
    assert len(team.get("judgements")) == 1


@pytest.mark.quick
def test_only_a_team_that_started_its_window_reads_problems(cup):
    cup.at("running")
    part = cup.activity.rounds.get()
    WindowLength.objects.create(activity=cup.activity, round=part, minutes=60)
    PersonalTime.objects.create(activity=cup.activity, round=part, team=cup.ravens, started_at=database_now() - timedelta(minutes=10))
    cup.sent(cup.ravens)
    clarifications.announce(cup.activity, "Zebras have stripes.", by="user:1", about=part.assignments.get())
    clarifications.announce(cup.activity, "Mind the zebras.", by="user:1")

    assert Tool.of_team(cup.ravens).get("submissions")[0]["contest_time"].startswith("0:1")
    assert len(Tool.of_team(cup.ravens).get("clarifications")) == 2
    for tool in (Tool(cup.activity), Tool.of_team(cup.otters)):
        assert not {event["type"] for event in tool.follow()} & {"problems", "submissions", "clarifications"}
        assert str(cup.ravens.id) not in tool.known["teams"]


def test_a_late_submission_appears_just_before_the_end_once_it_counts(cup):
    cup.at("results shown")
    late, jury = cup.judged(cup.ravens, "Accepted"), Tool.with_key(cup.activity)
    assert jury.get("submissions") == Tool(cup.activity).get("judgements") == []

    include(late.id, by="user:1", reason="The network failed.")
    assert jury.get("submissions")[0]["contest_time"] == "3:59:59.999"


def test_only_readers_of_the_scoreboard_learn_who_takes_part(cup):
    cup.at("running")
    Participant.objects.update(affiliation="Hill School", groups=["Year 9"])
    public, team, jury = tools = Tool(cup.activity), Tool.of_team(cup.ravens), Tool.with_key(cup.activity)

    def known(tool):
        tool.follow()
        tool.assert_knows(tool.everything())
        return [sorted(one["name"] for one in tool.known[kind].values()) for kind in ("teams", "groups", "organizations")]

    everybody = [["Otters", "Ravens"], ["Year 9"], ["Hill School"]]
    assert list(map(known, tools)) == [everybody] * 3
    Activity.objects.update(scoreboard_hidden=True)
    assert list(map(known, tools)) == [[[], [], []], [["Ravens"], [], []], everybody]
    assert refusal(team.ask(f"teams/{cup.otters.id}")) == 404
    assert refusal(public.ask("scoreboard", group_id=jury.get("groups")[0]["id"])) == 400
    Activity.objects.update(scoreboard_hidden=False)
    assert list(map(known, tools)) == [everybody] * 3


@pytest.mark.quick
def test_languages_have_commands_and_problems_the_name_of_their_colour(cup):
    cup.at("running")
    Assignment.objects.update(color="#0000F0")
    tool = Tool(cup.activity)
    python = tool.get("languages/python3")

    assert python["compiler"] == {"command": "python3", "args": "-I -X int_max_str_digits=0 -m py_compile {files}"}
    assert python["runner"] == {"command": "python3", "args": "{files}"}
    assert tool.get("problems/sum")["color"] == "blue"


@pytest.mark.quick
def test_attachments_are_served_from_the_start_even_if_the_storage_lost_them(cup):
    cup.at("before")
    cup.new_version({"attachments/tools/try it #1.py": b"print(2)"})
    public, jury = Tool(cup.activity), Tool.with_key(cup.activity)
    (file,) = jury.get("problems/sum")["attachments"]
    assert file["filename"] == "tools_try it #1.py"
    assert refusal(public.client.get(f"/api/ccs/{file['href']}")) == refusal(jury.ask("problems/sum/attachments/other.py")) == 404

    cup.at("running")
    default_storage.delete(statement_of(ProblemVersion.objects.get(number=2)).attachments[0].path)
    assert public.client.get(f"/api/ccs/{file['href']}").getvalue() == b"print(2)"


@pytest.mark.quick
def test_the_final_state_stays_while_another_reader_compares_the_results(cup, monkeypatch):
    cup.at("results shown")
    cup.publish(winner="Otters")
    monkeypatch.setattr(publishing, "confirmed", lambda *_, **__: None)
    assert Tool(cup.activity).get("state")["finalized"]

    Activity.objects.update(penalty_minutes=7)
    assert Tool(cup.activity).get("state")["finalized"] is None

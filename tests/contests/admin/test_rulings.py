"""The jury disqualifies a team and sets verdicts by hand, and takes both back."""

from config.shared.database import database_now
from contests import publishing
from contests.models import Activity, ManualVerdict, Publication
from contests.scoreboard.board import board_of
from contests.standings import Scoring
from contests.submissions.erase import erase_participant
from contests.visibility.access import EVERYTHING, Role
from judging import queue
from judging.models import LedgerRecord
from tests.support.jobs.ledger import equal
from tests.support.pages.reading import texts, words
from tests.support.scenes.checker import checked, forged, publish
from tests.support.scenes.contests import program

DESK = "/admin/contest/cup/"
API = "/api/v1/activities/cup/"


def ranking(what="solved"):
    rows = board_of(Activity.objects.get(), EVERYTHING, now=database_now()).table.rows
    return [(row.team.name, getattr(row, what)) for row in rows]


def set_verdict(client, sent, verdict, points="", *, confirms=False):
    fields = {"verdict": verdict, "points": points, "reason": "Bad test"}
    return client.post(f"/admin/judging/submission/{sent.id}/set-verdict/", fields, confirms=confirms)


def test_a_disqualified_team_leaves_the_ranking_and_keeps_its_submissions(cup, client, admin, tmp_path):
    cup.at("running")
    sent, _ = cup.judged(cup.ravens, "Accepted"), cup.judged(cup.otters, "Accepted")
    team, acts, before = cup.browser(Role.TEAM), f"/admin/contests/participant/{cup.ravens.id}/", ranking()

    client.post(f"{acts}disqualify/", {"reason": "Used a phone"}, confirms=True)

    assert ranking() == [("Otters", 1)]
    assert "already disqualified" in words(client.post(f"{acts}disqualify/", {"reason": "Again"}))
    assert "disqualified your team. Used a phone" in words(team.get("/contests/cup"))
    assert texts(team.get("/contests/cup"), "section.submit") == []
    assert team.post(f"{API}problems/A/submissions", **program()).json()["code"] == "activity.disqualified"
    assert "Not counted: the team is disqualified" in words(client.get(f"{DESK}submissions/{sent.id}/"))
    document = publish(cup.activity)
    assert {team for award in document["awards"] for team in award["teams"]} == {str(cup.otters.id)}
    assert checked(document, tmp_path) == "equal: 1 team, 2 submissions\n"
    assert "list of disqualified teams" in checked(
        forged(document, lambda it: [one.pop("disqualified", 0) for one in it["teams"]]), tmp_path
    )

    client.post(f"{acts}reinstate/", {"reason": "Appeal upheld"}, confirms=True)

    assert ranking() == before
    assert publishing.superseded(Publication.objects.get()) == "superseded by changes since"
    assert [one.actor for one in LedgerRecord.objects.filter(data__table="disqualification")] == [f"user:{admin.pk}"] * 2


def test_a_verdict_by_hand_is_marked_everywhere_and_outlasts_a_rejudge(cup, client, tmp_path):
    cup.at("running")
    sent, team = cup.judged(cup.ravens, "Wrong answer"), cup.browser(Role.TEAM)
    cup.judged(cup.otters, "Wrong answer")
    before = ranking()

    set_verdict(client, sent, "Accepted", confirms=True)
    assert "does not change 1 verdict" in words(client.get(f"/admin/judging/submission/{sent.id}/rejudge/"))
    queue.rejudge(sent.id, by="user:1", reason="again")
    cup.judge("Runtime error")

    assert ranking() == [("Ravens", 1), ("Otters", 0)]
    assert "Set by the jury: “Bad test”" in words(team.get("/contests/cup"))
    told = team.get(f"{API}submissions/{sent.id}").json()
    assert (told["verdict"], told["byHand"], told["attempts"][0]["verdict"]) == ("Accepted", True, "Runtime error")
    assert "set by hand" in words(client.get(f"{DESK}balloons/"))
    assert "Runtime error overruled" in words(client.get(f"{DESK}submissions/{sent.id}/"))
    for kind, name in {"accepted": "Ravens", "manual": "Ravens", "rejected": "Otters"}.items():
        assert [row.team for row in client.get(f"{DESK}submissions/", {"kind": kind}).context["rows"]] == [name]
    document = publish(cup.activity)
    assert checked(document, tmp_path) == "equal: 2 teams, 2 submissions\n"
    invented = forged(document, lambda it: it["results"][1].update(byHand=True, verdict="Accepted", subtasks=[]))
    assert "set by hand is published as True; the ledger has False" in checked(invented, tmp_path)

    client.post(f"/admin/judging/submission/{sent.id}/restore-verdict/", {"reason": "The test was right"}, confirms=True)

    assert ranking() == before
    assert team.get(f"{API}submissions/{sent.id}").json()["verdict"] == "Runtime error"


def test_points_by_hand_combine_with_other_tries_only_by_subtask(cup, client, tmp_path):
    cup.activity.scoring = Scoring.SUBTASKS
    cup.at("running")
    cup.judged(cup.ravens, "Partial", score=60, props={"groupScores": [0, 60]})
    unjudged = cup.sent(cup.ravens)

    refusals = {"nan": "Write a number", "-1": "Write a number", "1+2+3": "the 2 subtasks.", "": "Say how many"}
    for points, refusal in refusals.items():
        assert refusal in words(set_verdict(client, unjudged, "Partial", points))
    assert not ManualVerdict.objects.exists()
    for points, total in {"70": 70, "12,5 + 0": 72.5}.items():
        set_verdict(client, unjudged, "Partial", points, confirms=True)
        assert ranking("score")[0] == ("Ravens", total)
        document = publish(cup.activity)
        assert float(document["standings"][0]["score"]) == total
        assert checked(document, tmp_path).endswith("equal: 2 teams, 2 submissions\n")


def test_the_freeze_hides_a_verdict_by_hand_and_a_team_with_rulings_can_be_erased(cup, client):
    cup.at("frozen")
    sent, public = cup.judged(cup.ravens, "Wrong answer"), cup.browser(Role.PUBLIC)
    before = texts(public.get("/contests/cup/scoreboard"), "tbody tr")

    set_verdict(client, sent, "Accepted", confirms=True)
    assert texts(public.get("/contests/cup/scoreboard"), "tbody tr") == before != []
    client.post(f"/admin/contests/participant/{cup.ravens.id}/disqualify/", {"reason": "Used a phone"}, confirms=True)
    erase_participant(cup.ravens.id, by="user:1", reason="asked for it")

    assert ranking() == [("Otters", 0)]
    assert "Only a team's submission" in words(set_verdict(client, sent, "Accepted"))
    equal()

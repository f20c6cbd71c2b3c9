"""Results as tables, and published with their awards."""

import csv
import io
import json
import zipfile
from datetime import timedelta

from openpyxl import load_workbook

from config.shared.database import database_now
from contests import publishing
from contests.admin.shared.csv_table import csv_table
from contests.models import Activity, Clarification, Participant, TeamProfile
from contests.standings import Scoring
from contests.standings.awards import Medals
from contests.submissions import rulings
from contests.visibility.access import Role
from judging import queue, rejudging
from judging.queue.background.rejudgings import work_off
from judging.text import instant
from tests.support.pages.reading import texts, words
from tests.support.scenes.checker import checked, forged, publish
from tests.support.scenes.operators import client

__all__ = ["client"]

DESK = "/admin/contest/cup/"


def from_zip(client, name):
    return zipfile.ZipFile(io.BytesIO(client.get(f"{DESK}everything.zip").getvalue())).read(name).decode()


def end_now():
    Activity.objects.update(closes_at=database_now(), freeze_at=None, thaw_at=None)


def test_the_table_has_logins_and_points_and_its_text_stays_text(cup, client, staff):
    cup.activity.scoring = Scoring.BEST
    cup.at("frozen")
    Participant.objects.filter(id=cup.ravens.id).update(name="=1+1", affiliation="Łódź", groups=["#N/A"])
    rulings.set_verdict(cup.sent(cup.ravens).id, verdict="Partial", points=[12.5], max_score=100, by="user:1", reason="appeal")
    rulings.disqualify(cup.otters.id, by="user:1", reason="copied")

    assert client.get(f"{DESK}results.csv").content.decode().splitlines() == [
        "\ufeffplace,team,login,affiliation,groups,points,A,notes",
        "1,'=1+1,ravens,Łódź,#N/A,12.5,12.5,verdict set by hand: A",
        ",Otters,otters,,,,,disqualified",
    ]
    row = load_workbook(io.BytesIO(client.get(f"{DESK}results.xlsx").content)).active[2]
    assert [cell.value for cell in row[:6]] == [1, "=1+1", "ravens", "Łódź", "#N/A", 12.5]
    assert "".join(cell.data_type for cell in row) == "nssssnns"
    assert staff("judging.view_submission").get(f"{DESK}results.csv").status_code == 403


def test_every_column_of_everything_has_its_own_value(cup, client):
    cup.at("running")
    Participant.objects.filter(id=cup.ravens.id).update(number=7, affiliation="River school", seat="B4", groups=["East", "Juniors"])
    Participant.objects.filter(id=cup.otters.id).update(number=8, ranked=False)
    TeamProfile.objects.create(team=cup.ravens, label="R1", icpc_id="870001", country="POL", external_id="cds-7")
    wrong = cup.judged(cup.ravens, "Wrong answer")
    right = cup.judged(cup.ravens, "Wrong answer")
    rulings.set_verdict(right.id, verdict="Accepted", points=[], max_score=None, by="user:1", reason="appeal")
    asked = Clarification.objects.create(activity=cup.activity, team=cup.ravens, question="Is n even?", answer="No comment.")
    archive = zipfile.ZipFile(io.BytesIO(client.get(f"{DESK}everything.zip").getvalue()))

    def table(name):
        return list(csv.reader(io.StringIO(archive.read(name).decode("utf-8-sig"))))

    minutes = str((right.created_at - cup.activity.opens_at) // timedelta(minutes=1) + 20)
    assert table("scoreboard.csv") == [
        ["place", "team", "solved", "minutes", "A"],
        ["1", "Ravens", "1", minutes, "solved"],
        ["", "Otters", "0", "0", ""],
    ]
    assert table("results.csv") == [
        ["place", "team", "login", "affiliation", "groups", "solved", "minutes", "A", "notes"],
        ["1", "Ravens", "ravens", "River school", "East, Juniors", "1", minutes, "1", "verdict set by hand: A"],
        ["", "Otters", "otters", "", "", "0", "0", "0", "guest"],
    ]
    assert table("teams.csv") == [
        ["number", "team", "affiliation", "login", "seat", "label", "icpc id", "country", "guest", "group", "group"],
        ["7", "Ravens", "River school", "ravens", "B4", "R1", "870001", "POL", "", "East", "Juniors"],
        ["8", "Otters", "", "otters", "", "", "", "", "yes", "", ""],
    ]
    asked.refresh_from_db()
    assert table("clarifications.csv") == [
        ["asked", "team", "question", "answer"],
        [instant(asked.asked_at), "Ravens", "Is n even?", "No comment."],
    ]

    heading, newer, older = table("submissions.csv")
    assert heading[:7] == ["folder", "contest time", "team", "problem", "language", "verdict", "counts"]
    assert heading[7:] == ["why not", "set by hand because", "from replaced tests", "wait in seconds"]
    assert newer[2:10] == ["#7 Ravens", "A", "Python 3", "Accepted", "yes", "", "appeal", ""]
    assert older[2:10] == ["#7 Ravens", "A", "Python 3", "Wrong answer", "yes", "", "", ""]
    assert older[0] == f"s{wrong.number}-A-7_Ravens"
    assert older[1].startswith("1:")
    assert older[10].isdigit()


def test_headings_stay_text_and_no_other_separator_starts_a_cell():
    table = csv_table(["=1+1: A", "team"], [[-1, "x;=1+1"], [2, "x\t=1+1"]])

    assert list(csv.reader(io.StringIO(table))) == [["'=1+1: A", "team"], ["-1", "x;=1+1"], ["2", "x\t=1+1"]]
    assert table.splitlines()[1:] == ['-1,"x;=1+1"', '2,"x\t=1+1"']


def test_the_list_of_submissions_says_what_does_not_count_and_why(cup, client):
    cup.at("running")
    cup.judged(cup.ravens, "Accepted")
    Activity.objects.update(opens_at=database_now())
    cup.judged(cup.ravens, "Accepted")
    cup.judged(cup.otters, "Accepted")
    rulings.disqualify(cup.otters.id, by="user:1", reason="copied")
    end_now()
    cup.activity.refresh_from_db()
    cup.judged(cup.ravens, "Accepted")

    assert [(row["counts"], row["why not"]) for row in csv.DictReader(io.StringIO(from_zip(client, "submissions.csv")))] == [
        ("no", "sent after the end"),
        ("no", "the team is disqualified"),
        ("yes", ""),
        ("no", "sent outside the contest's time"),
    ]


def test_awards_are_published_and_results_are_final_once_nothing_is_open(cup, client, tmp_path, monkeypatch):
    monkeypatch.setattr("contests.submissions.submit.LONGEST_UPLOAD", timedelta())
    cup.at("running")
    Participant.objects.filter(id=cup.ravens.id).update(affiliation="Lake School", groups=["North"])
    Participant.objects.filter(id=cup.otters.id).update(number=7, penalty_minutes=30)
    TeamProfile.objects.create(team=cup.ravens, icpc_id="4711")
    minutes = [(cup.judged(team, "Accepted").created_at - cup.activity.opens_at).seconds // 60 for team in (cup.ravens, cup.otters)]
    Clarification.objects.create(activity=cup.activity, team=cup.otters, question="Is test 3 right?")
    end_now()
    public, address = cup.browser(Role.PUBLIC), f"/admin/contests/activity/{cup.activity.id}/publish/"
    form = {"reason": "over", "gold": 1, "silver": 0, "bronze": 0, "extra_bronze": 1}

    assert "Tick this" in words(client.post(address, form))
    boards = {"/contests/cup/scoreboard": public, "/contests/cup/hall": public, "/admin/contest/cup/scoreboard/": client}
    assert all("not final" in words(reader.get(board)) for board, reader in boards.items())
    client.post(address, form | {"despite_unanswered": "on"})
    assert texts(public.get("/contests/cup/results"), "h1") == ["Provisional results"]
    assert all("not final" in words(reader.get(board)) for board, reader in boards.items())
    Clarification.objects.update(answer="Yes", answered_at=database_now())
    client.post(address, {"reason": "answered"})

    assert not any("not final" in words(reader.get(board)) for board, reader in boards.items())
    assert texts(public.get("/contests/cup/results"), "td:nth-child(2)") == [
        "Ravens Lake School Gold medal Highest honors First to solve: A Group winner: North",
        "Otters the jury added 30 min Bronze medal Highest honors",
    ]
    made = publishing.newest(cup.activity)
    tsv = (
        f"results\t1\n4711\t1\tGold Medal\t1\t{minutes[0]}\t{minutes[0]}\tNorth\n7\t2\tBronze Medal\t1\t{minutes[1] + 30}\t{minutes[1]}\t\n"
    )
    assert client.get(f"/admin/contests/publication/{made.id}/results.tsv").text == from_zip(client, "results.tsv") == tsv
    document = json.loads(made.document)
    assert checked(document, tmp_path) == "equal: 2 teams, 2 submissions\n"
    assert "an award is published as" in checked(document | {"awards": document["awards"][1:]}, tmp_path)
    assert "not the file that was published" in checked(forged(document, lambda it: it["medals"].update(gold=2)), tmp_path)


def test_the_settings_give_the_numbers_of_medals_before_anything_is_published(cup, client):
    cup.at("before")
    form = {"title": "Cup", "scoring": "icpc", "penalty_minutes": 20, "time_zone": "UTC"}

    client.post(f"{DESK}settings/", form | {"gold_medals": 1, "silver_medals": ""})

    assert publishing.medals_of(Activity.objects.get()) == Medals(1, 0, 4)


def test_the_checker_accepts_only_the_judging_that_counted(cup, tmp_path):
    cup.at("running")
    sent = cup.judged(cup.ravens, "Accepted")
    first = publish(cup.activity)
    for verdict in ("Wrong answer", "Accepted"):
        queue.rejudge(sent.id, by="user:1", reason="again")
        cup.judge(verdict)
    queue.void(sent.jobs.get(attempt=3).id, by="user:1", reason="broken machine")
    rejudging.begin([sent.id], by="user:1", wanted=rejudging.Wanted(reason="new tests", aside=True))
    work_off()
    cup.judge("Accepted")
    document = publish(cup.activity)
    [result] = document["results"]

    assert checked(document, tmp_path) == "equal: 2 teams, 1 submission\n"
    assert "another job counts since these results were published\nequal" in checked(first, tmp_path)
    others = [result | {"job": str(job.id), "verdict": "Accepted"} for job in sent.jobs.exclude(attempt=2)]
    unjudged = {name: value for name, value in result.items() if name not in {"job", "verdict"}}
    for other in (*others, unjudged):
        assert "the job that counts is published as" in checked(document | {"results": [other]}, tmp_path)
    assert "listed twice" in checked(document | {"results": [result, result]}, tmp_path)


def test_the_checker_proves_subtask_points_with_the_runners_reports(cup, client, tmp_path):
    cup.activity.scoring = Scoring.SUBTASKS
    cup.at("running")
    job = str(cup.judged(cup.ravens, "Partial", score=40, props={"groupScores": [40, 0]}).jobs.get().id)
    document, reports = publish(cup.activity), tmp_path / "reports.json"
    reports.write_text(from_zip(client, "reports.json"))
    moved = document | {"subtasks": {job: [0, 40]}}

    assert "note: the points of subtasks were taken as published" in checked(document, tmp_path)
    assert checked(document, tmp_path, "--reports", reports) == "equal: 2 teams, 1 submission\n"
    assert "published as [0, 40]; the ledger has [40, 0]" in checked(moved, tmp_path, "--reports", reports)
    reports.write_text(reports.read_text().replace("[40,0]", "[0,40]"))
    assert "the digest of the report" in checked(moved, tmp_path, "--reports", reports)

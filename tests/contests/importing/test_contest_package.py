"""A contest that another contest system has exported is imported: first it is shown, then it is saved."""

import io
import json
import zipfile
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone
from PIL import Image

from contests.demo.packages import package
from contests.models import Activity, Assignment, Participant, VersionOrigin
from contests.pools.routing import assign
from contests.problems import packages
from contests.problems import packages as problem_packages
from judging.models import Problem, StoredFile
from tests import factories
from tests.factories import ActivityFactory, UserFactory
from tests.support.pages.reading import attributes, words
from tests.support.scenes.operators import client

__all__ = ["client"]

pytestmark = pytest.mark.django_db
START = (timezone.now() + timedelta(days=3)).replace(microsecond=0)
CONTEST = {
    "id": "nordic",
    "name": "Nordic Final",
    "start_time": START.isoformat(),
    "duration": "5:00:00.000",
    "scoreboard_freeze_duration": "1:00:00.000",
    "penalty_time": 10,
}
PROBLEMS = [
    {"id": "ferry", "label": "F", "name": "Alpine Ferry", "ordinal": 1, "rgb": "#112233"},
    {"id": "gulls", "label": "C", "name": "Counting Gulls", "ordinal": 0},
    {"id": "lost", "label": "X", "name": "Lost", "ordinal": 2},
]
TEAMS: list[dict[str, Any]] = [
    {"id": "17", "label": "17", "name": "Null Pointers", "organization_id": "oslo", "group_ids": ["no", "uni"]},
    {
        "id": "18",
        "label": "18",
        "name": "Bit Herring",
        "organization_id": "bergen",
        "group_ids": ["no"],
        "location": {"description": "B 12"},
    },
    {"id": "99", "label": "99", "name": "Jury", "hidden": True},
]
NAMED = {
    "organizations": [{"id": "oslo", "name": "Oslo", "formal_name": "University of Oslo"}, {"id": "bergen", "name": "Bergen"}],
    "groups": [{"id": "no", "name": "Norway"}, {"id": "uni", "name": "Universities"}],
    "accounts": [{"id": "a", "username": "null-1", "password": "sea-and-mountains", "type": "team", "team_id": "17"}],
}


@pytest.fixture
def contest():
    """A contest that was only just made, and two accounts from another one."""
    UserFactory(username="team18")
    UserFactory(username="null-1")
    start = timezone.now() + timedelta(days=1)
    return ActivityFactory(slug="final", opens_at=start, closes_at=start + timedelta(hours=4))


def zipped(**changed):
    """Return the ZIP. A changed file of None is left out; a text stands in it as it is."""
    files = {"contest": CONTEST, "problems": PROBLEMS, "teams": TEAMS, **NAMED} | changed
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, document in files.items():
            if document is not None:
                text = document if isinstance(document, str) else json.dumps(document)
                archive.writestr(name.replace("__", ".") if "__" in name else f"{name}.json", text)
        with zipfile.ZipFile(io.BytesIO(package("lakes/A"))) as ferry:
            for name in ferry.namelist():
                archive.writestr(f"problems/ferry/{name}", ferry.read(name))
            archive.writestr("problems/ferry/problem.yaml", "name: Alpine Ferry\n") if "problem.yaml" not in ferry.namelist() else None
        archive.writestr("problems/gulls.zip", package("lakes/C"))
    return content.getvalue()


def choose(client, contest, content):
    file = SimpleUploadedFile("nordic.zip", content, content_type="application/zip")
    return client.post(address(contest), {"file": file})


def address(contest):
    return f"/admin/contests/activity/{contest.id}/import-package/"


def test_a_past_start_opens_later_parts_only_after_a_yes_to_all(client, contest):
    now = timezone.now()
    Activity.objects.update(opens_at=now + timedelta(days=1), closes_at=now + timedelta(days=3))
    contest.rounds.all().delete()
    day_2 = factories.RoundFactory(activity=contest, position=2, opens_at=now + timedelta(days=2))
    assign(day_2, factories.ProblemFactory(), slug="Z", position=1)
    past = CONTEST | {"start_time": (now - timedelta(hours=30)).isoformat(), "duration": "48:00:00"}
    shown = choose(client, contest, zipped(contest=past, problems=None))
    fields = {"kept": shown.context["form"]["kept"].value(), "past_start": "on"}

    from_page = client.post(address(contest), fields | {"background": "True"})

    assert from_page.status_code == 422
    assert "would open later parts" in words(from_page)
    assert Activity.objects.get().opens_at > now

    client.post(address(contest), fields | {"anyway": "on"})

    assert Activity.objects.get().opens_at < now


def test_the_preview_names_a_problem_that_was_edited_on_the_site(client, contest):
    client.post(address(contest), {"kept": choose(client, contest, zipped()).context["form"]["kept"].value()})
    assert "edited on this site" not in words(choose(client, contest, zipped()))
    edited = packages.read(io.BytesIO(package("lakes/B")), name="gulls.zip")
    kept = packages.keep(io.BytesIO(package("lakes/B")), name="gulls.zip")
    packages.replace(Assignment.objects.get(slug="C"), replace(edited, digest="edited", is_typed=True), kept)
    assert "edited on this site" not in words(choose(client, contest, zipped()))

    VersionOrigin.objects.update(is_typed=True)

    assert "was written or edited on this site" in words(choose(client, contest, zipped()))


def test_a_contest_is_shown_and_then_imported_whole(client, contest):
    shown = choose(client, contest, zipped())
    seen = words(shown)

    assert "Nordic Final" in seen
    assert "2 problems C Counting Gulls, F Alpine Ferry" in seen
    assert "Not in the ZIP: the packages of X Lost." in seen
    assert "2 teams Null Pointers, Bit Herring" in seen
    assert "1 hidden team left out." in seen
    assert "1 login known from other contests" in seen
    assert not Assignment.objects.exists()

    answer = client.post(address(contest), {"kept": shown.context["form"]["kept"].value()})

    contest.refresh_from_db()
    assert (contest.title, contest.opens_at, contest.closes_at) == ("Nordic Final", START, START + timedelta(hours=5))
    assert (contest.freeze_at, contest.penalty_minutes) == (START + timedelta(hours=4), 10)
    assert list(Assignment.objects.order_by("position").values_list("slug", "color")) == [("C", ""), ("F", "#112233")]
    teams = Participant.objects.order_by("number").values_list("number", "name", "affiliation", "seat", "groups", "user__username")
    assert list(teams) == [
        (17, "Null Pointers", "University of Oslo", "", ["Norway", "Universities"], "null-1"),
        (18, "Bit Herring", "Bergen", "B 12", ["Norway"], "final-18"),
    ]
    assert "Nordic Final has the times, problems and teams of the package" in words(answer)
    assert not StoredFile.objects.filter(name="contest.zip").exists(), "it may hold passwords"


def test_a_problem_that_is_refused_at_the_end_leaves_the_contest_as_it_was(client, contest):
    """The second problem's file has the name of one that is in the contest in another format."""
    problem_packages.add(contest, io.BytesIO(package("lakes/A")), name="ferry.zip")
    Problem.objects.update(problem_type="icpc@1")
    shown = choose(client, contest, zipped())

    answer = client.post(address(contest), {"kept": shown.context["form"]["kept"].value()})

    assert "It is in another format than the package of problem A." in words(answer)
    assert Activity.objects.get().title == "Final"
    assert Problem.objects.count() == Assignment.objects.count() == 1
    assert not Participant.objects.exists()


def test_a_team_without_an_account_is_found_again_with_all_its_groups(client, contest):
    for _ in range(2):
        shown = choose(client, contest, zipped(accounts=None))
        client.post(address(contest), {"kept": shown.context["form"]["kept"].value()})

    teams = Participant.objects.order_by("number").values_list("user__username", "groups")
    assert list(teams) == [("final-17", ["Norway", "Universities"]), ("final-18", ["Norway"])]


def test_the_yaml_of_older_systems_is_read_too(client, contest):
    document = f"""
name: Old Final
start-time: {START:%Y-%m-%d %H:%M:%S}+00:00
duration: 5:00:00
scoreboard-freeze: 4:00:00
penalty: 20
problemset:
- {{letter: Q, short-name: ferry, color: red, rgb: '#FF0000'}}
"""
    shown = choose(client, contest, zipped(contest=None, problems=None, teams=None, contest__yaml=document))
    client.post(address(contest), {"kept": shown.context["form"]["kept"].value()})

    contest.refresh_from_db()
    assert (contest.title, contest.opens_at, contest.freeze_at) == ("Old Final", START, START + timedelta(hours=4))
    assert Assignment.objects.get().slug == "Q"


def test_a_scoreboard_that_would_freeze_after_the_end_never_freezes(client, contest):
    document = {**CONTEST, "scoreboard_freeze_duration": None, "scoreboard_freeze": "9:00:00"}

    shown = choose(client, contest, zipped(contest=document))
    client.post(address(contest), {"kept": shown.context["form"]["kept"].value()})

    contest.refresh_from_db()
    assert (contest.title, contest.freeze_at) == ("Nordic Final", None)


def test_a_start_that_is_over_leaves_the_contest_s_own(client, contest):
    before = contest.opens_at

    shown = choose(client, contest, zipped(contest=CONTEST | {"start_time": "2020-01-01T10:00:00Z"}))
    client.post(address(contest), {"kept": shown.context["form"]["kept"].value()})

    contest.refresh_from_db()
    assert (contest.opens_at, contest.closes_at) == (before, before + timedelta(hours=5))


@pytest.mark.parametrize(
    ("changed", "refusal"),
    [
        ({"contest": None}, "It has no contest.json or contest.yaml."),
        ({"contest": "{"}, "contest.json is not JSON"),
        ({"contest": []}, "contest.json must hold one contest"),
        ({"contest": CONTEST | {"duration": "long"}}, "duration must be hours, minutes and seconds"),
        ({"contest": CONTEST | {"penalty_time": [1]}}, "penalty_time must be hours, minutes and seconds"),
        ({"contest": CONTEST | {"penalty_time": "600:00:00"}}, "penalty_time must be at most 10:00:00."),
        ({"contest": CONTEST | {"start_time": "9999-12-31T23:00:00Z"}}, "start_time must be a date and time"),
        ({"contest": CONTEST | {"start_time": "soon"}}, "start_time must be a date and time"),
        ({"contest": CONTEST | {"start_time": 7}}, "start_time must be a date and time"),
        ({"teams": {"id": 1}, "problems": None}, "teams.json must hold a list of objects."),
        ({"teams": [1]}, "teams.json must hold a list of objects."),
        ({"contest": CONTEST | {"duration": 5}}, "duration must be hours, minutes and seconds"),
        ({"teams": [*TEAMS, {"id": "17", "label": "17", "name": "Twin"}]}, "Twin: "),
        ({"teams": [{"id": [], "label": {}, "name": None, "group_ids": 5}]}, "Team 1 of the list has no name."),
        ({"problems": [{"ordinal": "x", "rgb": 5, "label": "../x", "name": {}}]}, ""),
    ],
)
def test_what_is_wrong_is_said_and_nothing_is_saved(client, contest, changed, refusal):
    answer = choose(client, contest, zipped(**changed))

    assert answer.status_code == (422 if refusal else 200)
    assert refusal in words(answer)
    assert not Participant.objects.exists()
    assert Activity.objects.get().title == "Final"
    assert StoredFile.objects.exists() is (refusal == ""), "what is refused may hold passwords, and is not kept"


@pytest.mark.parametrize(
    "changed",
    [
        {"contest": CONTEST | {"name": "Final\x00 \ud800"}},
        {"groups": [{"id": "no", "name": "Norway"}, {"id": "uni", "name": "U\x00" * 99}]},
        {"problems": [PROBLEMS[0] | {"name": "Ferry \ud800"}]},
        {"teams": [TEAMS[1] | {"name": "Herring \ud800\x00"}]},
    ],
)
def test_texts_that_no_table_can_hold_are_mended(client, contest, changed):
    shown = choose(client, contest, zipped(**changed))

    answer = client.post(address(contest), {"kept": shown.context["form"]["kept"].value()})

    assert "has the times, problems and teams of the package" in words(answer)
    assert not StoredFile.objects.filter(name="contest.zip").exists(), "it may hold passwords"


def test_a_problem_that_cannot_be_used_is_named(client, contest):
    content = io.BytesIO(zipped())
    with zipfile.ZipFile(content, "a") as archive:
        archive.writestr("problems/lost.zip", b"no zip")

    assert "Problem X, Lost: It is not a ZIP file." in words(choose(client, contest, content.getvalue()))


@pytest.mark.parametrize("kept", ["", "x", "../../etc/passwd"])
def test_only_a_file_that_was_shown_is_imported(client, contest, kept):
    other = factories.stored_file(zipped())

    for named in (kept, str(other.id)):
        assert "Choose a ZIP file." in words(client.post(address(contest), {"kept": named}))


def test_a_contest_that_has_begun_is_left_alone(client, contest):
    shown = choose(client, contest, zipped())
    Activity.objects.update(opens_at=timezone.now() - timedelta(minutes=1))

    answer = client.post(address(contest), {"kept": shown.context["form"]["kept"].value()})

    assert "Teams know the problems by their letters now." in words(answer)
    assert Activity.objects.get().title == "Final"


SUM = {"problem.yaml": "license: cc0", "data/secret/1.in": "1 2\n", "data/secret/1.ans": "3\n"}


def archive_of(files):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, file in files.items():
            archive.writestr(name, file if isinstance(file, str | bytes) else json.dumps(file))
    return content.getvalue()


def below(folder, files):
    return {f"{folder}/{name}": file for name, file in files.items()}


def picture(form):
    content = io.BytesIO()
    Image.new("RGB", (320, 320), "teal").save(content, form)
    return content.getvalue()


def imported(client, contest, files):
    """Import the files, and return the words of the preview."""
    shown = choose(client, contest, archive_of(files))
    assert "Import all of this" in words(shown), words(shown)
    client.post(address(contest), {"kept": shown.context["form"]["kept"].value()})
    contest.refresh_from_db()
    return words(shown)


@pytest.mark.parametrize(
    "files",
    [SUM, SUM | {".timelimit": "1"}, {"package.zip": archive_of(SUM)}, SUM | {"attachments/a.zip": archive_of({"tool.py": "1"})}],
    ids=["no limit", "own limit", "zipped", "attachment"],
)
def test_a_problem_gets_what_the_contest_says_of_it(client, contest, files):
    listed = {"id": "a", "name": "Tides", "rgb": "#00f", "time_limit": 3.5, "memory_limit": 256, "package": [{"filename": "package.zip"}]}
    folder = below("problems/a", files | {"statement.pdf": picture("PDF")})

    imported(client, contest, {"contest.json": CONTEST, "problems.json": [listed], **folder})

    task = Assignment.objects.get()
    assert (task.problem.title, task.color, task.statement_pdfs.get().file.name) == ("Tides", "#0000FF", "statement.pdf")
    assert json.loads(task.lane.config) == {"limits": {"timeMs": 3500, "memoryBytes": 256 << 20}}


def test_a_problems_warning_keeps_its_record_while_the_director_reads_the_preview(client, contest):
    folder = {"1.in": "1 2\n", "1.out": "3\n", "statement.md": "# Sum\n\nThe robot's memory limit is 64 MB. Add.\n"}

    imported(client, contest, {"contest.json": CONTEST, "problems.json": [{"id": "a", "name": "Sum"}], **below("problems/a", folder)})

    [record] = [one for one in VersionOrigin.objects.get().findings.values() if "64 MB" in one["detail"]]
    assert (record["gravity"], record["basis"]) == ("warning", "text")


def test_rules_and_teams_are_kept_and_the_rest_is_named(client, contest):
    thaw, university = START + timedelta(hours=7), "Institute" + " of the Sea" * 10
    rules = {"scoreboard_type": "score", "scoreboard_thaw_time": thaw.isoformat(), "main_scoreboard_group_id": "no", "banner": [1]}
    owls = {"id": "1", "label": "A7", "icpc_id": "88", "name": "Owls", "group_ids": ["no"], "organization_id": "sea"}
    files = {
        "contest.json": CONTEST | rules,
        "teams.json": [owls, {"id": "640221", "name": "Visitors"}],
        "organizations.json": [{"id": "sea", "formal_name": university, "country": "NOR"}],
        "organizations/sea/logo.320x320.jpg": picture("JPEG"),
        "accounts.yaml": "- {username: owls, password: 01234567, team_id: 1}\n- {username: jury1, type: judge}\n"
        "- {username: visitors, password: two  spaces, team_id: 640221}",
        "languages.json": [],
    }

    seen = imported(client, contest, files)

    first, second = Participant.objects.order_by("name")
    assert all(word in seen for word in ("jury1", "languages.json", "banner", "easy to guess"))
    assert (contest.scoring, contest.thaw_at) == ("best", thaw)
    assert (first.profile.label, first.profile.icpc_id, first.ranked, second.profile.label, second.ranked) == (
        "A7",
        "88",
        True,
        "640221",
        False,
    )
    assert first.user.check_password("01234567")
    assert second.user.check_password("two  spaces")
    Activity.objects.update(opens_at=timezone.now() - timedelta(minutes=1))
    board = client.get("/contests/final/scoreboard")
    assert f"{university} · NOR" in words(board)
    (logo,) = attributes(board, ".team img", "src")
    assert Image.open(io.BytesIO(client.get(logo).getvalue())).size == (160, 160)
    assert "logos/1.png" in zipfile.ZipFile(io.BytesIO(client.get("/admin/contest/final/everything.zip").getvalue())).namelist()
    client.logout()
    assert client.get(logo).status_code in {302, 404}


def test_a_folder_of_pc2_with_tsv_files_is_imported(client, contest):
    start = contest.opens_at
    files = {
        "contest.yaml": "name: Coast Cup\nstart-time: 2018-11-03 9:00:00 CST\nduration: 3:00",
        "teams.tsv": "teams\t1\n4\t\t9\tOwls\tPort College\tPC\tNOR\n",
        "groups.tsv": "groups\t1\n9\tCoast\n",
        "problemset.yaml": "problems: [{letter: K, short-name: sum}]",
    }

    assert "start_time is not used" in imported(client, contest, below("config", files | below("sum", SUM)))

    assert (contest.opens_at, contest.closes_at) == (start, start + timedelta(hours=3))
    assert list(Participant.objects.values_list("number", "affiliation", "groups")) == [(4, "Port College", ["Coast"])]
    assert Assignment.objects.get().slug == "K"


@pytest.mark.parametrize("has_times", [False, True])
def test_a_contest_of_cms_is_imported(client, contest, has_times):
    end = START + timedelta(hours=2) if has_times else contest.closes_at
    times = {"start": int(START.timestamp()), "stop": int(end.timestamp())} if has_times else {}
    document = {"name": "oi", "description": "Olympiad", "tasks": ["sum"], "users": [{"username": "u1", "password": "p1"}], **times}
    settings = {"name": "sum", "title": "Sum", "time_limit": 1, "memory_limit": 256, "n_input": 1, "infile": "", "outfile": ""}
    task = {"task.yaml": settings, "input/input0.txt": "1 2\n", "output/output0.txt": "3\n"}

    assert "too short" in imported(client, contest, {"contest.yaml": document, **below("sum", task)})

    assert (contest.title, contest.closes_at, contest.scoring) == ("Olympiad", end, "subtasks")
    assert (Assignment.objects.get().problem.title, Participant.objects.get().user.username) == ("Sum", "u1")


def test_a_start_may_name_its_time_zone(client, contest):
    imported(client, contest, {"contest.json": CONTEST | {"start_time": f"{START.year + 1}-07-01 10:00:00 Asia/Tokyo"}})

    assert contest.opens_at.isoformat() == f"{START.year + 1}-07-01T01:00:00+00:00"

"""The pages of one contest, from its first ZIP file to its last: what a director sees, and what each role may do."""

import csv
import io
import re
import zipfile
from datetime import UTC, datetime, timedelta
from urllib.parse import unquote

import pytest
from django.contrib.auth.models import User
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from contests.demo.packages import package
from contests.models import Activity, Assignment, Clarification, Participant
from contests.pools import routing
from judging.models import Problem, PromiseState, Submission, VerificationItem
from tests import factories
from tests.factories import ActivityFactory, ParticipantFactory, RoundFactory, StaffFactory, Work, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.ledger import damage
from tests.support.pages.reading import OTHER_DAY, elements, links, words
from tests.support.pages.site import with_statements

pytestmark = pytest.mark.django_db
DESK = "/admin/contest/finals/"
NOON = datetime(2026, 11, 30, 12, tzinfo=UTC)


@pytest.fixture
def contest():
    """A contest that starts tomorrow."""
    start = timezone.now() + timedelta(days=1)
    return ActivityFactory(slug="finals", opens_at=start, closes_at=start + timedelta(hours=5))


@pytest.fixture
def running(contest):
    """The same, begun an hour ago, with a problem and a team: (contest, assignment, team)."""
    Activity.objects.filter(id=contest.id).update(opens_at=timezone.now() - timedelta(hours=1))
    contest.refresh_from_db()
    task = routing.assign(RoundFactory(activity=contest), factories.work().problem, slug="A")
    team = ParticipantFactory(activity=contest, user__username="blue", name="Blue", number=17)
    return contest, task, team


def zipped(name, letter="A", **files):
    content = io.BytesIO(package(f"lakes/{letter}"))
    with zipfile.ZipFile(content, "a") as archive:
        for path, text in files.items():
            archive.writestr(path.replace("__", "/").replace("_", "."), text)
    return SimpleUploadedFile(name, content.getvalue(), content_type="application/zip")


def drop(client, *files):
    return client.post(f"{DESK}problems/add", {"package": list(files)})


def letters():
    return list(Assignment.objects.order_by("position").values_list("slug", "problem__title"))


def hired(role, name="ann"):
    return logged_in(StaffFactory(username=name, password="secret", role=role))


def test_dropped_packages_become_problems_with_letters_in_the_order_of_their_names(client, contest):
    drop(client, zipped("drift-ice.zip", "D"), zipped("alpine-ferry.zip"))

    assert letters() == [("A", "Alpine Ferry"), ("B", "Drift Ice")]
    assert "1 s" in words(client.get(f"{DESK}problems/"))


@pytest.mark.exhaustive
def test_a_package_that_cannot_be_used_is_named_with_its_fault_until_it_is_dropped_again(client, contest):
    drop(client, zipped("ferry.zip", tests__9a_in="1"), SimpleUploadedFile("notes.zip", b"no zip"))
    before = words(client.get(DESK))
    drop(client, zipped("ferry.zip"))
    client.post(f"{DESK}problems/leave-out", {"file": "notes.zip"})

    assert "ferry.zip cannot be used: " in before
    assert "tests/9a.in: has no .out beside it" in before
    assert "notes.zip cannot be used: It is not a ZIP file." in before
    assert "cannot be used" not in words(client.get(DESK))
    assert letters() == [("A", "Ferry")]


@pytest.mark.exhaustive
def test_a_zip_that_is_dropped_again_replaces_its_problem_until_the_start(client, contest):
    drop(client, zipped("ferry.zip"))
    drop(client, zipped("ferry.zip", statement_fr_md="Un bac"))
    replaced = Problem.objects.get().versions.count()
    Activity.objects.update(opens_at=timezone.now())
    drop(client, zipped("ferry.zip"))

    assert replaced == 2
    assert "The contest has begun." in words(client.get(f"{DESK}problems/"))
    assert Problem.objects.get().versions.count() == 2


@pytest.mark.exhaustive
@pytest.mark.parametrize(("from_now", "said"), [((-1, 4), "The contest has started"), ((-6, -1), "The contest has ended")])
def test_the_steps_stay_after_the_start_until_there_are_problems_and_teams(client, contest, from_now, said):
    now, hour = timezone.now(), timedelta(hours=1)
    Activity.objects.update(opens_at=now + from_now[0] * hour, closes_at=now + from_now[1] * hour)
    earlier = ActivityFactory()
    routing.assign(RoundFactory(activity=earlier), factories.work().problem, slug="A")

    bare = words(client.get(DESK))
    client.post(f"/admin/contests/activity/{contest.id}/copy-problems/", {"source": earlier.id, "reason": "as in spring"}, confirms=True)
    without_teams = words(client.get(DESK))
    ParticipantFactory(activity=contest)

    assert said in bare
    assert "Copy from another contest" in bare
    assert "No problems yet" in bare
    assert "Paste a table or choose a file" in without_teams
    assert "Runners Open" in words(client.get(DESK)), "the overview of a contest that is set up"


def test_another_contest_s_problem_of_the_same_name_is_left_alone(client, contest):
    other = ActivityFactory(slug="other")
    client.post("/admin/contest/other/problems/add", {"package": [zipped("ferry.zip", "B")]})
    drop(client, zipped("ferry.zip"))

    assert [problem.versions.count() for problem in Problem.objects.all()] == [1, 1]
    assert other.rounds.get().assignments.get().problem.slug == "ferry"


@pytest.mark.exhaustive
def test_problems_change_places_before_the_start_and_keep_their_letters_afterwards(client, contest):
    drop(client, zipped("a.zip"), zipped("b.zip", "B"), zipped("c.zip", "C"))
    ids = list(Assignment.objects.order_by("position").values_list("id", flat=True))

    client.post(f"{DESK}problems/order", {"task": [ids[2], ids[0], ids[1]]})
    assert letters() == [("A", "C"), ("B", "A"), ("C", "B")]
    assert client.post(f"{DESK}problems/order", {"task": ["x"]}).status_code == 400
    client.post(f"{DESK}problems/order", {"task": ids[:1]})
    assert letters() == [("A", "C"), ("B", "A"), ("C", "B")]


def test_a_letter_a_colour_and_a_time_limit_are_changed_in_one_dialog(client, contest):
    drop(client, zipped("a.zip"), zipped("b.zip", "B"))
    task = Assignment.objects.get(slug="A")
    address = f"/admin/contests/assignment/{task.id}/adjust/"
    said = {"letter": "B", "color": "#112233", "seconds": "2.5", "points": "100"}

    refused = words(client.post(address, said))
    client.post(address, said | {"letter": "X"})

    task.refresh_from_db()
    assert "B is problem B already." in refused
    assert (task.slug, task.color, task.lane.config) == ("X", "#112233", '{"limits":{"timeMs":2500}}')


def test_a_problem_with_submissions_stays(client, running):
    _, task, team = running
    factories.submission(factories.Work(task.problem, task.problem.versions.get(), task.lane), author=team.id)

    client.post(f"/admin/contests/assignment/{task.id}/remove/", {"reason": "a typo"})
    client.post(f"/admin/contests/participant/{team.id}/remove/", {"reason": "a typo"})

    assert Assignment.objects.filter(id=task.id).exists()
    assert Participant.objects.filter(id=team.id).exists()


def test_a_lost_password_is_replaced_by_the_contest_operator_and_shown_once(running):
    _, _, team = running
    client = hired("contest operator")

    shown = words(client.post(f"/admin/contests/participant/{team.id}/new-password/", {"reason": "lost"}))

    password = shown.partition("Password ")[2].split()[0]
    assert Client().login(username="blue", password=password)
    assert hired("judge", "joe").post(f"/admin/contests/participant/{team.id}/new-password/", {"reason": "lost"}).status_code == 403


def test_new_passwords_can_be_saved_as_a_table_with_the_public_address_on_the_slips(client, running, settings):
    contest, _, team = running
    Participant.objects.filter(id=team.id).update(name='=Blue, the "first"')
    settings.PUBLIC_URL = "https://judge.example"

    answer = client.post(f"/admin/contests/activity/{contest.id}/print-passwords/", {"reason": "lost"})

    (download,) = elements(answer, "a[download]")
    heading, line = csv.reader(io.StringIO(unquote(download["href"]).partition("\ufeff")[2]))
    assert download["download"] == f"{contest.slug}-passwords.csv"
    assert heading == ["team", "login", "password"]
    assert line[:2] == ['\'=Blue, the "first"', "blue"]
    assert Client().login(username="blue", password=line[2])
    assert f"Address https://judge.example/contests/{contest.slug} " in words(answer)


def test_new_passwords_name_the_other_contests_in_which_they_change(client, running):
    contest, _, team = running
    addresses = (f"participant/{team.id}/new-password", f"activity/{contest.id}/print-passwords")
    for title, ends_in in (("Winter Cup", 1), ("Summer Cup", -1)):
        other = ActivityFactory(title=title, closes_at=timezone.now() + timedelta(hours=ends_in))
        ParticipantFactory(activity=other, user=team.user)

    for address in addresses:
        asked = words(client.get(f"/admin/contests/{address}/"))

        assert "The password changes in Winter Cup too" in asked
        assert "Summer Cup too" not in asked


def test_an_operator_s_password_is_not_a_team_s(running):
    _, _, team = running
    User.objects.filter(id=team.user_id).update(is_staff=True)
    client = hired("contest operator")

    answer = client.post(f"/admin/contests/participant/{team.id}/new-password/", {"reason": "lost"})

    assert "an administrator can change its password" in words(answer)


@first_in_gate(
    ("public", "hidden", "who"),
    [(True, False, "Everybody sees"), (False, False, "Only teams and jury see"), (True, True, "Only the jury sees")],
)
def test_the_jury_is_told_who_sees_the_revealed_scoreboard(client, running, public, hidden, who):
    contest, now = running[0], timezone.now()
    frozen = {"closes_at": now - timedelta(minutes=1), "freeze_at": now - timedelta(minutes=20)}
    Activity.objects.filter(id=contest.id).update(public=public, scoreboard_hidden=hidden, **frozen)
    address = f"/admin/contests/activity/{contest.id}/reveal/"

    asked = words(client.get(address))
    told = words(client.post(address, {"reason": "the ceremony is over"}, follow=True, confirms=True))

    assert f"{who} the scoreboard." in asked
    assert f"{who} the final scoreboard now." in told
    assert f"{who} the final scoreboard" in words(client.get(DESK))


@pytest.mark.exhaustive
def test_the_closing_list_leads_from_the_end_to_the_final_results(client, running):
    contest, _, team = running
    now = timezone.now()
    Activity.objects.filter(id=contest.id).update(closes_at=now - timedelta(minutes=1), freeze_at=now - timedelta(minutes=20))
    Clarification.objects.create(activity=contest, team=team, question="Why?")

    page = words(client.get(DESK))
    client.post(f"/admin/contests/activity/{contest.id}/reveal/", {"reason": "the ceremony is over"}, confirms=True)

    assert "Every submission has a verdict" in page
    assert "1 clarification waits for an answer" in page
    assert "Reveal the scoreboard" in page
    assert "Only teams and jury see the final scoreboard" in words(client.get(DESK))
    onlooker = words(hired("observer").get(DESK))
    assert "Final results are not published" in onlooker
    assert "Publish final results" not in onlooker


@pytest.mark.exhaustive
def test_the_list_before_the_start_names_problems_without_a_statement_and_with_other_verdicts(client, contest):
    drop(client, SimpleUploadedFile("a.zip", with_statements(package("lakes/A"), {})))
    drop(client, zipped("drift-ice.zip", "D", submissions__accepted__a_py="print()"))
    bare = words(client.get(DESK))
    client.post(f"{DESK}problems/try")
    VerificationItem.objects.filter(verification__version__problem__title="Drift Ice").update(state=PromiseState.SKIPPED)

    listed = words(client.get(f"{DESK}problems/"))

    assert "No statement in the package of A: teams need it on paper" in bare
    assert "Before the start 4 to do" in bare
    assert "no statement" in listed
    assert "look at the jury solutions" in listed
    assert "B: 1 of 1 jury solutions could not be judged" in words(client.get(DESK))
    assert "ready" not in listed


@pytest.mark.parametrize(
    ("times", "state"), [((1, 6), "being prepared"), ((-1, 4), "running"), ((-4, 1), "scoreboard frozen"), ((-6, -1), "ended")]
)
def test_the_list_of_contests_says_what_runs(client, contest, times, state):
    now, hour = timezone.now(), timedelta(hours=1)
    Activity.objects.update(opens_at=now + times[0] * hour, closes_at=now + times[1] * hour, freeze_at=now + (times[1] - 2) * hour)

    assert f"Finals {state}" in words(client.get("/admin/contests/activity/"))


def test_everything_of_a_contest_is_one_zip(client, running):
    _, task, team = running
    Participant.objects.filter(id=team.id).update(name="=1+1")
    factories.submission(factories.Work(task.problem, task.problem.versions.get(), task.lane), author=team.id)
    number = Submission.objects.get().number

    answer = client.get(f"{DESK}everything.zip")
    archive = zipfile.ZipFile(io.BytesIO(b"".join(answer.streaming_content)))

    assert {"scoreboard.csv", "submissions.csv", "teams.csv", "clarifications.csv"} <= set(archive.namelist())
    assert "17,'=1+1," in archive.read("teams.csv").decode()
    assert f"s{number}-A-17_1+1," in archive.read("submissions.csv").decode()
    assert f"s{number}-A-17_1+1/0-main.py" in archive.namelist()


def test_ten_more_minutes_need_a_reason_once_the_contest_runs(client, running):
    contest = running[0]
    address = f"/admin/contests/activity/{contest.id}/change-times/"
    start = contest.opens_at
    said = {"title": "Finals", "opens_at": start.isoformat()[:19], "length": "5:10"}

    client.post(address, said)
    client.post(address, said | {"reason": "power cut"})

    contest.refresh_from_db()
    assert contest.closes_at == start + timedelta(hours=5, minutes=10)


def test_a_freeze_that_has_begun_stays_when_the_contest_gets_longer(client, running):
    contest = running[0]
    frozen = contest.opens_at + timedelta(minutes=30)
    Activity.objects.filter(id=contest.id).update(freeze_at=frozen)
    address = f"/admin/contests/activity/{contest.id}/change-times/"
    said = {"title": "Finals", "opens_at": contest.opens_at.isoformat()[:19], "length": "5:10", "reason": "power cut"}

    assert "The scoreboard stays frozen" in words(client.get(address))
    client.post(address, said | {"freeze": "10"})

    assert Activity.objects.get(id=contest.id).freeze_at == frozen


def test_the_director_says_when_the_results_of_the_freeze_appear(client, running):
    contest = running[0]
    start = contest.opens_at
    address = f"/admin/contests/activity/{contest.id}/change-times/"
    said = {"title": "Finals", "opens_at": start.isoformat()[:19], "length": "5:00", "freeze": "60", "reason": "awards at six"}

    told = words(client.post(address, said | {"reveal": "90"}, follow=True))
    contest.refresh_from_db()
    assert contest.thaw_at == start + timedelta(hours=6, minutes=30)
    assert re.search(rf"UTC to {OTHER_DAY}{contest.closes_at:%H:%M}", told)

    assert "less than or equal to" in words(client.post(address, said | {"reveal": "9" * 18}))
    assert "less than or equal to" in words(client.post(address, said | {"freeze": "9" * 18}))

    client.post(address, said | {"length": "5:10", "reveal": ""})
    contest.refresh_from_db()
    assert contest.thaw_at is None


def test_the_package_in_use_can_be_downloaded_to_mend_a_test(client, contest):
    RoundFactory(activity=contest)
    sent = zipped("ferry.zip")
    drop(client, sent)
    sent.seek(0)
    address = f"{DESK}problems/A/versions/1"

    assert address in links(client.get(f"{DESK}problems/A/"))
    assert b"".join(client.get(address).streaming_content) == sent.read()
    assert client.get(f"{DESK}problems/A/versions/2").status_code == 404
    assert hired("observer").get(address).status_code == 403


def test_settings_say_what_is_wrong_in_their_own_words(client, contest):
    said = {"title": "Finals", "scoring": "icpc", "penalty_minutes": "20", "time_zone": "Europe/Oslo"}

    answer = client.post(f"{DESK}settings/", said | {"submissions_per_minute": "0"})
    client.post(f"{DESK}settings/", said | {"public": "on"})

    assert "Ensure this value is greater than or equal to 1." in words(answer)
    assert Activity.objects.get().public


def test_every_time_is_in_the_person_s_zone_which_is_named(client, judged):
    damage("UPDATE judging_submission SET created_at = %s", NOON)
    client.cookies["time_zone"] = "Europe/Oslo"

    page = words(client.get("/admin/judging/submission/"))
    inside = {
        "created_at_from_0": "2026-11-30",
        "created_at_from_1": "13:00:00",
        "created_at_to_0": "2026-11-30",
        "created_at_to_1": "13:00:00",
    }

    assert "13:00:00 CET" in page
    assert "Oslo time" in page
    assert "13:00:00 CET" in words(client.get("/admin/judging/submission/", inside))
    assert "13:00:00 CET" not in words(client.get("/admin/judging/submission/", inside | {"created_at_to_1": "12:59:59"}))


@first_in_gate("zone", ["", "../etc/passwd", "Mars/Olympus", "\x00"])
def test_a_zone_that_is_none_is_utc(client, contest, zone):
    cookies = "".join(f"{name}={cookie.value}; " for name, cookie in client.cookies.items())

    assert "UTC" in words(client.get(DESK, headers={"Cookie": f"{cookies}time_zone={zone}"}))


@pytest.mark.parametrize(
    ("role", "title", "address"),
    [
        ("clarifications", "Clarifications", f"{DESK}clarifications/"),
        ("balloons", "Balloons and printing", f"{DESK}balloons/"),
    ],
)
def test_a_helper_s_role_sees_its_page_and_nothing_else(running, role, title, address):
    client = hired(role)

    home = client.get("/admin/", follow=True)

    assert home.redirect_chain[0][0].startswith(address)
    assert [item["title"] for group in home.context["sidebar_navigation"] for item in group["items"]] == [title]
    assert client.get(DESK).status_code == 403


def test_pages_about_teams_enter_the_side_bar_with_the_first_team(client, contest):
    def titles():
        return {item["title"] for group in client.get(DESK).context["sidebar_navigation"] for item in group["items"]}

    before = titles()
    ParticipantFactory(activity=contest)

    assert titles() - before == {"Balloons and printing", "Similar programs"}


def test_the_search_finds_a_team_a_problem_and_a_machine(client, running):
    factories.box(name="judge-04")
    session = client.session
    session["contest"] = "finals"
    session.save()

    found = {term: words(client.get("/admin/search/", {"s": term, "extended": "1"})) for term in ("blue", "a", "judge-04", "17")}

    assert "Blue • Team, Finals" in found["blue"]
    assert "Problem, Finals" in found["a"]
    assert "judge-04 • Runner" in found["judge-04"]
    assert "Blue" in found["17"]


def test_the_search_is_about_the_contest_of_the_page_on_which_it_is_open(client, running):
    _, task, _ = running
    other = ActivityFactory(slug="warm-up")
    routing.assign(RoundFactory(activity=other), task.problem, slug="A")

    def found(contest):
        page = {"HX-Request": "true", "HX-Current-URL": f"http://testserver/admin/contest/{contest}/"}
        return words(client.get("/admin/search/", {"s": "problem a", "extended": "1"}, headers=page))

    for _ in range(2):
        assert "Problem, Finals" in found("finals")
        assert "Problem, Warm-up" in found("warm-up")


@first_in_gate(
    ("said", "meant"),
    [
        ("Team 17", "#17 Blue • Team, Finals"),
        ("#17", "#17 Blue • Team, Finals"),
        ("team blue", "#17 Blue • Team, Finals"),
        ("problem A", "• Problem, Finals"),
        ("machine judge-04", "judge-04 • Runner"),
        ("team 1", "Nothing found"),
        ("problem Z", "Nothing found"),
    ],
)
def test_the_search_understands_what_people_say_on_the_radio(client, running, said, meant):
    factories.box(name="judge-04")
    client.get(f"{DESK}")

    assert meant in words(client.get("/admin/search/", {"s": said, "extended": "1"}))


def test_a_dialog_that_was_opened_for_a_trial_run_deletes_nothing_of_a_real_contest(client, running):
    contest, task, team = running
    Activity.objects.update(demo=True)
    factories.submission(Work(task.problem, task.problem.versions.get(), task.lane), author=team.id)
    address = f"/admin/contests/activity/{contest.id}/reset/"
    assert "Delete them all" in words(client.get(address))
    Activity.objects.update(demo=False)

    answer = client.post(address, {"reason": "start over", "password": "secret"})

    assert "This contest is not a trial run: its submissions stay." in words(answer)
    assert Submission.objects.filter(deleted_at=None).count() == 1

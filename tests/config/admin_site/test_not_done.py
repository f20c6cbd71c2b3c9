"""A POST that did nothing has an error status, and what worked with a release is still done."""

import io

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command
from django.core.management.base import CommandError
from django.test import Client

from contests.models import Assignment, Participant
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import words
from tests.support.problems.dropping import archive, drop, drop_from_page, problem, under

pytestmark = pytest.mark.django_db(transaction=True)
BROWSER = {"Accept": "text/html,*/*"}


def pairs(*names):
    return {f"{name}.{ending}": f"{name} {ending}\n" for name in names for ending in ("in", "out")}


ONLY_SAMPLES = pairs("sample1", "sample2")


@pytest.fixture
def contest():
    return factories.ActivityFactory(slug="cup")


@pytest.fixture
def client(contest):
    return factories.logged_in(factories.UserFactory(superuser=True))


def test_every_kind_of_form_that_comes_back_has_an_error_status(client, contest):
    team = factories.ParticipantFactory(activity=contest)
    of_contest = f"/admin/contests/activity/{contest.id}"
    posts = {
        f"{of_contest}/change-times/": {"title": ""},
        f"{of_contest}/change/": {"slug": ""},
        f"/admin/contests/participant/{team.id}/reinstate/": {"reason": "It was never disqualified"},
        "/admin/contests/activity/add/": {"title": ""},
        "/admin/contest/cup/settings/": {"feedback": "unknown"},
        "/admin/contest/cup/settings/api/": {"name": "no key"},
        "/admin/contest/cup/problems/write": {"title": ""},
        "/admin/contest/cup/problems/add": {},
        "/admin/password_change/": {"old_password": "wrong"},
        f"/admin/auth/user/{team.user_id}/password/": {"password1": "one", "password2": "other"},
        "/admin/auth/user/add/": {},
        "/admin/auth/group/add/": {},
        "/admin/contest/cup/rejudge/": {},
    }

    statuses = {address: client.post(address, fields).status_code for address, fields in posts.items()}

    assert statuses == dict.fromkeys(posts, 422)
    assert Participant.objects.count() == 1
    assert Client().post("/login", {"username": "nobody", "password": "wrong"}).status_code == 422
    assert Client().post("/admin/login/", {"username": "nobody", "password": "wrong"}).status_code == 422


def test_a_page_that_shows_a_new_secret_is_a_success(client):
    made = client.post("/admin/contest/cup/settings/api/", {"name": "resolver", "role": "analyst"})

    assert made.status_code == 200


def test_the_preview_of_teams_is_a_success_and_a_refused_save_is_not(client, contest):
    def status(table="Login, Team\nowls, Owls", **fields):
        return client.post(f"/admin/contests/activity/{contest.id}/take-in/", {"table": table} | fields).status_code

    assert status() == 200
    assert status(table="") == 422
    assert status(sure="on", seen="other lines") == 422
    assert not Participant.objects.exists()


@pytest.mark.parametrize("background", ["", "True"])
def test_the_preview_of_a_contest_is_a_success_and_a_refused_import_is_not(client, contest, background):
    address = f"/admin/contests/activity/{contest.id}/import-package/"
    file = SimpleUploadedFile("cup.zip", archive({"contest.yaml": "name: Cup"}))

    assert client.post(address, {"file": file, "background": background}).status_code == 200
    assert client.post(address, {"kept": "forged"}).status_code == 422


def test_the_question_about_ticked_rows_is_a_success_and_a_refused_answer_is_not(client):
    ticked = {"action": "rejudge_many", "_selected_action": [factories.submission().submission]}

    assert client.post("/admin/judging/submission/", ticked).status_code == 200
    assert client.post("/admin/judging/submission/", ticked | {"confirmed": "1"}).status_code == 422


def test_an_act_on_ticked_rows_is_refused_only_if_none_was_done(client):
    first, second = (factories.submission().job for _ in range(2))

    def cancel(*jobs):
        return client.post("/admin/judging/job/", {"action": "cancel_many", "_selected_action": jobs, "confirmed": "1", "reason": "No"})

    assert [cancel(first).status_code, cancel(first).status_code, cancel(first, second).status_code] == [302, 422, 302]


@first_in_gate(
    ("address", "fields", "warning"),
    [
        ("/admin/judging/job/", {"action": "cancel_many", "index": "0"}, "Items must be selected"),
        ("/admin/auth/group/987654/change/", {"name": "gone"}, "Perhaps it was deleted"),
        ("/admin/auth/group/987654/delete/", {"post": "yes"}, "Perhaps it was deleted"),
    ],
)
def test_a_warning_of_djangos_admin_refuses_a_program_and_is_shown_to_a_browser(client, address, fields, warning):
    for_program = client.post(address, fields)
    for_browser = client.post(address, fields, headers=BROWSER, follow=True)

    assert (for_program.status_code, for_browser.status_code) == (422, 200)
    assert warning in words(for_program)
    assert warning in words(for_browser)


def test_a_complaint_for_the_next_page_leads_only_a_browser_there(client, contest):
    for title in ("One", "Two"):
        factories.RoundFactory(activity=contest, title=title, position=len(contest.rounds.all()) + 1)

    for_program = client.post("/admin/contest/cup/problems/add")
    for_browser = client.post("/admin/contest/cup/problems/add", headers=BROWSER)

    assert (for_program.status_code, for_browser.status_code) == (422, 302)
    assert words(for_program).startswith("Nothing was added. Choose the part")


@pytest.mark.parametrize(
    ("files", "doubt"),
    [
        (ONLY_SAMPLES, "All its tests are named as samples."),
        (under("inner/moat", ONLY_SAMPLES), "All its tests are named as samples."),
        (pairs("sum1", "sum2", "max1", "max2"), "could be one problem"),
    ],
)
def test_the_command_imports_a_guess_only_if_that_is_accepted_and_prints_the_doubt(contest, tmp_path, files, doubt):
    write(tmp_path / "moat", files)

    with pytest.raises(CommandError, match="add --accept-guesses"):
        call_command("import_problems", "cup", str(tmp_path / "moat"), "--yes", stdout=io.StringIO())
    assert not Assignment.objects.exists()

    call_command("import_problems", "cup", str(tmp_path / "moat"), "--accept-guesses", stdout=(out := io.StringIO()))

    assert out.getvalue().startswith("Added: A moat: ")
    assert doubt in out.getvalue().splitlines()[0]
    assert Assignment.objects.count() == 1


def test_a_guess_is_asked_about_also_if_a_program_waits_for_the_import(client, contest):
    drop_from_page(client, contest, {name: text.encode() for name, text in ONLY_SAMPLES.items()})
    run_tasks()
    assert not Assignment.objects.exists()

    assert drop(client, contest, moat=ONLY_SAMPLES, sum=problem("Sum")).status_code == 422

    assert [one.problem.title for one in Assignment.objects.all()] == ["Sum"]


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)

"""A drop is answered at once and imported by a task. Its row outlasts the director's visit, and a guess waits for confirmation."""

import io
from datetime import timedelta

import pytest
from django.contrib.admin.models import LogEntry
from django.contrib.auth.models import User
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError, call_command
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from contests.importing.drops import problem_import, states
from contests.importing.drops.turns import TurnOver
from contests.importing.problems import adding
from contests.models import Activity, Assignment, Drop, Round
from contests.schedule import prepare
from contests.tasks import LimitExceeded, Queue, missing_files
from contests.tasks.status import backlogs
from judging.files import blob_name, collect_unattached
from judging.models import ProblemVersion, StoredFile
from tests.factories import ActivityFactory, ParticipantFactory, StaffFactory, UserFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import attempt_task, run_tasks, waiting_tasks
from tests.support.pages.reading import attributes, elements, links, texts, words
from tests.support.problems.dropping import archive, confirm, drop, drop_from_page, problem, under
from tests.support.problems.foreign_problems import pairs, write_files
from tests.support.scenes.operators import client

__all__ = ["client"]

pytestmark = pytest.mark.django_db
DESK = "/admin/contest/cup/"
PAGE = f"{DESK}problems/"
OAK, ELM, ASH = problem("Oak"), problem("Elm"), problem("Ash")
THREE = under("p1", OAK) | under("p2", ELM) | under("p3", ASH)
ALL_TESTS = {f"{number}.{ending}": f"{number}{ending}\n" for number in (1, 2, 3) for ending in ("in", "out")}
SAMPLES = {name: text for name, text in ALL_TESTS.items() if name.startswith("1")}
TWO_READINGS = under("jury/tree", ALL_TESTS) | under("public/tree", SAMPLES)


@pytest.fixture
def contest():
    return ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))


def letters():
    return [f"{task.slug} {task.problem.title}" for task in Assignment.objects.order_by("position")]


def before_preparing(monkeypatch, name, action):
    """Run `action` each time that the problem of this name is about to be read."""
    prepare_problem = adding.prepare

    def prepare_after_action(found):
        if found.name == name:
            action()
        return prepare_problem(found)

    monkeypatch.setattr(adding, "prepare", prepare_after_action)


def raising(error):
    def action():
        raise error

    return action


@pytest.mark.exhaustive
def test_a_drop_is_answered_before_it_is_read_and_each_problem_appears_by_itself(client, contest, monkeypatch):
    colleague = logged_in(UserFactory(superuser=True))
    midway = []
    before_preparing(monkeypatch, "p2", lambda: midway.append(colleague.get(f"{PAGE}polled")))
    file = SimpleUploadedFile("cup.zip", archive(THREE))

    answer = client.post(f"{PAGE}add", {"package": file}, headers={"X-Requested-With": "XMLHttpRequest"})

    assert (answer.status_code, letters()) == (204, [])
    assert "cup.zip is being imported" in words(client.get(DESK))
    run_tasks()
    assert "cup.zip Reading problem 2 of 3." in words(midway[0])
    assert len(elements(midway[0], "#problems tbody tr")) == 1
    assert letters() == ["A Oak", "B Elm", "C Ash"]
    assert not elements(client.get(PAGE), "#problem-list[hx-get]")
    assert not StoredFile.objects.filter(name="cup.zip").exists()
    assert sorted(LogEntry.objects.values_list("change_message", flat=True))[0] == "Problem A from p1"


@pytest.mark.exhaustive
def test_drops_get_their_letters_in_order_also_if_a_program_waits_for_the_last(client, contest):
    drop_from_page(client, contest, {"oak.zip": archive(OAK)})
    drop_from_page(client, contest, {"elm.zip": archive(ELM)})

    drop(client, contest, ash=ASH)

    assert letters() == ["A Oak", "B Elm", "C Ash"]
    run_tasks()
    assert ProblemVersion.objects.count() == 3


def test_a_drop_whose_upload_is_missing_fails_no_other_and_is_given_up_whole(client, contest, monkeypatch):
    def lose_upload():
        default_storage.delete(blob_name(Drop.objects.get().upload.sha256))
        raise TurnOver

    before_preparing(monkeypatch, "p2", lose_upload)
    drop_from_page(client, contest, {"cup.zip": archive(THREE)})
    attempt_task(Queue.IMPORTS)
    attempt_task(Queue.IMPORTS)

    client.post(f"{PAGE}add", {"package": SimpleUploadedFile("fir.zip", archive(problem("Fir")))})
    assert letters() == ["A Oak", "B Fir"]

    assert missing_files.give_up_tasks([miss.id for miss in missing_files.waiting_tasks()]) == 1
    attempt_task(Queue.IMPORTS)
    assert Drop.objects.filter(state="failed").count() == 1


def test_cancelling_keeps_what_was_added_and_names_the_rest(client, contest, monkeypatch):
    page = drop_from_page(client, contest, {"cup.zip": archive(THREE)})
    (cancel,) = attributes(page, "form[action$=cancel]", "action")
    assert logged_in(StaffFactory(role="judge")).post(cancel).status_code == 403
    before_preparing(monkeypatch, "p2", lambda: client.post(cancel))

    run_tasks()

    page = client.get(PAGE)
    assert letters() == ["A Oak"]
    assert "The import was cancelled. The contest keeps the 1 problem already imported. Left out: p2, p3." in words(page)
    assert not StoredFile.objects.filter(name="cup.zip").exists()
    assert "cup.zip" not in words(client.post(attributes(page, "form[action$=hide]", "action")[0], follow=True))


@first_in_gate(
    ("error", "reason"),
    [(LimitExceeded("This needs more than 2048 MB of memory."), "This needs more than 2048 MB"), (KeyError("x"), "Its import failed.")],
)
def test_a_problem_that_exceeds_a_limit_or_fails_keeps_no_other_away(client, contest, monkeypatch, error, reason):
    before_preparing(monkeypatch, "p2", raising(error))
    drop_from_page(client, contest, {"cup.zip": archive(THREE)})

    run_tasks(failing=True)

    assert letters() == ["A Oak", "B Ash"]
    assert f"p2 cannot be used: {reason}" in words(logged_in(UserFactory(superuser=True)).get(PAGE))


def test_a_search_that_keeps_failing_is_shown(client, contest, monkeypatch):
    monkeypatch.setattr(problem_import, "Search", raising(KeyError("x")))
    drop_from_page(client, contest, {"cup.zip": archive(THREE)})

    run_tasks(failing=True)

    assert "cup.zip cannot be used: Its import stopped." in words(client.get(DESK))
    assert Drop.objects.values_list("state", "upload").get() == ("failed", None)


CHANGES = {
    "The contest has begun.": lambda: Activity.objects.update(opens_at=timezone.now()),
    "The part that was to get it has been removed.": lambda: Round.objects.filter(title="Day 2").delete(),
    "may no longer change this contest.": lambda: User.objects.filter(username="director").update(is_active=False),
}


@pytest.mark.exhaustive
@pytest.mark.parametrize("reason", CHANGES)
def test_what_the_request_checked_is_checked_again_when_a_problem_is_added(client, contest, monkeypatch, reason):
    drop(client, contest, oak=OAK)
    part = Round.objects.create(activity=contest, title="Day 2", position=2)
    director = logged_in(UserFactory(username="director", superuser=True))
    drop_from_page(director, contest, {"oak.zip": archive(problem("Old Oak"))}, part=part.id)
    before_preparing(monkeypatch, "oak", CHANGES[reason])

    run_tasks()

    assert letters() == ["A Oak"]
    assert reason in words(client.get(PAGE))


@pytest.mark.exhaustive
def test_a_later_problem_costs_no_more_queries_than_an_earlier_one(client, contest, monkeypatch):
    files = {}
    for number in range(6):
        files |= under(f"p{number}", problem(f"Tree {number}"))
    drop_from_page(client, contest, {"cup.zip": archive(files)})
    counts = []
    with CaptureQueriesContext(connection) as queries:
        for number in (1, 2, 4, 5):
            before_preparing(monkeypatch, f"p{number}", lambda: counts.append(len(queries)))
        run_tasks()

    assert counts[3] - counts[2] == counts[1] - counts[0]


def test_an_upload_is_kept_while_it_is_needed_and_goes_with_its_contest(client, contest):
    director = UserFactory(superuser=True)
    drop_from_page(logged_in(director), contest, {"cup.zip": archive(THREE)})
    StoredFile.objects.update(created_at=timezone.now() - timedelta(days=2))

    assert collect_unattached() == 0
    director.delete()
    assert Drop.objects.get().user is None
    prepare.remove(contest.id)
    run_tasks()
    assert collect_unattached() == 1


@pytest.mark.exhaustive
def test_a_guess_waits_for_one_click_and_a_recognised_package_does_not(client, contest):
    page = drop(client, contest, cup=TWO_READINGS | under("oak", OAK))

    assert letters() == ["A Oak"]
    (ticked,) = texts(page, ".az-guess:has([checked])")
    for shown in ("3 tests", "no time limit", "jury/tree", "Passed over: public/tree"):
        assert shown in ticked
    assert "cup.zip: confirm or leave out 2 problems" in words(client.get(DESK))

    page = confirm(logged_in(UserFactory(superuser=True)), contest)

    assert letters() == ["A Oak", "B tree"]
    assert "Problem B was imported from jury/tree. Passed over: public/tree." in words(page)
    assert not StoredFile.objects.filter(name="cup.zip").exists()


@pytest.mark.exhaustive
def test_another_reading_can_be_chosen_once_but_never_both(client, contest):
    page = drop(client, contest, cup=under("gate/data", ALL_TESTS) | {"gate/gate_easy.zip": archive(OAK)})
    (address,) = attributes(page, "[data-guesses]", "action")
    numbers = dict(Drop.objects.get().candidates.values_list("key", "position"))

    def choose(*candidates):
        return words(client.post(address, {"candidate": candidates}, follow=True))

    assert logged_in(StaffFactory(role="judge")).post(address).status_code == 403
    assert "exclude each other" in choose(numbers["gate"], numbers["gate/gate_easy.zip"])
    assert "is not in this file" in choose("7")
    assert "import_drops" not in dict(waiting_tasks())
    choose(numbers["gate"])
    assert "already been confirmed" in choose(numbers["gate/gate_easy.zip"])
    run_tasks()

    assert letters() == ["A gate"]
    assert "Left out: gate/gate_easy.zip." in words(client.get(PAGE))


def test_a_question_goes_when_its_file_is_dropped_again_or_after_a_month(client, contest):
    for _ in range(2):
        page = drop(client, contest, cup=TWO_READINGS)
    assert len(elements(page, "[data-guesses]")) == StoredFile.objects.count() == 1

    Drop.objects.update(created_at=timezone.now() - states.KEPT_FOR)
    StoredFile.objects.update(created_at=timezone.now() - states.KEPT_FOR)
    call_command("prune", stdout=io.StringIO())

    assert not Drop.objects.exists()
    assert not StoredFile.objects.exists()


def test_the_command_prints_a_guess_and_imports_it_only_with_its_flag(contest, tmp_path):
    write_files(tmp_path / "cup", TWO_READINGS)

    with pytest.raises(CommandError, match="add --accept-guesses"):
        call_command("import_problems", "cup", str(tmp_path / "cup"), stdout=(out := io.StringIO()))
    assert "Not confirmed: jury/tree" in out.getvalue()
    assert "3 tests" in out.getvalue()
    assert letters() == []

    call_command("import_problems", "cup", str(tmp_path / "cup"), "--accept-guesses", stdout=out)
    assert letters() == ["A tree"]


@pytest.mark.exhaustive
def test_loose_files_become_one_problem_and_replace_only_a_namesake(client, contest):
    def drop_files(files):
        drop_from_page(client, contest, {name: text.encode() for name, text in files.items()})
        run_tasks()
        return " ".join(texts(client.get(PAGE), "#problem-list"))

    assert "1.in cannot be used: It is not a ZIP file. Drop a problem's ZIP, or all its files at once" in drop_files({"1.in": "1"})
    assert "cannot be used" not in drop_files(SAMPLES)
    drop_files(ALL_TESTS)
    drop_files(pairs("sum{}.in", "sum{}.out"))

    assert "Unchanged: C sum." in drop_files(pairs("sum{}.in", "sum{}.out"))
    assert letters() == ["A Problem 1", "B Problem 2", "C sum"]


def test_a_bare_fps_file_is_imported(client, contest):
    item = "<item><title>{}</title><time_limit>1</time_limit><test_input>{}</test_input><test_output>3</test_output></item>"
    document = f'<?xml version="1.0"?><fps version="1.2">{item.format("Oak", "1 2")}{item.format("Elm", "2 1")}</fps>'

    drop_from_page(client, contest, {"set.xml": document.encode()})
    run_tasks()

    assert texts(client.get(PAGE), ".az-refused") == []
    assert letters() == ["A Oak", "B Elm"]


@pytest.mark.exhaustive
def test_replace_zip_answers_at_once_and_shows_a_guess_on_the_problem_s_page(client, contest):
    drop(client, contest, oak=OAK)

    def replace_by(files, **fields):
        said = {"package": SimpleUploadedFile("new.zip", archive(files)), "reason": "a test was wrong", **fields}
        return client.post(f"/admin/contests/assignment/{Assignment.objects.get().id}/replace/", said)

    assert "It holds several problems." in words(replace_by(THREE))
    replace_by(ELM, background="True")
    assert "new.zip Waiting for its turn" in words(client.get(f"{PAGE}A/"))
    run_tasks()
    assert "Problem A has a new package." in words(client.get(f"{PAGE}A/"))

    replace_by(TWO_READINGS)
    assert len(elements(client.get(f"{PAGE}A/"), ".az-guess")) == 2
    assert letters() == ["A Elm"]
    confirm(client, contest)
    assert letters() == ["A tree"]


@pytest.mark.django_db(transaction=True)
def test_a_contest_package_is_read_by_a_task_once_and_its_guesses_are_shown(client, contest, monkeypatch):
    files = TWO_READINGS | {"contest.yaml": "name: Forest Cup", "teams.json": '[{"id": "t1", "name": "Owls"}]'}
    address = f"/admin/contests/activity/{contest.id}/import-package/"

    waiting = client.post(address, {"file": SimpleUploadedFile("forest.zip", archive(files)), "background": "True"})

    assert "forest.zip Waiting for its turn" in words(waiting)
    assert not elements(waiting, "button[type=submit]")
    [poll] = attributes(waiting, ".az-reading", "hx-get")
    assert attributes(client.get(poll, headers={"HX-Request": "true"}), ".az-reading", "hx-get") == [poll]
    run_tasks()
    monkeypatch.setattr(adding, "prepare", None)
    (link,) = links(client.get(PAGE), "Show what is in it")
    assert link == poll
    preview = client.get(link)
    assert "Passed over: public/tree" in texts(preview, ".az-candidate")[0]
    assert letters() == []

    client.post(link, {"kept": attributes(preview, "[name=kept]", "value")[0], "background": "True"})

    assert (letters(), contest.participants.get().name) == (["A tree"], "Owls")
    assert texts(client.get(PAGE), ".az-drop-report") == ["forest.zip Hide Not taken for a problem: public/tree."]
    assert not StoredFile.objects.filter(name__in=["forest.zip", "contest.json"]).exists(), "they may hold passwords"


def test_a_task_finishes_what_a_killed_request_was_to_import(client, contest, monkeypatch):
    with monkeypatch.context() as killed:
        killed.setattr("contests.importing.admin.dropping.import_now", lambda drop, is_agreed: None)
        drop(client, contest, elm=ELM, oak=OAK)
    assert letters() == []
    assert backlogs() == [], "it is not due while the request may be at work"

    run_tasks()

    assert letters() == ["A Elm", "B Oak"]


def test_a_list_that_lacks_the_last_problem_goes_on_refreshing(client, contest, monkeypatch):
    drop_from_page(client, contest, {"oak.zip": archive(OAK)})

    def import_after_reading(_contest):
        run_tasks()
        return []

    monkeypatch.setattr("contests.admin.problems.list_view.rows_of", import_after_reading)

    assert elements(client.get(f"{PAGE}polled"), "#problem-list[hx-get]")


def test_a_drop_that_was_corrected_while_it_waited_asks_nothing(client, contest):
    drop_from_page(client, contest, {"tree.zip": archive(TWO_READINGS)})
    drop_from_page(client, contest, {"tree.zip": archive(OAK)})

    run_tasks()

    assert letters() == ["A Oak"]
    assert list(Drop.objects.values_list("state", flat=True)) == ["cancelled", "done"]
    assert not elements(client.get(PAGE), "[data-guesses]")


@pytest.mark.parametrize(("hours", "is_kept"), [(23, True), (24, False)])
def test_an_unanswered_drop_with_a_contest_s_lists_is_kept_for_a_day(client, contest, hours, is_kept):
    drop(client, contest, cup=TWO_READINGS | {"accounts.yaml": "[]"})
    Drop.objects.update(created_at=timezone.now() - timedelta(hours=hours))

    run_tasks()

    assert StoredFile.objects.exists() is is_kept


@pytest.mark.parametrize("password", ["@x9Secret", "*x9Secret", "!x9Secret"])
def test_a_refusal_of_a_contest_s_list_quotes_no_password(client, contest, password):
    files = {"contest.yaml": "name: Cup", "accounts.yaml": f"- username: owls\n  password: {password}\n"}
    said = {"file": SimpleUploadedFile("cup.zip", archive(files)), "background": "True"}
    client.post(f"/admin/contests/activity/{contest.id}/import-package/", said)

    run_tasks()

    (refusal,) = texts(client.get(PAGE), ".az-refused")
    assert "accounts.yaml: not readable YAML at line 2, column 13" in refusal
    assert "x9Secret" not in refusal


def test_problems_can_be_copied_into_a_running_contest_of_one_part(client, contest):
    Activity.objects.update(opens_at=timezone.now())

    page = drop(client, contest, oak=OAK)

    assert links(page, "Copy from another contest")
    assert links(page, "Download an example problem")


@pytest.mark.exhaustive
def test_the_overview_of_a_running_contest_names_a_drop_that_waits(client):
    contest = ActivityFactory(slug="cup", opens_at=timezone.now() - timedelta(hours=1))
    ParticipantFactory(activity=contest)
    drop(client, contest, oak=OAK, trees=TWO_READINGS)
    assert "trees.zip waits for your confirmation" in words(client.get(DESK))

    confirm(client, contest)

    assert "waits for your confirmation" not in words(client.get(DESK))

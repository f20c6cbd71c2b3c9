"""After erasing, and after a run has expired, nothing has the person's texts, and no digest confirms a guess at them."""

import json
import sys
import zipfile

import pytest
from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.auth.models import User
from django.contrib.sessions.models import Session
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import DatabaseError, connection
from django.test import Client

from config.shared.database import database_now
from contests.accounts.reset_mail import send_links
from contests.features.clarifications import questions as clarifications
from contests.features.comments import changes
from contests.features.onsite import printing
from contests.lines import Place
from contests.models import Activity, ContestOptions, Operator, Participant, Publication, TeamProfile
from contests.models.external_ids import GroupProfile
from contests.models.logins import LoginAddress
from contests.problems.statements.upkeep import prepare_statements
from contests.publishing.proof import reports_of
from contests.standings import Scoring
from contests.standings.__main__ import main as check
from contests.submissions import rulings
from contests.submissions.erase import erase_participant, finish_erasing, reset_rehearsal
from contests.visibility.access import Feedback
from judging import queue
from judging.files import open_file
from judging.models import LedgerRecord, Result, StoredFile, Submission, SubmissionFile, Ticket
from judging.queue.lock import lock_thread
from judging.rules.states import RecordType
from judging.transactions import one_transaction
from tests import factories
from tests.factories import OrganizationFactory, ParticipantFactory, StaffFactory, UserFactory, logged_in
from tests.support.apis.contest_api import Tool
from tests.support.jobs import marks
from tests.support.jobs.ledger import damage, diverged, equal, role_of_application
from tests.support.pages.reading import words
from tests.support.scenes.checker import checked, publish
from tests.support.scenes.contests import PASSWORD
from tests.support.scenes.runs import ADD, connected
from tests.support.servers.operating import run, store_in

BY = {"by": "user:1", "reason": "Asked for it."}
SWORN = {"reason": "Asked for it.", "password": PASSWORD}

NAME, EARLIER_NAME, LOGIN, MAIL = "Qwix Zorbel", "Qwix Yarrowmaid", "qzorbel7b", "zorbel@example.org"
SEAT, SCHOOL, PENALTY, CHEATING = "Seat by the quince", "Quince School", "Came with a kazoo", "Copied from the yeti"
FILE_NAME, PROGRAM = "zorbel_homework.py", "print(987 * marked_program)\n"
RUN, INPUT, OUTPUT = "print(marked_run)\n", "marked input\n", "marked output\n"
COMMENT, ANSWER, PRINTOUT, ADDRESS = "A marked comment", "A marked answer", "A marked printout", "198.51.100.77"
QUESTION, SHARED_QUESTION, LOGO = "A marked question?", "A marked question for all?", "A marked logo"
OF_RUN = [RUN, INPUT, OUTPUT]
MARKS = [
    *(NAME, EARLIER_NAME, LOGIN, MAIL, SEAT, SCHOOL, PENALTY, CHEATING, FILE_NAME, PROGRAM),
    *(*OF_RUN, COMMENT, ANSWER, PRINTOUT, ADDRESS, QUESTION, SHARED_QUESTION, LOGO),
]


@pytest.fixture(autouse=True)
def data(settings, tmp_path):
    """The site's data folder, with its stored files."""
    settings.DATA_DIR = tmp_path / "data"
    settings.DATA_DIR.mkdir()
    store_in(settings, settings.DATA_DIR / "files")
    return settings.DATA_DIR


@pytest.fixture
def teacher(lesson):
    return logged_in(UserFactory(username="teacher", superuser=True, password=PASSWORD))


def dialog(team, name="erase"):
    return f"/admin/contests/participant/{team.id}/{name}/"


def submit(browser, program=PROGRAM, name=FILE_NAME):
    file = SimpleUploadedFile(name, program.encode())
    return browser.post("/contests/school/submit", {"file": file, "problem": "A", "language": "python3", "key": "k"})


def judge(lesson, quoting=PROGRAM, name=FILE_NAME, points=(10, 30)):
    """Give the next submission a part of the points, with a warning and a log that quote it."""
    job, warning = lesson.runner.claim(), f"{name}: {quoting.strip()}"
    log = lesson.runner.upload(warning.encode()).json()["id"]
    lesson.runner.about(job, "files", fileId=log, name="log")
    props = {"groupScores": points, "compilation": {"log": warning}}
    said = {"verdict": "Wrong answer", "score": sum(points), "maxScore": 100, "props": props, "extra": {"log": warning}}
    assert lesson.runner.about(job, "report", **said).status_code == 200


def as_olympiad(lesson):
    Activity.objects.update(scoring=Scoring.SUBTASKS, public=True, printing=True)
    ContestOptions.objects.update(feedback=Feedback.SUBTASKS)
    lesson.contest.refresh_from_db()


def downloaded(lesson, folder):
    """End the contest, publish, and save what a visitor gets. Return the checker's arguments."""
    Activity.objects.filter(closes_at=None).update(closes_at=database_now())
    publish(lesson.contest)
    folder.mkdir()
    for name in ("results.json", "ledger.jsonl"):
        answer = Client().get(f"/contests/school/results/{name}")
        assert answer.status_code == 200
        (folder / name).write_bytes(answer.getvalue())
    return [str(folder / "results.json"), str(folder / "ledger.jsonl")]


def plant(lesson, teacher):
    """Let a pupil leave every kind of trace."""
    pupil = ParticipantFactory(activity=lesson.contest, name=EARLIER_NAME, user__username=LOGIN, user__email=MAIL)
    teacher.post(dialog(pupil, "message"), {"text": "Welcome."})
    Participant.objects.filter(id=pupil.id).update(name=NAME, seat=SEAT, affiliation=SCHOOL, penalty_reason=PENALTY)
    GroupProfile.objects.create(activity=lesson.contest, kind=GroupProfile.Kind.AFFILIATION, name=SCHOOL)
    TeamProfile.objects.create(team=pupil, logo=factories.stored_file(LOGO.encode()))
    LoginAddress.objects.create(team=pupil, address=ADDRESS, at=database_now())
    send_links(MAIL.upper())
    browser = logged_in(pupil.user)
    submit(browser)
    submit(browser)  # a repeat stores the file once more
    judge(lesson)
    lesson.start(RUN, own=INPUT, by=browser)
    lesson.finish(OUTPUT.strip())
    sent = pupil.submissions.get()
    changes.comment(sent, Place(1, 1), COMMENT, by="user:1")
    changes.answer(sent, Place(1, 1), ANSWER)
    printing.send(pupil, PRINTOUT.encode(), name=FILE_NAME)
    clarifications.ask(pupil, QUESTION, about=None)
    shared = clarifications.ask(pupil, SHARED_QUESTION, about=None)
    teacher.post(f"/admin/contests/clarification/{shared.id}/answer/", {"text": "Yes.", "to_all": "on"})
    teacher.post(dialog(pupil, "new_password"), SWORN)
    teacher.post(dialog(pupil, "disqualify"), {"reason": CHEATING}, confirms=True)
    default_storage.save("exports/earlier.zip", ContentFile(PROGRAM.encode()))
    return pupil


@pytest.mark.exhaustive
def test_nothing_is_left_of_an_erased_pupil(lesson, teacher, data, tmp_path, capsys):
    as_olympiad(lesson)
    pupil = plant(lesson, teacher)
    submit(lesson.browser, ADD, "sum.py")
    judge(lesson, ADD, "sum.py")
    Activity.objects.update(closes_at=database_now())
    Tool.with_key(lesson.contest, "admin").follow()
    # Both are digests of the program.
    planted = [*MARKS, *Ticket.objects.values_list("key", "content").get(submission__author=pupil.id)]
    assert sorted(marks.found(planted, marks.in_database(), marks.in_folder(data))) == sorted(planted)
    assert "What stays: in event feeds, the ids of the team and its affiliation" in words(teacher.get(dialog(pupil)))

    with role_of_application() as role, connection.cursor() as cursor:
        cursor.execute(f"SET ROLE {role}")
        erased = teacher.post(dialog(pupil), SWORN | {"reason": f"{NAME} has left.", "with_account": "on"})
    assert erased.status_code == 302

    files = downloaded(lesson, tmp_path / "download")
    run("backup", data / "backup.zip")
    (data / "everything.zip").write_bytes(teacher.get("/admin/contest/school/everything.zip").getvalue())
    assert zipfile.is_zipfile(data / "everything.zip")
    assert marks.found(planted, marks.in_database(), marks.in_folder(data), marks.in_folder(tmp_path / "download")) == {}
    assert (Session.objects.count(), User.objects.filter(id=pupil.user_id).count()) == (2, 0)
    equal()
    assert (check(files), capsys.readouterr().out) == (0, "equal: 2 teams, 1 submission\n")
    for shell in Submission.objects.filter(author=pupil.id):
        pages = [f"judging/submission/{shell.id}/change/", f"judging/job/{shell.jobs.get().id}/change/"]
        pages += [f"judging/ledgerrecord/{LedgerRecord.objects.get(job=shell.id, type='erased').id}/change/"]
        pages += ["judging/submission/", "contest/school/submissions/", "contest/school/clarifications/"]
        assert [teacher.get(f"/admin/{page}", follow=True).status_code for page in pages] == [200] * 6
    assert "Yes." in words(lesson.browser.get("/contests/school/clarifications"))


@pytest.mark.exhaustive
def test_earlier_results_are_still_proved_and_the_dialog_says_that_they_name_the_pupil(lesson, teacher, tmp_path, capsys):
    as_olympiad(lesson)
    submit(lesson.browser)
    judge(lesson)
    rulings.set_verdict(lesson.ada.submissions.get().id, verdict="Partial", points=[5, 5], max_score=100, **BY)
    rulings.restore_verdict(lesson.ada.submissions.get().id, by="user:1")
    results, ledger = downloaded(lesson, tmp_path / "download")

    asked = words(teacher.get(dialog(lesson.ada)))
    teacher.post(dialog(lesson.ada), SWORN)

    assert "What stays: the name and the results in the published final results, number 1." in asked
    assert "that operators or runners gave" not in asked
    assert "0.4.0" not in asked
    (tmp_path / "data" / "proofs").rename(tmp_path / "earlier")
    again = teacher.get(f"/admin/contests/publication/{Publication.objects.get().id}/ledger.jsonl").getvalue()
    assert again == (tmp_path / "download" / "ledger.jsonl").read_bytes()
    assert (check([results, ledger]), capsys.readouterr().out) == (0, "equal: 2 teams, 1 submission\n")
    assert marks.found([PROGRAM, FILE_NAME], marks.in_database(), marks.in_file("ledger", again)) == {}
    equal()


@pytest.mark.exhaustive
def test_results_give_out_only_the_salts_of_what_they_show(lesson, tmp_path):
    as_olympiad(lesson)
    ada = Participant.objects.filter(id=lesson.ada.id)
    ada.update(name=NAME, seat=SEAT)
    former_salt = ada.get().salts["name"]
    ada.update(name="Pupil 3")
    rulings.disqualify(lesson.ada.id, by="user:1", reason=CHEATING)
    submit(logged_in(lesson.bob.user))
    judge(lesson)
    secret_salts = [ada.get().salts["seat"], ada.get().disqualification.salts["reason"], Submission.objects.get().salt]

    files = downloaded(lesson, tmp_path / "download")

    assert marks.found([NAME, SEAT, CHEATING, FILE_NAME, PROGRAM, *secret_salts], marks.in_folder(tmp_path / "download")) == {}
    assert marks.found([NAME, former_salt], marks.in_database()) == {}
    assert check(files) == 0


def test_a_salt_cannot_hide_a_part_of_a_name(lesson, tmp_path):
    document = publish(lesson.contest)
    [ada] = (team for team in document["teams"] if team["name"] == "Ada")
    ada["name"] = "da"
    document["salts"][ada["id"]]["name"] += "A"

    assert "the name of da is published as a text with a malformed salt" in checked(document, tmp_path)


def test_a_classmate_whose_name_begins_alike_keeps_it_in_the_history(lesson):
    erased, _ = (ParticipantFactory(activity=lesson.contest, name=name) for name in ("Qwix", "Qwix Zorbel"))
    operator = UserFactory(superuser=True)
    LogEntry.objects.log_actions(operator.pk, [lesson.contest], CHANGE, "Extra time for Qwix and for Qwix Zorbel")

    erase_participant(erased.id, **BY)

    assert LogEntry.objects.get().change_message == "Extra time for an erased team and for Qwix Zorbel"


def test_another_team_keeps_the_same_program(lesson):
    submit(lesson.browser)
    submit(logged_in(lesson.bob.user))

    erase_participant(lesson.ada.id, **BY)

    with open_file(SubmissionFile.objects.get().file) as content:
        assert content.read() == PROGRAM.encode()
    equal()


@pytest.mark.exhaustive
def test_the_account_goes_only_if_it_was_asked_for_and_nothing_else_needs_it(lesson, teacher):
    ParticipantFactory(user=lesson.bob.user)
    assert "Also delete the account ada" in words(teacher.get(dialog(lesson.ada)))
    assert "The account bob stays, because it takes part in another contest." in words(teacher.get(dialog(lesson.bob)))
    teacher.post(dialog(lesson.ada), SWORN)
    teacher.post(dialog(lesson.bob), SWORN | {"with_account": "on"})

    school = OrganizationFactory()
    stranger = ParticipantFactory(activity__organization=school, user__username="stranger")
    limited = StaffFactory(role="administrator", password=PASSWORD)
    Operator.objects.create(user=limited, organization=school)
    logged_in(limited).post(dialog(stranger), SWORN | {"with_account": "on"})

    assert Participant.objects.get().user.username == "bob"
    assert User.objects.filter(username__in=["ada", "bob", "stranger"]).count() == 3


@pytest.mark.exhaustive
@pytest.mark.parametrize("command", ["reap", "prune"])
def test_an_expired_run_leaves_only_its_records(lesson, clock, data, command):
    prepare_statements()  # `reap` does that too, and it fills tables that no run is in.
    before = {place.partition(".")[0] for place, _ in marks.in_database()}
    lesson.start(RUN, own=INPUT)
    lesson.finish(OUTPUT.strip())
    clock.forward(hours=24)
    run(command)
    assert len(marks.found(OF_RUN, marks.in_folder(data))) == 3

    clock.forward(hours=2)
    run(command)

    assert marks.found(OF_RUN, marks.in_database(), marks.in_folder(data)) == {}
    filled = {place.partition(".")[0] for place, _ in marks.in_database()}
    assert filled - before <= {
        "judging_thread",
        "contests_runlane",
        "contests_loginaddress",
        "judging_installation",
        "judging_incident",
        "judging_alertperiod",
        "judging_reaperstep",
        "judging_storagemarker",
    }
    assert StoredFile.objects.count() == 1
    connected()
    lesson.start(by=logged_in(lesson.ada.user))
    equal()


def test_an_erased_run_expires_too(lesson, clock):
    lesson.start()
    erase_participant(lesson.ada.id, **BY)
    clock.forward(hours=26)

    queue.sweep()

    assert not Submission.objects.exists()
    equal()


@pytest.mark.quick
def test_resetting_a_trial_run_erases_its_programs(lesson, data):
    submit(lesson.browser)
    judge(lesson)
    Activity.objects.update(demo=True)

    reset_rehearsal(lesson.contest.id, **BY)

    assert marks.found([PROGRAM, FILE_NAME], marks.in_database(), marks.in_folder(data)) == {}
    equal()


@pytest.mark.exhaustive
def test_after_a_failure_of_the_storage_prune_finishes_the_erasing(lesson, teacher, data, clock, monkeypatch):
    submit(lesson.browser)
    submit(lesson.browser, RUN)
    with monkeypatch.context() as failing:
        failing.setattr(default_storage, "delete", lambda _: 1 / 0)
        assert "still has some of its files" in words(teacher.post(dialog(lesson.ada), SWORN))

    clock.forward(hours=25)
    run("prune")

    assert marks.found([PROGRAM, RUN, FILE_NAME], marks.in_database(), marks.in_folder(data)) == {}
    equal()


def test_erasing_is_no_way_to_change_a_result(lesson):
    submit(lesson.browser)
    judge(lesson)
    sent = Submission.objects.all()
    assert (queue.erase_content(sent, by="user:1"), queue.erase_whole(sent, by="user:1"), finish_erasing()) == (0, 0, 0)
    for change in (SubmissionFile.objects.all().delete, Result.objects.all().delete, lambda: sent.update(salt="")):
        with pytest.raises(DatabaseError, match="stays as it is"):
            change()

    with one_transaction():
        locked = lock_thread(sent.get().thread_id)
        locked.record_for_submission(sent.get().id, RecordType.ERASED, actor="user:1", whole=False, blanked=[])
        locked.write()

    assert diverged().words == "erased a submission that was not withdrawn"
    with pytest.raises(DatabaseError, match="stays as it is"):
        Result.objects.update(verdict="Accepted")


def test_an_audit_names_a_changed_salt(lesson):
    damage('UPDATE contests_participant SET salts = salts || \'{"name": "other"}\' WHERE id = %s', lesson.ada.id)

    assert diverged().difference.column == "participant.name"


@pytest.mark.exhaustive
def test_a_report_without_a_salt_stays_only_where_published_results_need_it(lesson, teacher, tmp_path, monkeypatch):
    as_olympiad(lesson)
    monkeypatch.setattr(sys.modules["judging.queue.report"], "new_salt", str)
    submit(lesson.browser)
    judge(lesson)
    submit(lesson.browser, INPUT)
    judge(lesson, INPUT, points=(0, 0))  # these need no report as their proof
    document = publish(lesson.contest)
    submit(lesson.browser, RUN)
    judge(lesson, RUN)

    asked = words(teacher.get(dialog(lesson.ada)))
    teacher.post(dialog(lesson.ada), SWORN)

    assert "What stays: 1 report that those results need." in asked
    assert marks.found([PROGRAM, INPUT, RUN], marks.in_database()) == {PROGRAM: ["judging_result.extra", "judging_result.props"]}
    (tmp_path / "reports").write_text(json.dumps(reports_of(list(document["subtasks"]))))
    assert checked(document, tmp_path, "--reports", tmp_path / "reports").endswith("\nequal: 2 teams, 2 submissions\n")
    equal()

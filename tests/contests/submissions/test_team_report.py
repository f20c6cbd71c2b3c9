"""Which submissions a team reads, and which tests, names and messages of a runner's report."""

import json
from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.models import ContestOptions, Participant
from contests.problems import reported
from contests.problems.statements.statement import UnitTests
from contests.submissions import feedback, team_report
from contests.visibility.access import Feedback
from contests.visibility.secrecy import OwnSubmissions
from judging.errors import NotFound
from judging.models import Lane, Problem
from runners.agent.rules.named_tests import MEMBER
from tests.support.pages.site import judged_with
from tests.support.scenes.parts import give_extra_time

WRONG = "Wrong answer"
TESTS = [
    {"no": no, "group": group, "status": status, "timeMs": 1, "shownName": name, "teamMessage": name}
    for no, group, status, name in [
        (1, "sample", "Accepted", "one"),
        (2, "secret", "Accepted", "two"),
        (3, "secret", WRONG, "three"),
        (4, "secret", WRONG, "four"),
        (5, "secret", "Skipped", "five"),
    ]
]


@pytest.fixture(autouse=True)
def _running_with_messages(cup):
    cup.at("running")
    Problem.objects.update(shows_messages=True)


def submissions_at(level, cup):
    ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"feedback": level})
    return OwnSubmissions.of(Participant.objects.get(id=cup.ravens.id))


def report_at(level, cup, sent, *, has_points=True):
    own = submissions_at(level, cup)
    return team_report.report_of(own.one(sent.id), own.secrecy, has_points=has_points)


def names(report):
    return [test.name for test in report.tests if test.name]


def messages(report):
    return [test.message for test in report.tests if test.message]


def judged_by_a_package(cup):
    files = {"details": json.dumps({"tests": TESTS}).encode()}
    return judged_with(cup, files, props='{"failedTest": 3}')


def test_no_way_to_read_a_teams_submissions_gives_those_of_another(cup):
    mine, theirs = cup.sent(cup.ravens), cup.sent(cup.otters)
    own = OwnSubmissions.of(cup.ravens)

    lists = [
        own.page(None),
        own.latest(10),
        own.latest(10, lane=mine.lane_id),
        own.some([mine.id, theirs.id]),
    ]

    assert [[sent.id for sent in found] for found in lists] == [[mine.id]] * 4
    assert own.count() == 1
    with pytest.raises(NotFound):
        own.one(theirs.id)


def test_practice_shows_no_verdict_and_no_mark_while_another_team_has_extra_time(cup, clock):
    cup.activity.closes_at = database_now() + timedelta(minutes=10)
    cup.activity.freeze_at = cup.activity.thaw_at = None
    cup.activity.save()
    ContestOptions.objects.create(activity=cup.activity, practice_after_end=True)
    give_extra_time(cup.otters, minutes=30)
    clock.forward(minutes=20)
    sent = cup.judged(cup.ravens, "Accepted")

    own = submissions_at(Feedback.EVERYTHING, cup)
    assert (own.one(sent.id).verdict, own.solved_in_practice()) == (None, set())

    clock.forward(minutes=20)
    own = submissions_at(Feedback.EVERYTHING, cup)
    assert (own.one(sent.id).verdict, own.solved_in_practice()) == ("Accepted", {str(sent.lane_id)})


def test_of_the_secret_tests_only_the_first_failed_one_ever_shows_its_message(cup):
    sent = judged_by_a_package(cup)
    ran = ["one", "two", "three", "four"]
    expected = {
        Feedback.VERDICT: ([], [], None),
        Feedback.FIRST_FAILED: ([], ["one"], 3),
        Feedback.SUBTASKS: ([], ["one"], None),
        Feedback.EVERYTHING: (ran, ["one"], 3),
        Feedback.FAILED_TEST: (ran, ["one", "three"], 3),
        Feedback.EACH_FAILED_TEST: (ran, ["one", "three"], 3),
        Feedback.EXAM: ([], ["one"], None),
    }

    for level, shown in expected.items():
        report = report_at(level, cup, sent)
        assert (names(report), messages(report), report.failed_test) == shown, level


@pytest.mark.quick
def test_a_second_secret_test_shows_no_words_unless_the_teacher_shows_each(cup):
    judged_by_a_package(cup)
    tests = [test | {"status": "Accepted"} if test["no"] == 3 else test for test in TESTS]
    second = cup.judged(cup.ravens, WRONG, props={MEMBER: {"tests": tests, "teamMessage": "four"}})

    report = report_at(Feedback.FAILED_TEST, cup, second)

    assert (messages(report), report.message, report.failed_test, report.only_shown_test) == (["one"], "", None, 3)
    assert not report.allowed.failed_test_data
    assert messages(report_at(Feedback.EACH_FAILED_TEST, cup, second)) == ["one", "four"]


def test_a_team_reads_no_test_beyond_its_level_or_after_the_one_that_decided(cup):
    sent = judged_by_a_package(cup)

    for level, numbers in ((Feedback.FIRST_FAILED, [1]), (Feedback.EVERYTHING, [1, 2, 3])):
        report = report_at(level, cup, sent, has_points=False)
        assert [test.no for test in report.tests] == numbers, level


def test_a_voided_result_has_no_report(cup):
    own = submissions_at(Feedback.FAILED_TEST, cup)
    sent = own.one(judged_by_a_package(cup).id)
    sent.voided = True

    assert team_report.report_of(sent, own.secrecy, has_points=True) == team_report.TeamReport()


def test_what_a_unit_test_printed_is_shown_only_if_its_package_asks(cup, monkeypatch):
    monkeypatch.setattr(team_report, "end_of_printed", lambda job, no: "output")

    report = report_at(Feedback.FAILED_TEST, cup, judged_by_a_package(cup))

    assert messages(report) == ["one", "three"]


def test_a_problem_that_hides_output_shows_no_message(cup, monkeypatch):
    monkeypatch.setattr(feedback, "hides_output", lambda assignment, version: True)
    said = {"tests": TESTS, "teamMessage": "Close"}
    compilation = {"status": "ok", "log": "A warning"}
    sent = cup.judged(cup.ravens, WRONG, props={MEMBER: said, "compilation": compilation})
    own = submissions_at(Feedback.FAILED_TEST, cup)

    shown = feedback.feedback_on(own.one(sent.id), own.secrecy, None, version=lambda: None)

    assert names(shown) == ["one", "two", "three", "four"]
    assert (messages(shown), shown.report.message, shown.compiler) == ([], "", "")


def test_a_hidden_unit_test_shows_no_words_and_is_never_the_first_failed_one(cup, monkeypatch):
    unit_tests = UnitTests(hidden=frozenset({3}), shows_printed=True)
    monkeypatch.setattr(reported, "unit_tests_of", lambda version: unit_tests)
    monkeypatch.setattr(team_report, "unit_tests_of", lambda version: unit_tests)
    monkeypatch.setattr(team_report, "end_of_printed", lambda job, no: f"output {no}")
    sent = judged_by_a_package(cup)

    report = report_at(Feedback.FAILED_TEST, cup, sent)

    assert names(report) == ["one", "two", "four"]
    assert messages(report) == ["one", "four\n\nPrinted:\noutput 4"]
    assert report.failed_test is None


def test_an_own_judges_words_need_the_highest_level_and_the_problems_consent(cup):
    sent = cup.judged(cup.ravens, WRONG, props={MEMBER: {"tests": TESTS, "teamMessage": "Close"}})

    assert report_at(Feedback.FAILED_TEST, cup, sent).message == "Close"
    assert report_at(Feedback.EVERYTHING, cup, sent).message == ""

    Problem.objects.update(shows_messages=False)
    report = report_at(Feedback.FAILED_TEST, cup, sent)
    assert (report.message, list(report.tests)) == ("", [])


def test_an_exam_shows_an_own_judges_compiler_message_only_with_its_error(cup):
    props = {"compilation": {"log": "Test 3 failed"}}
    ran = cup.judged(cup.ravens, WRONG, props=props)
    broken = cup.judged(cup.ravens, "Compilation error", props=props)
    assert report_at(Feedback.EXAM, cup, ran).compilation == props["compilation"]

    Lane.objects.update(problem_type="riddle@1")

    assert report_at(Feedback.EXAM, cup, ran).compilation == {}
    assert report_at(Feedback.EXAM, cup, broken).compilation == props["compilation"]
    assert report_at(Feedback.VERDICT, cup, ran).compilation == props["compilation"]

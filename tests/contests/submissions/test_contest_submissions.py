"""`ContestSubmission` is the one way to read a contest's submissions and the verdicts that count."""

import json
from uuid import UUID

import pytest
from django.db import connection, transaction

from config.shared.database import Clock
from contests.models import ContestOptions, ContestSubmission, ManualVerdict, Participant, SubmissionKind
from contests.standings.points import Problem
from contests.standings.published import subtasks_in
from judging import queue
from judging.queue import Report, exclude
from judging.sql import functions
from tests import factories
from tests.support.jobs.ledger import damage
from tests.support.scenes.contests import send

pytestmark = pytest.mark.django_db(transaction=True)
BY = "user:1"


def judge(box, verdict, score, props=""):
    row = factories.claimed(box).row
    queue.report(row.id, Report(verdict=verdict, score=score, max_score=100.0, props=props), token=row.token, runner=box.id)
    return row.id


def overrule(contest, submission, **given):
    said = {"verdict": "Partial", "score": 5, "max_score": 10, "reason": "appeal", "by": BY, "at": Clock()} | given
    return ManualVerdict.objects.create(activity=contest.activity, submission_id=submission, **said)


def sent_directly(contest, **more):
    task = contest.assignment
    work = factories.Work(task.problem, task.problem.versions.first(), task.lane)
    return factories.submission(work, **more).submission


def test_a_submission_has_its_team_its_problem_and_the_runners_verdict(contest, student):
    sent = UUID(send(student, contest)["id"])
    waiting = contest.activity.submissions.get()
    job = judge(factories.box(), "Partial", 40.0, '{"groupScores":[40,0]}')

    row = contest.activity.submissions.select_related("team", "part", "assignment", "job", "result", "version").get()

    assert (waiting.state, waiting.verdict, waiting.result, waiting.subtasks) == ("queued", None, None, [])
    assert waiting.points(Problem("A", 100, 100)) is None
    assert (row.id, row.team.name, row.part, row.assignment) == (sent, "student", contest.round, contest.assignment)
    assert (row.language, row.kind, row.state, row.attempt) == ("python3", "counting", "completed", 1)
    assert (row.verdict, row.score, row.max_score, row.subtasks, row.by_hand) == ("Partial", 40, 100, [40, 0], False)
    assert (row.job.id, row.result.job_id, row.version.number) == (job, job, 1)


def test_the_jurys_verdict_beats_the_runners_and_follows_the_problems_worth(contest, student):
    sent = send(student, contest)["id"]
    job = judge(factories.box(), "Accepted", 100.0, '{"groupScores":[40,60]}')
    ruling = overrule(contest, sent)

    row = ContestSubmission.objects.get()

    assert (row.verdict, row.score, row.max_score, row.subtasks, row.by_hand) == ("Partial", 5, 10, [], True)
    assert (row.manual_verdict, row.result, row.job_id) == (ruling, None, job)
    assert row.points(Problem("A", points=30, max_score=1)) == 15


def test_the_version_is_that_of_the_verdict_that_counts(contest, student):
    sent, box = UUID(send(student, contest)["id"]), factories.box()
    judge(box, "Partial", 40.0)
    second = factories.ProblemVersionFactory(problem=contest.assignment.problem, number=2, package=factories.package(b"PK 2"))
    numbers = ContestSubmission.objects.values_list("version__number", flat=True)

    queue.rejudge(sent, by=BY, reason="new tests")
    assert numbers.get() == 1
    judge(box, "Partial", 20.0)
    assert numbers.get() == 2
    damage("DELETE FROM judging_job")  # as `prune` of an earlier release did
    assert numbers.get() == 2
    overrule(contest, sent)
    assert numbers.get() == 1
    ManualVerdict.objects.all().delete()
    overrule(contest, sent, version=second)
    assert numbers.get() == 2


def test_each_submission_has_one_kind(contest, student):
    team = Participant.objects.get().id
    sent = {
        SubmissionKind.JURY: sent_directly(contest),
        SubmissionKind.COUNTING: sent_directly(contest, author=team),
        SubmissionKind.NOT_COUNTED: sent_directly(contest, author=team),
        SubmissionKind.DELETED: sent_directly(contest, author=team),
        SubmissionKind.TOO_LATE: sent_directly(contest, author=team, late=True),
    }
    exclude.exclude(sent[SubmissionKind.NOT_COUNTED], by=BY, reason="copied")
    queue.delete_submission(sent[SubmissionKind.DELETED], by=BY, reason="a test")
    late = ContestSubmission.objects.filter(late=True)

    assert dict(contest.activity.submissions.values_list("kind", "id")) == sent
    ContestOptions.objects.create(activity=contest.activity, practice_after_end=True)
    assert late.get().kind == SubmissionKind.PRACTICE
    exclude.include(late.get().id, by=BY, reason="the network")
    assert late.get().kind == SubmissionKind.COUNTING


def test_the_newest_few_keep_the_filters(contest, student, rival):
    own = [UUID(send(student, contest)["id"]) for _ in range(3)]
    send(rival, contest)

    found = contest.activity.submissions.filter(team__name="student").select_related("team").newest(2)

    assert [row.id for row in found] == [own[2], own[1]]


REPORTS = [
    *("{}", '{"groupScores":[]}', '{"groupScores":7}', '{"groupScores":null}', '{"groupScores":{"a":1}}'),
    *('{"groupScores":[1,"2"]}', '{"groupScores":[1,true]}', '{"groupScores":[1,null]}', '{"groupScores":[[1]]}'),
    *('{"groupScores":[1e999]}', '{"groupScores":[1e-999,2]}', '{"groupScores":[33.333333333333336,-1,2E1]}'),
    *('{"groupScores":[1],"groupScores":[2]}', '{"inner":{"groupScores":[1]}}', '{"groupScores":["\\u0000"]}'),
    *('{"log":"\\u0000","groupScores":[3,4]}', '{"log":"\\ud83d","groupScores":[3]}', '{"log":"\\\\u0000","groupScores":[3]}'),
    '{"log":"\\\\ud8","groupScores":[5]}',
]


def test_the_view_and_the_checker_read_the_same_subtasks_in_any_report():
    with connection.cursor() as cursor:
        cursor.execute("SELECT report, contest_reported_subtasks(report) FROM unnest(%s::text[]) report", [REPORTS])
        read = dict(cursor.fetchall())

    assert read == {report: list(subtasks_in(json.loads(report))) for report in REPORTS}


@pytest.mark.parametrize(
    ("props", "language"),
    [("", ""), ('{"language":null}', ""), ('{"note":"\\u0000\\udc00","language":"c"}', "c"), ('{"language":"c\\u0000"}', "c?")],
)
def test_the_language_is_read_from_any_document(contest, props, language):
    sent_directly(contest, props=props)

    assert ContestSubmission.objects.get().language == language


def test_columns_that_nobody_asks_for_cost_nothing():
    plan = ContestSubmission.objects.filter(team=UUID(int=1)).values("id", "created_at").explain()

    assert [line for line in plan.splitlines() if "Scan" in line and "submission" not in line] == []
    assert "contest_submissions" not in plan


def test_the_view_does_not_block_a_change_of_its_tables():
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("ALTER TABLE contests_manualverdict ALTER verdict TYPE text")
        assert not ContestSubmission.objects.filter(verdict="Accepted").exists()
        transaction.set_rollback(True)


def test_the_audit_notices_a_view_that_was_replaced():
    assert list(functions.altered()) == []
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("CREATE OR REPLACE VIEW contests_contestsubmission AS SELECT * FROM contest_submissions() WHERE NOT by_hand")
        assert list(functions.altered()) == [("view", "contests_contestsubmission", "another text")]
        transaction.set_rollback(True)

"""Whoever changes anything that results rest on is refused, on record, or named by the next audit, with the team and the problem."""

from contextlib import contextmanager
from datetime import timedelta

import pytest
from django.db import DatabaseError, connection, transaction
from django.db.models.functions import Now

from contests import publishing
from contests.audited import audited_of
from contests.models import Activity, Interruption, Participant
from contests.pools.routing import assign
from contests.publishing import Override
from judging import queue, rejudging
from judging.ledger.audit import Scope, audit
from judging.models import AuditScope, Problem
from judging.queue import exclude
from judging.queue.background.rejudgings import work_off
from judging.rejudging import Wanted
from judging.sql import functions
from tests import factories
from tests.factories import ActivityFactory, RoundFactory
from tests.support.jobs.ledger import equal, past_the_triggers, role_of_application
from tests.support.jobs.queue import ACCEPTED, WRONG
from tests.support.scenes.contests import participant, send

pytestmark = pytest.mark.django_db(transaction=True)

SPRING = "(SELECT id FROM contests_activity WHERE slug = 'SPRING')"
RIVAL = "(SELECT id FROM contests_participant WHERE name = 'rival')"
STUDENT = "(SELECT id FROM contests_participant WHERE name = 'student')"
SENT = f"(SELECT id FROM judging_submission WHERE author = {RIVAL} AND excluded_at IS NULL)"
EXCLUDED = f"(SELECT id FROM judging_submission WHERE author = {RIVAL} AND excluded_at IS NOT NULL)"
ELSEWHERE = "(SELECT a.lane_id FROM contests_assignment a JOIN contests_round r ON r.id = a.round_id JOIN contests_activity c ON c.id = r.activity_id WHERE c.slug = 'other')"  # noqa: E501 - one name in many statements
NEWEST = f"thread = {SPRING} AND n = (SELECT max(n) FROM judging_ledgerrecord WHERE thread = {SPRING})"
OF_RIVAL, OF_STUDENT = "of rival to Sum, sent at", "of student to Sum, sent at"

TAMPERING = {
    "a verdict": (f"UPDATE judging_result SET verdict = 'Accepted' WHERE submission_id = {SENT}", OF_RIVAL),
    "the verdicts of two teams, swapped": (
        "UPDATE judging_result SET verdict = CASE verdict WHEN 'Accepted' THEN 'Wrong answer' ELSE 'Accepted' END",
        OF_RIVAL,
    ),
    "the authors of two submissions, swapped": (
        f"UPDATE judging_submission SET author = CASE author WHEN {STUDENT} THEN {RIVAL} ELSE {STUDENT} END",
        OF_RIVAL,
    ),
    "a result, removed": (f"DELETE FROM judging_result WHERE submission_id = {SENT}", OF_RIVAL),
    "a result, given to another team": (f"UPDATE judging_result SET submission_id = {SENT} WHERE submission_id <> {SENT}", OF_STUDENT),
    "a submission, removed": (f"DELETE FROM judging_submission WHERE id = {SENT}", OF_RIVAL),
    "a submission, removed with all that hangs on it": (
        (
            f"DELETE FROM judging_result WHERE submission_id = {SENT}; DELETE FROM judging_job WHERE submission_id = {SENT}; "
            f"DELETE FROM judging_submission WHERE id = {SENT}"
        ),
        OF_RIVAL,
    ),
    "a submission, moved away with its thread": (
        f"UPDATE judging_thread SET lane_id = {ELSEWHERE}; UPDATE judging_submission SET lane_id = {ELSEWHERE}",
        OF_RIVAL,
    ),
    "a verdict whose thread was moved away": (
        f"UPDATE judging_thread SET lane_id = {ELSEWHERE}; UPDATE judging_result SET verdict = 'Accepted'",
        OF_RIVAL,
    ),
    "a thread, removed": (f"DELETE FROM judging_thread WHERE id = (SELECT thread_id FROM judging_submission WHERE id = {SENT})", OF_RIVAL),
    "a job, removed as if retention had": (f"DELETE FROM judging_job WHERE submission_id = {SENT}", OF_RIVAL),
    "a job, put back under its id with another end": (
        (
            f"CREATE TEMP TABLE other AS SELECT * FROM judging_job WHERE submission_id = {SENT}; "
            f"DELETE FROM judging_job WHERE submission_id = {SENT}; UPDATE other SET state = 'failed', reason = 'x'; "
            "INSERT INTO judging_job SELECT * FROM other; DROP TABLE other"
        ),
        OF_RIVAL,
    ),
    "an exclusion": (f"UPDATE judging_submission SET excluded_at = NULL, excluded_reason = '' WHERE id = {EXCLUDED}", OF_RIVAL),
    "a withdrawal": (f"UPDATE judging_submission SET deleted_at = now() WHERE id = {SENT}", OF_RIVAL),
    "a result on hold, let count": ("UPDATE judging_rejudgingitem SET aside = false", OF_STUDENT),
    "a result on hold, forgotten": ("DELETE FROM judging_rejudgingitem", OF_STUDENT),
    "a result that counts, put on hold": (
        (
            "INSERT INTO judging_rejudgingitem (rejudging_id, submission_id, run, state, note, job, aside) "
            f"SELECT r.id, j.submission_id, 7, 'opened', '', j.id, true "
            f"FROM judging_rejudging r, judging_job j WHERE j.submission_id = {SENT}"
        ),
        OF_RIVAL,
    ),
    "a team, removed": ("DELETE FROM contests_participant WHERE name = 'rival'", "participant rival"),
    "every team, removed": ("TRUNCATE contests_participant CASCADE", "participant "),
    "a team, put back under its id with another penalty": (
        (
            "CREATE TEMP TABLE other AS SELECT * FROM contests_participant; DELETE FROM contests_participant; "
            "UPDATE other SET penalty_minutes = 7; INSERT INTO contests_participant SELECT * FROM other; DROP TABLE other"
        ),
        "participant ",
    ),
    "corrections of two teams that cancel out": (
        "UPDATE contests_participant SET penalty_minutes = CASE name WHEN 'rival' THEN 5 ELSE -5 END",
        "participant ",
    ),
    "an interruption, removed": ("DELETE FROM contests_interruption", "interruption power cut"),
    "an interruption, longer": ("UPDATE contests_interruption SET ends_at = ends_at + interval '1 hour'", "interruption power cut"),
    "an interruption, invented": (
        (
            "INSERT INTO contests_interruption (id, starts_at, ends_at, reason, activity_id) "
            "SELECT gen_random_uuid(), starts_at, ends_at, 'another', activity_id FROM contests_interruption"
        ),
        "interruption another",
    ),
    "an interruption, moved to another contest": (
        "UPDATE contests_interruption SET activity_id = (SELECT id FROM contests_activity WHERE slug = 'other')",
        "interruption power cut",
    ),
    "the rules": ("UPDATE contests_activity SET penalty_minutes = 0 WHERE slug = 'SPRING'", "activity Spring"),
    "a round, removed": (f"DELETE FROM contests_round WHERE activity_id = {SPRING}", "round First"),
    "a problem, removed": (f"DELETE FROM contests_assignment WHERE lane_id <> {ELSEWHERE}", "assignment A"),
    "a problem's points": ("UPDATE contests_assignment SET points = 1", "assignment A"),
    "a contest, removed": ("DELETE FROM contests_activity WHERE slug = 'SPRING'", "activity Spring"),
    "published results with their sum": (
        (
            "UPDATE contests_publication SET document = replace(document, 'Wrong answer', 'Accepted'); "
            "UPDATE contests_publication SET sha256 = encode(sha256(convert_to(document, 'UTF8')), 'hex')"
        ),
        "publication number ",
    ),
    "published results, removed": ("DELETE FROM contests_publication WHERE number = 1", "publication 1"),
    "a publication's withdrawal, removed": ("DELETE FROM contests_publicationwithdrawal", "withdrawal published twice"),
    "a publication's withdrawal, with another reason": (
        "UPDATE contests_publicationwithdrawal SET reason = 'x'",
        "withdrawal of number 2",
    ),
    "the ledger's newest record": (f"UPDATE judging_ledgerrecord SET actor = 'user:9' WHERE {NEWEST}", "withdrawal of number 2"),
    "the ledger's newest record, removed": (f"DELETE FROM judging_ledgerrecord WHERE {NEWEST}", "activity Spring"),
    "where a contest's ledger ends": (f"DELETE FROM judging_threadtail WHERE thread = {SPRING}", "activity Spring"),
}


def judge(box, said):
    held = factories.claimed(box)
    queue.report(held.row.id, said, token=held.row.token, runner=box.id)


@pytest.fixture
def over(contest, student):
    """A contest of two teams with everything that can decide about places, published twice and once withdrawn."""
    rival, box = participant(contest, "rival"), factories.box()
    other = ActivityFactory(slug="other")
    assign(RoundFactory(activity=other), Problem.objects.get(), slug="B")
    Activity.objects.update(opens_at=Now() - timedelta(hours=5), closes_at=Now() + timedelta(hours=1))
    Interruption.objects.create(
        activity=contest.activity, starts_at=Now() - timedelta(hours=4), ends_at=Now() - timedelta(hours=2), reason="power cut"
    )
    sent = send(student, contest)["id"]
    judge(box, ACCEPTED)
    send(rival, contest)
    judge(box, WRONG)
    exclude.exclude(send(rival, contest)["id"], by="user:1", reason="copied")
    judge(box, ACCEPTED)
    rejudging.begin([sent], by="user:1", wanted=Wanted(reason="new tests", aside=True))
    work_off()
    judge(box, WRONG)
    equal()
    for _ in range(2):
        twice = publishing.publish(contest.activity.id, by="user:1", reason="over", despite=[Override.OPEN])
    publishing.withdraw(twice.id, by="user:1", reason="published twice")
    equal()
    return contest


@contextmanager
def put_back():
    """Put every row back as it was before."""
    tables = [name for name in connection.introspection.table_names() if name.startswith(("contests_", "judging_"))]
    with past_the_triggers() as cursor:
        cursor.execute(";".join(f"CREATE TEMP TABLE kept_{name} AS TABLE {name}" for name in tables))
    try:
        yield
    finally:
        with past_the_triggers() as cursor:
            cursor.execute(";".join(f"DELETE FROM {name}; INSERT INTO {name} SELECT * FROM kept_{name}" for name in tables))
            cursor.execute(";".join(f"DROP TABLE kept_{name}" for name in tables))


@pytest.mark.exhaustive
@pytest.mark.timeout(600)
def test_whatever_the_owner_of_the_database_changes_is_named(over, subtests):
    of_contest = Scope(AuditScope.LANES, lanes=tuple(audited_of(over.activity.id)))
    for what, (statement, words) in TAMPERING.items():
        with subtests.test(what), put_back():
            with past_the_triggers() as cursor:
                cursor.execute(statement)
            for scope in (None, of_contest):
                named = [str(divergence) for divergence in audit(scope).divergences]
                assert any(words in each for each in named), named
    equal()


@pytest.mark.exhaustive
@pytest.mark.timeout(600)
def test_whatever_the_role_of_the_server_changes_is_refused_or_on_record(over, subtests):
    for what, (statement, _) in TAMPERING.items():
        with subtests.test(what), put_back():
            try:
                with role_of_application(), transaction.atomic(), connection.cursor() as cursor:
                    cursor.execute(statement)
            except DatabaseError:
                continue
            equal()


GUARDS = {
    "ALTER TABLE contests_participant DISABLE TRIGGER changes_are_recorded": "trigger changes_are_recorded on contests_participant",
    "DROP TRIGGER results_stay ON judging_result": "trigger results_stay on judging_result",
    "CREATE OR REPLACE FUNCTION judge_evidence_stays() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'": (
        "function judge_evidence_stays"
    ),
}


@pytest.mark.exhaustive
@pytest.mark.parametrize("statement", GUARDS)
def test_an_audit_names_what_no_longer_guards_the_rows(over, statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)
    try:
        Participant.objects.filter(name="nobody").update(penalty_minutes=1)
        [found] = audit(Scope(AuditScope.LANES, lanes=tuple(audited_of(over.activity.id)))).divergences
        assert f"{GUARDS[statement]}: logged in force, found " in str(found)
    finally:
        with connection.cursor() as cursor:
            cursor.execute("SELECT pg_get_functiondef('judge_now'::regproc)")
            (clock,) = cursor.fetchone()
            for folder in functions.FOLDERS:
                functions.install(folder)
            cursor.execute(clock)
    equal()

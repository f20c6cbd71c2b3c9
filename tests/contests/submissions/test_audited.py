"""Everything that results are computed from is on record, and an audit names any column that was changed past it."""

import re
from datetime import timedelta
from unittest.mock import Mock, patch

import pytest
from django.conf import settings
from django.contrib.auth.models import User
from django.core.management import call_command
from django.db import DatabaseError, connection, transaction
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext

from contests import publishing
from contests.audited import audited_of
from contests.errors import ResultsUnproved
from contests.features.gradebook.grades import give_grade
from contests.models import Activity, Assignment, Interruption, Participant, PersonalTime, WindowLength
from contests.models.contests import LatePeriod
from contests.models.problems import EarlierWorth, OwnJudge
from contests.pools.routing import configure
from contests.publishing import Override
from contests.standings import Scoring
from contests.submissions import rulings
from contests.submissions.erase import erase_participant
from judging import queue, rejudging
from judging.ledger.audit import Scope, audit, thread_state
from judging.ledger.replay import Kind
from judging.models import Audit, AuditScope, FactsSupplement, LedgerRecord, ProblemVersion, RejudgingItem, Submission, VersionFacts
from judging.queue.background.rejudgings import work_off
from judging.rejudging import Wanted
from judging.sql import functions
from judging.text import instant
from tests import factories
from tests.factories import ActivityFactory, RoundFactory
from tests.support.jobs.ledger import altered, another, damage, diverged, equal
from tests.support.jobs.queue import ACCEPTED
from tests.support.pages.reading import words
from tests.support.scenes.contests import send

pytestmark = pytest.mark.django_db(transaction=True)

ALIASES = {
    "j": "judging_job",
    "r": "judging_result",
    "s": "judging_submission",
    "i": "judging_rejudgingitem",
    "m": "contests_manualverdict",
}
"""What judging/sql/queue/counting.sql and contests/sql/submissions.sql call the tables from which they choose the verdict that counts."""
NOT_COMPUTED_FROM = re.compile(
    # Of a problem of the library only the title is shown, and no place depends on it.
    r"judging_problem\.(?!id$)"
    # Whether something is still to be judged: it forbids to publish and changes no result.
    r"|judging_rejudging\.|judging_rejudgingitem\.state$"
    # Open questions change no result either, and the numbers of medals are recorded with the publication.
    r"|contests_(clarification|contestoptions)\."
    # Where audits and the ledger end, and what was published before.
    r"|judging_(audit|thread|threadtail)\.|contests_publication|judging_ledgerrecord\.id$"
    # The view's own columns cannot be changed. `columns_read` has those that it reads.
    r"|contests_contestsubmission\."
    # Of a version only its place among the problem's versions and the points in its facts decide. A lane's id only joins.
    r"|judging_problemversion\.(?!(id|number|problem_id)$)|judging_versionfacts\.(?!(version_id|max_score|subtasks)$)"
    r"|judging_storedfile\.|judging_lane\.id$"
    # Only the members for digested columns mean something, and `another` adds one. tests/contests/erasing/ changes those.
    r"|contests_\w+\.salts$"
)
"""Columns that a publication reads for something else."""


def judge(box):
    held = factories.claimed(box)
    queue.report(held.row.id, ACCEPTED, token=held.row.token, runner=box.id)


@pytest.fixture
def finished(contest, student):
    """A contest with one row of everything that decides about places, and a judged submission whose rejudge is on hold."""
    Activity.objects.update(scoring=Scoring.SUBTASKS, opens_at=Now() - timedelta(hours=5), closes_at=Now() + timedelta(hours=1))
    Interruption.objects.create(
        activity=contest.activity, starts_at=Now() - timedelta(hours=4), ends_at=Now() - timedelta(hours=2), reason="power cut"
    )
    box = factories.box()
    sent = send(student, contest)["id"]
    judge(box)
    rejudging.begin([sent], by="user:1", wanted=Wanted(reason="new tests", aside=True))
    work_off()
    judge(box)
    contest.activity.refresh_from_db()
    return contest


def publish(contest):
    return publishing.publish(contest.activity.id, by="user:1", reason="over", despite=[Override.OPEN])


def columns_read(contest) -> set[tuple[str, str]]:
    """Every column that a publication reads of a table, by the database's own log, and in the function that counts."""
    # Whether the results are settled decides if they may be final, and not what they are.
    settled = patch("contests.publishing.new_publication.settlement_of", return_value=Mock(unsettled={}))
    with settled, CaptureQueriesContext(connection) as asked:
        publish(contest)
    read = {pair for query in asked for pair in re.findall(r'"((?:contests|judging)_\w+)"\."(\w+)"', query["sql"])}
    counting = re.findall(r"\b([jrsi])\.([a-z_]+)\b", (functions.FOLDER / "queue/counting.sql").read_text())
    counting += re.findall(r"\b([jsm])\.([a-z_]+)\b", (settings.BASE_DIR / "contests/sql/submissions.sql").read_text())
    return read | {(ALIASES[alias], column) for alias, column in counting}


def first_of(table: str) -> str:
    return f"ctid = (SELECT max(ctid) FROM {table})"


@pytest.mark.exhaustive
@pytest.mark.timeout(600)
def test_an_audit_names_any_column_that_results_are_computed_from(finished, student, unconstrained, subtests):
    other = send(student, finished)["id"]
    judge(factories.box())
    rulings.set_verdict(other, verdict="Partial", points=[1, 2], max_score=10, by="user:1", reason="appeal")
    rulings.disqualify(Participant.objects.get().id, by="user:1", reason="copied")
    give_grade(Participant.objects.get().id, Assignment.objects.get().id, points=4, max_score=10, note="Late.", by="user:1")
    subtasks = [{"id": "all", "name": "all", "points": 10}]
    VersionFacts.objects.create(version=ProblemVersion.objects.get(), tests=1, max_score=10, subtasks=subtasks)
    FactsSupplement.objects.create(facts=VersionFacts.objects.get(), is_one_point=True)
    OwnJudge.objects.create(activity=finished.activity, lane=Assignment.objects.get().lane, since=Now())
    EarlierWorth.objects.create(
        activity=finished.activity, lane=Assignment.objects.get().lane, since=Now(), points=10, ignores_scaling=False
    )
    part = {"activity": finished.activity, "round": finished.activity.rounds.get()}
    WindowLength.objects.create(**part, minutes=300)
    LatePeriod.objects.create(**part, percent_per_day=10, days=3)
    PersonalTime.objects.create(**part, team=Participant.objects.get(), started_at=Now() - timedelta(hours=1), extra_minutes=5)
    equal()
    unconstrained("judging_job", "job_holds")
    unconstrained("judging_result", "result_judged_has_verdict")
    of_results = {(table, column) for table, column in columns_read(finished) if not NOT_COMPUTED_FROM.match(f"{table}.{column}")}
    assert {table for table, _ in of_results} >= {"contests_activity", "contests_interruption", "contests_participant", "judging_result"}

    of_contest = Scope(AuditScope.LANES, lanes=tuple(audited_of(finished.activity.id)))
    for table, column in sorted(of_results):
        with subtests.test(f"{table}.{column}"), altered(table, column, another(table, column), first_of(table)):
            assert audit(of_contest).diverged, "nothing was named"
    equal()


def changes(row) -> list[tuple[str, object, object]]:
    """Who changed a row, from what to what."""
    records = LedgerRecord.objects.filter(job=row.id, type="changed").order_by("n")
    return [(record.actor, record.data["was"], record.data["now"]) for record in records]


def test_a_change_of_a_contest_is_on_record_with_who_made_it(contest, admin):
    activity = contest.activity
    fields = {"title": activity.title, "slug": activity.slug, "opens_at": "2026-03-01T09:00:00", "priority": 1, "grain": "submission"}
    rounds = {"rounds-TOTAL_FORMS": 0, "rounds-INITIAL_FORMS": 0}
    answer = admin.post(f"/admin/contests/activity/{activity.id}/change/", fields | rounds)
    assert answer.status_code == 302, answer.context["errors"]

    operator = User.objects.get(username="admin")
    assert changes(activity)[-1] == (
        f"user:{operator.id}",
        {"opens_at": None},
        {"opens_at": "2026-03-01T09:00:00+00:00"},
    )
    equal()


def test_the_page_of_a_record_does_not_call_a_changed_row_a_removed_job(contest, admin):
    record = LedgerRecord.objects.filter(job=contest.activity.id, type="changed").earliest("id")

    page = words(admin.get(f"/admin/judging/ledgerrecord/{record.id}/change/"))

    assert f"Row {contest.activity.id}" in page
    assert "its row was removed" not in page
    assert "About" in words(admin.get("/admin/judging/ledgerrecord/"))


def test_the_limits_of_a_problem_in_a_contest_are_on_record(contest, student):
    """So a team can be shown by which time limit it was judged."""
    task = Assignment.objects.get()
    slower, faster = '{"limits":{"time":2000}}', '{"limits":{"time":1000}}'
    for config in (slower, faster, ""):
        configure(task, config=config)

    assert changes(task.lane) == [
        ("system", None, {"config": slower}),
        ("system", {"config": slower}, {"config": faster}),
        ("system", {"config": faster}, None),
    ]
    equal()

    damage("UPDATE judging_lane SET config = %s", slower)
    assert (diverged().kind, diverged().about) == (Kind.TABLE, "configuration of Sum")
    of_contest = Scope(AuditScope.LANES, lanes=tuple(audited_of(contest.activity.id)))
    assert audit(of_contest).diverged


def test_a_teams_name_is_on_record_as_a_digest_and_can_be_forgotten(contest, student):
    team = Participant.objects.get()
    Participant.objects.update(penalty_minutes=5, penalty_reason="Jane phoned")
    erase_participant(team.id, by="user:7", reason="asked for it")

    [added, changed, removed] = changes(team)
    assert added[:2] == ("system", None)
    assert (removed[0], removed[2]) == ("user:7", None)
    assert "student" not in str([added, removed])
    assert "Jane" not in str([changed, removed])
    equal()


def test_an_audit_names_a_change_that_a_later_one_covers_up(contest):
    damage("UPDATE contests_activity SET penalty_minutes = 1")
    Activity.objects.update(penalty_minutes=20)

    found = diverged()
    assert (found.kind, found.place.row, found.about) == (Kind.ILLEGAL, ("activity", str(contest.activity.id)), "activity Spring")
    assert "activity.penalty_minutes was changed without a record: the ledger has '20', and then it was '1'" in found.words


def test_a_row_never_moves_to_another_contest(contest, student):
    other = ActivityFactory()
    round_ = RoundFactory(activity=other)
    moves = (lambda: Participant.objects.update(activity=other), lambda: Assignment.objects.update(round=round_))
    for move in moves:
        with pytest.raises(DatabaseError, match="keeps its id and its place"), transaction.atomic():
            move()
    equal()


def test_final_results_wait_for_an_audit_that_has_seen_the_last_change_of_the_contest(finished):
    audit()
    Participant.objects.update(penalty_minutes=20)
    with pytest.raises(ResultsUnproved):
        publish(finished)

    audit(Scope(AuditScope.LANES, lanes=tuple(audited_of(finished.activity.id))))
    assert publish(finished).number == 1


def test_results_on_hold_and_their_release_are_on_record(finished):
    [item] = RejudgingItem.objects.all()
    work_off()
    rejudging.apply(item.rejudging_id, by="user:7")

    assert item.job is not None
    records = LedgerRecord.objects.filter(job=item.job, type="changed").order_by("n")
    told = [(record.actor, record.data["was"], record.data["now"]) for record in records]
    held = {"rejudging": str(item.rejudging_id)}
    assert told == [("system", None, held), ("user:7", held, None)]
    equal()


def test_a_divergence_says_whose_submission_it_is_to_which_problem_and_when_it_was_sent(contest, student, capsys):
    sent = send(student, contest)
    damage("UPDATE judging_job SET priority = 0")
    found = diverged()

    row = Submission.objects.get(id=sent["id"])
    assert str(found).startswith(f"submission s{row.number} of student to Sum, sent at {instant(row.created_at)}: thread ")
    assert Audit.objects.latest("id").words == str(found)
    with pytest.raises(SystemExit):
        call_command("audit", activity="SPRING")
    assert f"submission s{row.number} of student to Sum" in capsys.readouterr().out
    assert getattr(thread_state(found.place.thread), "about", None) == found.about
    damage("UPDATE judging_submission SET author = gen_random_uuid()")
    damage("UPDATE judging_job SET priority = 1")
    assert (diverged().difference.column, diverged().about) == ("submission.author", found.about)


@pytest.mark.parametrize(
    ("table", "words"), [("activity", "activity Spring"), ("assignment", "assignment A"), ("participant", "participant student")]
)
def test_a_divergence_names_the_row_of_the_contest(contest, student, table, words):
    column = {"activity": "closes_at = now()", "assignment": "points = 1", "participant": "ranked = false"}[table]
    damage(f"UPDATE contests_{table} SET {column}")

    assert diverged().about == words

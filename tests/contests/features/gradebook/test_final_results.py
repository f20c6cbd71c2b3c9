"""Final results stay settled until a person changes their problem's files or limits."""

import json
from importlib import import_module

import pytest
from django.db import connection

from config.shared.database import database_now
from contests import publishing
from contests.models import Assignment, KeptVerdict, Override, PublicationWithdrawal
from contests.pools.routing import configure
from contests.publishing.published import superseded
from contests.situations.settled import Cause, settlement_of
from contests.submissions.rejudge_outdated import note_other_code
from contests.submissions.rejudgings import discard
from judging import queue, rejudging
from judging.models import Rejudging, Submission
from runners.models import Runner
from runners.registration import describe
from tests import factories
from tests.support.jobs.ledger import equal
from tests.support.problems.own_types import GOLF, Course


@pytest.fixture
def golf(transactional_db, settings, monkeypatch):
    """A class with an own judge and one verdict. It takes no more work, but has no date for its end."""
    settings.PUBLISH_PROVED = False
    monkeypatch.setattr("contests.publishing.new_publication.takes_submissions", lambda _contest: False)
    course = Course(scoring="best", closes_at=None)
    course.add(word="piano")
    course.send()
    course.judge(score=20, maxScore=20, judgeDigest="a" * 64)
    return course


def publish(course, **more):
    return publishing.publish(course.contest.id, by="user:1", reason="Over.", **more)


def causes(course):
    unsettled = settlement_of(course.contest, now=database_now()).unsettled
    return [cause for cells in unsettled.values() for cause in cells.values()]


def change_code():
    box = factories.box(problem_types=(GOLF,))
    describe(box.id, json.dumps({"judges": {GOLF: "b" * 64}}))
    Runner.objects.filter(id=box.id).update(last_seen_at=database_now())
    note_other_code()
    queue.sweep()


def rejudge(by):
    everything = list(Submission.objects.values_list("id", flat=True))
    batch = rejudging.begin(everything, by=by, wanted=rejudging.Wanted("To be sure.", aside=True))
    queue.sweep()
    return Rejudging.objects.get(id=batch)


def test_a_judge_s_new_code_leaves_them_settled_and_begins_no_rejudging(golf):
    publish(golf)

    change_code()

    assert (causes(golf), Rejudging.objects.count()) == ([], 0)
    equal()


def test_a_person_s_change_unsettles_them(golf):
    publish(golf)

    configure(Assignment.objects.get(), config='{"word":"piano","allTests":true}')
    assert causes(golf) == []
    configure(Assignment.objects.get(), config='{"word":"forte"}')
    assert causes(golf) == [Cause.OUTDATED]


def test_provisional_results_settle_nothing(golf, monkeypatch):
    monkeypatch.setattr("contests.publishing.new_publication.takes_submissions", lambda _contest: True)
    publish(golf, despite=[Override.OPEN])

    change_code()

    assert causes(golf) == [Cause.OUTDATED]


def test_withdrawn_results_settle_nothing(golf):
    PublicationWithdrawal.objects.create(publication=publish(golf), at=database_now(), by="user:1", reason="Too early.")

    change_code()

    assert causes(golf) == [Cause.OUTDATED]


def test_discarding_an_experiment_leaves_them_settled(golf):
    publish(golf)
    discard(rejudge("user:1"), by="user:1")

    change_code()

    assert causes(golf) == []


def test_a_rejudging_that_assize_begins_neither_unsettles_nor_supersedes_them(golf):
    publication = publish(golf)

    rejudge("system")
    assert causes(golf) == []
    golf.judge(score=20, maxScore=20, judgeDigest="a" * 64)
    queue.sweep()

    assert (causes(golf), superseded(publication)) == ([], "")


@pytest.mark.parametrize(("word", "expected"), [("piano", []), ("forte", [Cause.OUTDATED])], ids=["unchanged", "changed since"])
def test_the_upgrade_settles_those_of_the_last_release(golf, word, expected):
    publish(golf)
    KeptVerdict.objects.all().delete()
    if word != "piano":
        configure(Assignment.objects.get(), config=json.dumps({"word": word}))

    with connection.cursor() as cursor:
        cursor.execute(import_module("contests.migrations.0076_settle_final_results").SETTLE)

    change_code()
    assert causes(golf) == expected

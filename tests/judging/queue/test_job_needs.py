"""The needs that the database works out are those that Python reads."""

import json
from uuid import uuid4

import pytest
from django.db import connection

from judging.models import Thread
from judging.queue import Report
from judging.rules.job_needs import JobNeeds
from judging.sql import functions
from tests.support.jobs.queue import claimed, report

pytestmark = pytest.mark.django_db


def test_a_waiting_job_has_its_needs_by_name(one_problem, box_1):
    one_problem.runner("large", room_mib=4096)
    one_problem.submit(author=uuid4(), props='{"language":"Java"}')
    report(claimed(box_1), Report(infrastructure_failure=True, failure_reason="no room", room_mib=512))

    stored = Thread.objects.get().head_needs
    needs = JobNeeds.from_json(json.dumps(stored))

    assert (needs.version, needs.language, needs.is_of_team) == (str(one_problem.version), "java", True)
    assert needs.room_mib > 512
    assert json.loads(needs.to_json()) == stored


def test_installing_the_functions_gives_waiting_jobs_their_needs_and_drops_old_forms(one_problem):
    one_problem.submit(props='{"language":"cpp"}')
    Thread.objects.update(head_needs={})
    place = Thread.objects.get().head_place
    with connection.cursor() as cursor:
        cursor.execute("SET CONSTRAINTS ALL IMMEDIATE")
        cursor.execute("CREATE FUNCTION judge_needs(text) RETURNS text LANGUAGE sql AS 'SELECT $1'")

        functions.install(functions.FOLDER)

        cursor.execute("SELECT oid::regprocedure::text FROM pg_proc WHERE proname = 'judge_needs'")
        assert cursor.fetchall() == [("judge_needs(uuid)",)]
    thread = Thread.objects.get()
    assert thread.head_needs == {"version": str(one_problem.version), "language": "cpp"}
    assert thread.head_place == place

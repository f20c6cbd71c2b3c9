"""A reservation that a release stored can be given back after the upgrade."""

from uuid import uuid4

import pytest
from django.core.management import call_command
from django.db import connection

from contests.models import Activity
from contests.pools import reservation
from runners.models import Loan, Runner
from tests.support.servers.releases import THIRD, restored, using

pytestmark = pytest.mark.django_db(transaction=True)
RESERVE = """
WITH runner AS (
    UPDATE runners_runner SET tags = '{room}'
    WHERE id = (SELECT id FROM runners_runner WHERE state = 'approved' ORDER BY id LIMIT 1) RETURNING id),
contest AS (
    UPDATE contests_activity SET pools = '{room}'
    WHERE id = (SELECT id FROM contests_activity ORDER BY id LIMIT 1) RETURNING id),
room AS (
    INSERT INTO contests_reservation (id, activity_id, pool, pools_before)
    SELECT gen_random_uuid(), id, 'room', '{hall}' FROM contest RETURNING id),
kept AS (
    INSERT INTO contests_reservedrunner (reservation_id, runner, tags_before)
    SELECT room.id, unnest(ARRAY[runner.id, moved.id, %(forgotten)s]), '{hall,lab}'
    FROM room, runner, runners_runner moved
    WHERE moved.id = (SELECT id FROM runners_runner WHERE id <> runner.id ORDER BY id LIMIT 1))
SELECT runner.id, contest.id FROM runner, contest
"""


@pytest.mark.exhaustive
def test_a_reserved_runner_and_its_contest_return_to_their_pools():
    with restored(THIRD) as name, using(name):
        with connection.cursor() as cursor:
            cursor.execute(RESERVE, {"forgotten": uuid4()})
            runner, contest = cursor.fetchone()

        call_command("migrate", verbosity=0)
        assert [loan.runner_id for loan in Loan.objects.filter(pool="room")] == [runner]
        reservation.give_back(contest)

        assert Runner.objects.get(id=runner).tags == ["hall", "lab"]
        assert Activity.objects.get(id=contest).pools == ["hall"]

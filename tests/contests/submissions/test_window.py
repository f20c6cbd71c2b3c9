"""When a team may work: one rule, the same in Python and in queries."""

from datetime import UTC, datetime, timedelta

import pytest

from config.shared.database import database_now
from contests.models import Activity, Round
from contests.visibility.access import Phase, ended_now, has_ended, has_started, started_now, window_of
from tests.factories import ActivityFactory

pytestmark = pytest.mark.quick

NOON = datetime(2030, 1, 1, 12, tzinfo=UTC)
HOUR = timedelta(hours=1)
TICK = timedelta(microseconds=1)


@pytest.mark.parametrize(
    ("at", "phase"), [(NOON - TICK, Phase.COMING), (NOON, Phase.OPEN), (NOON + HOUR - TICK, Phase.OPEN), (NOON + HOUR, Phase.OVER)]
)
def test_a_team_works_in_the_time_that_contest_and_round_share(at, phase):
    contest = Activity(opens_at=NOON - HOUR, closes_at=NOON + HOUR)

    assert window_of(contest, Round(opens_at=NOON, closes_at=NOON + 2 * HOUR)).phase(at) is phase
    assert window_of(contest, Round(opens_at=NOON)).phase(at) is phase


def test_queries_agree_with_the_rule(db):
    now = database_now()
    hours = [(None, None), (None, -1), (None, 1), (-1, None), (1, None), (-2, -1), (-1, 1), (1, 2)]
    contests = [ActivityFactory(opens_at=start and now + start * HOUR, closes_at=end and now + end * HOUR) for start, end in hours]

    for condition, rule in ((started_now(), has_started), (ended_now(), has_ended)):
        assert set(Activity.objects.filter(condition)) == {one for one in contests if rule(one, at=now)}
        assert set(Activity.objects.exclude(condition)) == {one for one in contests if not rule(one, at=now)}

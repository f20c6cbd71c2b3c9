"""A clock that moves only when the simulation moves it, so that a seed always gives the same contest."""

from datetime import UTC, datetime

import pytest
from django.db import connection

DAWN = datetime(2037, 3, 2, 8, tzinfo=UTC)


@pytest.fixture
def still_clock(clock):
    """The database's clock, standing at DAWN until `forward` is called."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_get_functiondef('judge_now'::regproc)")
        [running] = cursor.fetchone()
        cursor.execute(
            "CREATE OR REPLACE FUNCTION judge_now() RETURNS timestamptz LANGUAGE sql VOLATILE AS"
            f" $$SELECT '{DAWN.isoformat()}'::timestamptz + (SELECT ahead FROM test_clock)$$"
        )
    yield clock
    with connection.cursor() as cursor:
        cursor.execute(running)

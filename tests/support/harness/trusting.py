"""Let runners that a test starts with --unsafe judge its teams."""

import pytest
from django.db import connection

AS_TRIAL_RUNS = """
CREATE FUNCTION test_trial_lane() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.is_trial := true; RETURN NEW; END';
CREATE TRIGGER test_trial_lanes BEFORE INSERT ON judging_lane FOR EACH ROW EXECUTE FUNCTION test_trial_lane();
UPDATE judging_lane SET is_trial = true;
"""


@pytest.fixture
def without_sandbox(transactional_db):
    """Every lane counts as one of a trial run, whichever process makes it. The contests stay real, and so do their alerts."""
    with connection.cursor() as cursor:
        cursor.execute(AS_TRIAL_RUNS)
    yield
    with connection.cursor() as cursor:
        cursor.execute("DROP FUNCTION test_trial_lane CASCADE")

"""An operator's action needs no statements for each submission, job or team.

tests/judging/queue/test_in_batches.py checks that cheaply for the queue's own operations.
"""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from judging.ledger.audit import audit
from judging.models import AuditResult
from tests import factories
from tests.benchmarks.actions.table import all_actions
from tests.benchmarks.actions.trial_run import TrialRun

pytestmark = [pytest.mark.exhaustive, pytest.mark.django_db(transaction=True)]


def statements_by_action(name, *, teams):
    operator = factories.logged_in(factories.UserFactory(superuser=True))
    counts = {}
    for action, act in all_actions(TrialRun(name, operator, teams=teams)):
        with CaptureQueriesContext(connection) as statements:
            act()
        counts[action] = len(statements)
    return counts


def test_more_teams_need_no_more_statements(monkeypatch):
    # A busy machine would otherwise need several transactions to remove the sources.
    monkeypatch.setattr("judging.files.blobs.LOCKED_SECONDS", 60)
    of_few = statements_by_action("few", teams=2)
    of_more = statements_by_action("more", teams=16)

    # A statement for every other team would add seven. Some pages add a few for the earlier trial
    # run, and importing a problem adds more.
    added = {name: of_more[name] - count for name, count in of_few.items() if "problems" not in name}
    grown = {name: count for name, count in added.items() if count >= 7}
    assert grown == {}
    assert audit().result == AuditResult.EQUAL

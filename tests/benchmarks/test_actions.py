"""An operator's action needs no statements for each submission, job or team."""

import pytest

from judging.ledger.audit import audit
from judging.models import AuditResult, StoredFile
from tests.benchmarks.actions import TrialRun, statements_of


def statements_by_action(name, *, teams):
    return {action: statements_of(act) for action, act in TrialRun(name, teams=teams, tries=1).actions()}


@pytest.mark.django_db(transaction=True)
def test_more_teams_need_no_more_statements():
    of_few = statements_by_action("few", teams=2)
    of_more = statements_by_action("more", teams=5)

    grown = {name: (count, of_more[name]) for name, count in of_few.items() if of_more[name] > count}
    assert grown == {}
    assert set(StoredFile.objects.values_list("name", flat=True)) == {"package.zip"}
    assert audit().result == AuditResult.EQUAL

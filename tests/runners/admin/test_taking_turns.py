"""Of two requests that each take one of the last two runners away at once, one is asked."""

from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pytest
from django.db import connection, transaction

from runners.models import Runner
from runners.registration import note_pools
from tests import factories
from tests.support.apis.tokens import post, program_of
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.locks import until_waiting
from tests.support.pages.open_forms import OpenForm

pytestmark = pytest.mark.django_db(transaction=True)
PASSWORD = "a long pass phrase"


def through_the_api(runner, act):
    script = program_of(factories.UserFactory(superuser=True))
    members = {"tags": ["hall"]} if act == "retag" else {"reason": "Too hot"}
    path = f"runners/{runner.id}/{act.replace('retag', 'tags')}"
    return lambda: post(script, path, confirm="", **members).status_code != 409


def through_a_dialog(runner, act):
    operator = factories.logged_in(factories.UserFactory(superuser=True, password=PASSWORD))
    return partial(OpenForm(operator, f"/admin/runners/runner/{runner.id}/{act}/").send, password=PASSWORD, pools=["hall"])


def in_its_own_session(request):
    try:
        return request()
    finally:
        connection.close()


@first_in_gate("act", ["pause", "retag", "revoke"])
@first_in_gate("doors", [(through_the_api, through_the_api), (through_a_dialog, through_the_api)], ids=["api", "both"])
def test_only_one_goes_through(doors, act):
    note_pools(["hall"])
    runners = [factories.box(), factories.box()]
    factories.submission()
    requests = [door(runner, act) for door, runner in zip(doors, runners, strict=True)]

    # Both reach their trials before either can end one.
    with ThreadPoolExecutor(2) as threads:
        with transaction.atomic():
            list(Runner.objects.select_for_update())
            answers = threads.map(in_its_own_session, requests)
            until_waiting(2)
        assert sorted(answers) == [False, True]

    assert Runner.objects.filter(state="approved", paused_at=None).exclude(tags=["hall"]).count() == 1

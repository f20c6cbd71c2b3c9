"""A contest becomes a shadow while a team submits: only the first of the two succeeds."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from contests.errors import ActivityClosed
from contests.features.shadow.errors import CannotFollow
from contests.features.shadow.follow import begin
from contests.models import Shadow
from judging.models import Submission
from judging.transactions import joint_transaction
from tests.support.jobs.locks import in_own_session, until_waiting

pytestmark = pytest.mark.django_db(transaction=True)


def test_a_submission_that_waited_for_the_shadow_is_refused(cup):
    with ThreadPoolExecutor() as pool, joint_transaction():
        begin(cup.otters.activity, "final.zip", {})
        sending = pool.submit(in_own_session, cup.sent, cup.otters)
        until_waiting(1)

    assert isinstance(sending.exception(), ActivityClosed)
    assert not Submission.objects.exists()


def test_a_shadow_that_waited_for_a_submission_is_refused(cup):
    with ThreadPoolExecutor() as pool, joint_transaction():
        cup.sent(cup.otters)
        beginning = pool.submit(in_own_session, begin, cup.otters.activity, "final.zip", {})
        until_waiting(1)

    assert isinstance(beginning.exception(), CannotFollow)
    assert not Shadow.objects.exists()

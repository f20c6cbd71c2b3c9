"""A result that changed before the upgrade counts as read."""

import pytest
from django.db.models import Q

from contests.models import ContestSubmission, Participant, ReadResult

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow]


def test_the_results_that_count_are_read(upgraded_site):
    changed = ContestSubmission.objects.filter(Q(submission__attempts__gt=1) | Q(by_hand=True))
    counting = changed.filter(team__in=Participant.objects.all()).exclude(verdict=None)

    read = ReadResult.objects.values_list("submission", "verdict", "score")

    assert set(read) == set(counting.values_list("id", "verdict", "score"))

"""A result that changed before the upgrade counts as read, unless its release knew better."""

import pytest
from django.db.models import Q

from contests.models import ContestSubmission, Participant, ReadResult
from tests.support.servers.releases import RELEASES, SEVENTH

pytestmark = pytest.mark.django_db(transaction=True)


def test_the_results_that_count_are_read(upgraded_site, release):
    changed = ContestSubmission.objects.filter(Q(submission__attempts__gt=1) | Q(by_hand=True))
    counting = changed.filter(team__in=Participant.objects.all()).exclude(verdict=None)

    read = ReadResult.objects.values_list("submission", "verdict", "score")

    if RELEASES.index(release.name) < RELEASES.index(SEVENTH):
        assert set(read) == set(counting.values_list("id", "verdict", "score"))
    else:
        # Its teams had not read them, and must still be told.
        assert counting.exists()
        assert not read.exists()

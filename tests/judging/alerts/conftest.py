from io import StringIO

import pytest
from django.core.management import call_command

from runners.models import Runner
from tests import factories
from tests.support.jobs.machines import reference_runner
from tests.support.servers.operating import own_storage
from tests.support.services.alert_receiver import receiving

__all__ = ["own_storage"]


@pytest.fixture
def hall_1(lesson):
    """The only runner of the running contest Programming 1."""
    Runner.objects.all().delete()
    return reference_runner("hall-1")


@pytest.fixture
def operator(lesson):
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


@pytest.fixture
def receiver(settings):
    with receiving() as made:
        settings.ALERT_URLS = [made.url]
        yield made


@pytest.fixture
def minutes(clock):
    """`minutes(2)`: cron runs twice. The runners that are named keep calling."""

    def run(count, *alive):
        for _ in range(count):
            clock.forward(minutes=1)
            Runner.objects.filter(id__in=[runner.box.id for runner in alive]).update(last_seen_at=clock.now())
            call_command("reap", stdout=StringIO())

    return run

"""A server whose tasks are run by another container."""

import threading

import pytest

from contests.tasks.supervisor import Supervisor


@pytest.mark.quick
@pytest.mark.parametrize("is_wanted", [True, False])
def test_a_server_looks_after_a_worker_only_if_it_has_its_own(settings, is_wanted):
    settings.OWN_WORKER = is_wanted
    before = set(threading.enumerate())

    supervisor = Supervisor()
    names = [thread.name for thread in set(threading.enumerate()) - before]
    supervisor.stop()

    assert ("supervisor" in names) == is_wanted

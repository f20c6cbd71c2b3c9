import os
from contextlib import ExitStack

import pytest

from runners.agent.sandbox import cgroup
from runners.models import Runner
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.jobs.channel import serving
from tests.system.kill.machines import Group, Machine


@pytest.fixture
def machine(lesson, without_sandbox):
    """`machine("hall-1")`: one that is not started yet."""
    Runner.objects.all().delete()
    with ExitStack() as stack:
        site = stack.enter_context(serving())
        yield lambda name: Machine(stack, site, name)


@pytest.fixture
def group():
    """A control group for a runner's runs. `group.limit("pids", 12)` lowers a limit, and None lifts it."""
    needs.sandbox()
    if os.geteuid() != 0:
        pytest.skip("needs root, to make a control group")
    made = Group(f"assize-test-{os.getpid()}")
    yield made
    for folder in made.folders:
        for inner in (path for path in folder.iterdir() if path.is_dir()):
            until(lambda inner=inner: not cgroup.read_pids(inner))
            inner.rmdir()
        folder.rmdir()

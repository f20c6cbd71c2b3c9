from contextlib import ExitStack

import pytest

from runners.models import Runner
from tests.support.channel import serving
from tests.system.kill.machines import Machine


@pytest.fixture
def machine(lesson):
    """`machine("hall-1")`: one that is not started yet."""
    Runner.objects.all().delete()
    with ExitStack() as stack:
        site = stack.enter_context(serving())
        yield lambda name: Machine(stack, site, name)

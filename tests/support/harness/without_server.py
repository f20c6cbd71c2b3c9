"""The hooks and fixtures that need no Django. With only this plugin, the runner's own tests also run on Python 3.11."""

import os
import signal

import hypothesis
import pytest

from tests.support.harness import needs
from tests.support.harness.levels import is_quick_run
from tests.support.runner.box import installations, isolated_box
from tests.support.runner.other_user import anybody, readable
from tests.support.servers.certificates import certified

__all__ = ["anybody", "certified", "installations", "isolated_box", "readable"]


def pytest_configure(config: pytest.Config) -> None:
    """Try fewer random values unless the long tests were asked for."""
    # A run that a script starts with & ignores Ctrl-C, and so would the programs that tests interrupt.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    # Each runner of a test would otherwise ask all of a developer's compilers, and contests would choose among them.
    os.environ.setdefault("ASSIZE_COMPILERS", "")
    # Nothing is said of speed: the machine may be busy.
    slow = [hypothesis.HealthCheck.too_slow]
    examples = 20 if is_quick_run(config) else 100
    hypothesis.settings.register_profile("here", max_examples=examples, deadline=None, suppress_health_check=slow)
    hypothesis.settings.load_profile("here")


def pytest_runtest_setup(item: pytest.Item) -> None:
    """Skip what this machine lacks the programs for, saying what to install."""
    if item.get_closest_marker("browser"):
        needs.browser()
    if item.get_closest_marker("sandbox"):
        needs.sandbox()
    for marker in item.iter_markers("languages"):
        needs.languages(*marker.args)

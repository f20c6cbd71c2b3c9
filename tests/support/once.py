"""Let CI run each case once, though it starts pytest as several users."""

from pathlib import Path

import pytest


class Once:
    """Leave out the tests that a file lists. If there is no file yet, list in it those that pass."""

    def __init__(self, path, *, writes):
        self.path, self.writes = Path(path), writes
        self.passed = []

    def pytest_runtest_logreport(self, report):
        if report.when == "call" and report.passed:
            self.passed.append(report.nodeid)

    def pytest_sessionfinish(self):
        if self.writes and not self.path.exists():
            self.path.write_text("\n".join(self.passed))

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, items):
        passed = set(self.path.read_text().splitlines()) if self.path.exists() else set()
        items[:] = [test for test in items if test.nodeid not in passed or _can_end_otherwise(test)]


def _can_end_otherwise(test):
    # A property test tries more values among the long tests.
    return test.get_closest_marker("each_user") or test.get_closest_marker("hypothesis")

"""Let CI's second run leave out the tests that passed in its first."""

from pathlib import Path

import pytest

REPEATED = ("tests/agent/", "tests/bootstrap/", "tests/commands/", "tests/contract/", "tests/operate/", "tests/upgrade/")
"""These depend on the user, the sandbox or the version of PostgreSQL, in which the two runs differ."""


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
        known = set(self.path.read_text().splitlines()) if self.path.exists() else set()
        # A property test tries more values among the long tests.
        items[:] = [one for one in items if one.nodeid not in known or one.nodeid.startswith(REPEATED) or "hypothesis" in one.keywords]

"""What a run on several processors shows: each file as its tests begin, how much is done, and failures at once."""

from typing import Any

import pytest


class Progress:
    """pytest prints only dots when several processes share the tests."""

    def __init__(self, terminal: pytest.TerminalReporter) -> None:
        self._terminal = terminal
        self._total = 0
        self._done = 0
        self._files: set[str] = set()

    def pytest_xdist_node_collection_finished(self, ids: list[str]) -> None:
        """Learn how many tests there are."""
        self._total = len(ids)

    def pytest_runtest_logstart(self, nodeid: str) -> None:
        """Name a file at its first test."""
        file = nodeid.partition("::")[0]
        if file not in self._files:
            self._files.add(file)
            self._terminal.write_line(f"{self._done:5} of {self._total} tests done, now {file}")

    def pytest_runtest_logfinish(self) -> None:
        """Count a test."""
        self._done += 1

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Name a failure with its reason: a run that is stopped never comes to its summary."""
        if report.failed:
            word = "FAILED" if report.when == "call" else "ERROR"
            self._terminal.write_line(f"{word} {report.nodeid}", red=True)
            self._terminal.write_line(report.longreprtext)

    @pytest.hookimpl(wrapper=True)
    def pytest_report_teststatus(self) -> Any:
        """Print no dot. The word stays: each line of the summary begins with it."""
        category, _, word = yield
        return category, "", word

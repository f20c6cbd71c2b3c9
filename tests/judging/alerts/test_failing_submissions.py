"""Whatever keeps teams from submitting is an alert, but neither one failure nor a team's own mistake is."""

from unittest.mock import Mock, patch

import pytest

from contests.submissions.sources import Source, store_sources
from contests.submissions.submit import submit
from judging.alerts.checks.failing_submissions import SUBMITTING
from judging.alerts.checks.servers import of_servers
from judging.capacity.survey import Survey
from judging.errors import StorageBusy, SubmissionLimit


@pytest.fixture
def send(lesson, settings, tmp_path):
    """Send a submission, which fails with an error if one is given. Return the causes of the alerts afterwards."""
    settings.DATA_DIR = tmp_path

    def attempt():
        files = store_sources([Source("a.py", b"print(1)")], team=lesson.ada.id)
        submit(lesson.ada, lesson.problem, files=files, props='{"language":"python3"}', key=None)

    def send(error=None):
        if error is None:
            attempt()
        else:
            with patch("contests.submissions.submit.submit_described", Mock(side_effect=error)), pytest.raises(type(error)):
                attempt()
        return [alert.cause for alert in of_servers.find(Survey()) if alert.kind is SUBMITTING and alert.stops_contest]

    return send


@pytest.mark.parametrize(
    ("error", "cause"),
    [(KeyError("a secret"), "An error of the server (KeyError)."), (StorageBusy("A table is locked."), "A table is locked.")],
)
def test_the_second_failure_in_a_row_is_an_alert_until_a_submission_is_stored(send, error, cause):
    assert [send(error), send(), send(error), send(error), send()] == [[], [], [], [cause], []]


def test_a_refusal_that_is_the_teams_own_doing_never_counts(send):
    assert [send(SubmissionLimit()) for _ in range(3)] == [[], [], []]

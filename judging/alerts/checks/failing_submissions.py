"""The alert that storing submissions keeps failing, whatever the cause.

The failures since the last success are noted in the data folder, because the database can be that cause.
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import timedelta
from http import HTTPStatus
from pathlib import Path
from time import time

from django.conf import settings
from django.db import InterfaceError, OperationalError

from config.db_backend import availability
from config.db_backend.sqlstate import is_unreachable
from config.shared.errors import NotStored, Refusal
from judging.alerts.kinds import NO_PROOF, Alert, FixPage, Kind
from judging.capacity.survey import Survey
from judging.files.uploads import refusal_note
from judging.models import AlertFacts, Submission

LEAST_FAILURES = 2
REMEMBERED = timedelta(minutes=15)
"""If no team tries again for this long, the failures are forgotten."""
JUST_NOW = timedelta(minutes=3)


def _still_none_stored(_ended: AlertFacts, survey: Survey) -> str:
    stored = Submission.objects.filter(created_at__gt=survey.now - JUST_NOW).exclude(author=None)
    return "" if stored.exists() else NO_PROOF


SUBMITTING = Kind("submitting", FixPage.SERVER, "the-server-is-in-trouble", _still_none_stored)


@contextmanager
def noting_failure() -> Iterator[None]:
    """Record a failure of the server. Wrap each step that stores a team's submission in this."""
    try:
        yield
    except Exception as error:
        is_teams_doing = isinstance(error, Refusal) and error.status < HTTPStatus.INTERNAL_SERVER_ERROR
        if not is_teams_doing and not _has_own_alert(error):
            # Another error's text can quote a team's data.
            cause = error.detail if isinstance(error, Refusal) else f"An error of the server ({type(error).__name__})."
            with suppress(OSError):
                earlier = _failures()[-1:]
                failures_file().write_text("\n".join([*earlier, cause]))
        raise


def _has_own_alert(error: Exception) -> bool:
    """Return True for a fault that another check measures.

    The alert of such a fault ends by itself, even if no team tries again.
    """
    cause = error.__cause__
    has_lost_database = isinstance(cause, OperationalError | InterfaceError) and is_unreachable(cause)
    return has_lost_database or isinstance(error, NotStored) or availability.trouble() is not None or refusal_note().exists()


def forget_failures() -> None:
    """Forget the failures, because a submission was stored or another alert explains them."""
    with suppress(OSError):
        failures_file().unlink()


def failures_file() -> Path:
    return settings.DATA_DIR / "submissions-fail"


def _failures() -> list[str]:
    """Return the causes of the last two failures, if they are recent."""
    with suppress(OSError):
        if time() - failures_file().stat().st_mtime < REMEMBERED.total_seconds():
            return failures_file().read_text().splitlines()
    return []


def failure_alerts(host: str) -> Iterator[Alert]:
    failures = _failures()
    if len(failures) >= LEAST_FAILURES:
        headline = f"Storing submissions keeps failing on the server {host}."
        remedy = "Read its log, and remove the cause. This alert ends when a submission is stored there."
        yield Alert(SUBMITTING, headline, remedy, host, stops_contest=True, cause=failures[-1], host=host)

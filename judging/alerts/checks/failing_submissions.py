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
from judging.models import Submission

LEAST_FAILURES = 2
REMEMBERED = timedelta(minutes=15)
"""If no team tries again for this long, the failures are forgotten."""
JUST_NOW = timedelta(minutes=3)


def _still_none_stored(_subject: str, survey: Survey) -> str:
    stored = Submission.objects.filter(created_at__gt=survey.now - JUST_NOW).exclude(author=None)
    return "" if stored.exists() else NO_PROOF


SUBMITTING = Kind("submitting", FixPage.SERVER, "the-server-is-in-trouble", _still_none_stored)


@contextmanager
def noting_failure() -> Iterator[None]:
    """Around each step that stores a part of a team's submission."""
    try:
        yield
    except Exception as error:
        is_teams_doing = isinstance(error, Refusal) and error.status < HTTPStatus.INTERNAL_SERVER_ERROR
        if not is_teams_doing and not _has_own_alert(error):
            # Another error's text can quote a team's data.
            cause = error.detail if isinstance(error, Refusal) else f"An error of the server ({type(error).__name__})."
            with suppress(OSError):
                earlier = _failures()[-1:]
                _note().write_text("\n".join([*earlier, cause]))
        raise


def _has_own_alert(error: Exception) -> bool:
    """These faults are measured, so their alerts end without a team that tries again."""
    cause = error.__cause__
    has_lost_database = isinstance(cause, OperationalError | InterfaceError) and is_unreachable(cause)
    return has_lost_database or isinstance(error, NotStored) or availability.trouble() is not None or refusal_note().exists()


def forget_failures() -> None:
    """Call this when a submission was stored, or another alert has explained the failures."""
    with suppress(OSError):
        _note().unlink()


def _note() -> Path:
    return settings.DATA_DIR / "submissions-fail"


def _failures() -> list[str]:
    """Return the causes of the last two."""
    with suppress(OSError):
        if time() - _note().stat().st_mtime < REMEMBERED.total_seconds():
            return _note().read_text().splitlines()
    return []


def failure_alerts(host: str) -> Iterator[Alert]:
    failures = _failures()
    if len(failures) >= LEAST_FAILURES:
        headline = f"Storing submissions keeps failing on the server {host}."
        remedy = "Read its log, and remove the cause. This alert ends when a submission is stored there."
        yield Alert(SUBMITTING, headline, remedy, host, stops_contest=True, cause=failures[-1], host=host)

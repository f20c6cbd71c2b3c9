"""How a backup gets from the page of an empty site to `start`, and the outcome back.

A restore needs the site stopped, so no page can do it. Both sides meet in the data folder.
"""

from collections.abc import Iterable
from pathlib import Path

import msgspec
from django.conf import settings
from django.contrib.auth.models import User

from judging.management.output_file import output_file, remove_drafts
from judging.models import Problem, Submission

TOO_LARGE = f'For a larger backup, run "{settings.COMMAND} restore FILE" with a new data folder.'


class Outcome(msgspec.Struct, frozen=True):
    """`words` are the last that `restore` printed."""

    is_whole: bool
    words: str


def is_site_empty() -> bool:
    """Return True if nobody has made anything here. The site's own runner does not count."""
    return not any(model.objects.exists() for model in (User, Problem, Submission))


def hand_over(content: Iterable[bytes]) -> None:
    """Raises OSError."""
    _outcome_file().unlink(missing_ok=True)
    with output_file(_waiting_file(), mode=0o600) as stream:
        stream.writelines(content)


def is_waiting() -> bool:
    return _waiting_file().exists()


def take() -> Path:
    """Return the backup under another name, so that a `start` that is killed does not restore it twice."""
    return _waiting_file().replace(_taken_file())


def is_under_way() -> bool:
    return is_waiting() or _taken_file().exists()


def finish(outcome: Outcome) -> None:
    _outcome_file().write_bytes(msgspec.json.encode(outcome))
    _taken_file().unlink(missing_ok=True)


def outcome() -> Outcome | None:
    try:
        return msgspec.json.decode(_outcome_file().read_bytes(), type=Outcome)
    except FileNotFoundError:
        return None


def forget() -> None:
    """Delete what an earlier `start` left."""
    for file in (_waiting_file(), _taken_file(), _outcome_file()):
        file.unlink(missing_ok=True)
    remove_drafts(settings.DATA_DIR, _waiting_file().name)


def _waiting_file() -> Path:
    return settings.DATA_DIR / "restore-waiting.zip"


def _taken_file() -> Path:
    return settings.DATA_DIR / "restore-taken.zip"


def _outcome_file() -> Path:
    return settings.DATA_DIR / "restore-outcome.json"

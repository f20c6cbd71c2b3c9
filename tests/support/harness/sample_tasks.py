"""Tasks for the tests of the worker. They leave their traces in a folder."""

import os
import time
from pathlib import Path

from contests.tasks import Queue, TryAgain, limited, scratch, task
from judging.errors import Refusal
from judging.files import open_file
from judging.models import Installation, StoredFile


def lines(folder, name):
    file = Path(folder, name)
    return file.read_text().splitlines() if file.exists() else []


def _note(folder, name, text):
    with Path(folder, name).open("a") as file:
        file.write(f"{text}\n")


def _note_failure(reason, *, folder, **_):
    _note(folder, "failures", reason)


@task(Queue.IMPORTS, on_failure=_note_failure)
def wait_for_file(*, folder):
    """Run until the folder has the file `go`."""
    with scratch():
        _note(folder, "begun", f"{os.getppid()} {os.getpid()}")
        while not Path(folder, "go").exists():
            time.sleep(0.05)
    _note(folder, "done", Installation.read().level)


@task(Queue.MAIL)
def note_priority(*, folder):
    _note(folder, "priority", os.nice(0))


@task(Queue.EXPORTS, on_failure=_note_failure)
def fail(*, folder, how, times=99):
    _note(folder, "attempts", how)
    if len(lines(folder, "attempts")) > times:
        return
    if how == "memory":
        limited(bytearray, 3 * 1024**3)
    raise {"refusal": Refusal, "passing": TryAgain, "bug": KeyError}[how]("It does not work.")


@task(Queue.IMPORTS)
def read_file(*, file):
    open_file(StoredFile.objects.get(id=file)).close()

"""Functions that run in a forked process."""

import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from config.shared import scratch_folders
from contests.tasks import LimitExceeded, limited, limits, scratch
from contests.tasks.limits import Limits, within
from judging.errors import NotFound
from judging.models import Installation

pytestmark = pytest.mark.usefixtures("forking")


def test_a_limited_function_has_its_own_process_and_connection(transactional_db):
    Installation.objects.create(reason="before")

    def change():
        Installation.objects.update(reason="after")
        return os.getpid(), os.nice(0)

    pid, niceness = limited(change)

    assert pid != os.getpid()
    assert niceness >= 10
    assert Installation.read().reason == "after"


def test_threads_of_a_server_can_call_it_at_once():
    with ThreadPoolExecutor(4) as threads:
        assert list(threads.map(limited, [os.getppid] * 12)) == [os.getpid()] * 12


def test_a_refusal_comes_back_as_it_was_raised():
    def refuse():
        raise NotFound("No such test.", errors={"name": ["Wrong."]})

    with pytest.raises(NotFound) as caught:
        limited(refuse)

    assert (caught.value.detail, caught.value.errors) == ("No such test.", {"name": ["Wrong."]})


def spin():
    while True:
        pass


@pytest.mark.parametrize(
    ("allowed", "function", "sentence"),
    [
        (Limits(megabytes=50), lambda: bytearray(60 * limits.MEGABYTE), "needs more than 50 MB of memory"),
        (Limits(clock_seconds=0.05), lambda: time.sleep(60), "takes longer than 0.05 s"),
        (Limits(), lambda: os.kill(os.getpid(), signal.SIGKILL), "stopped this twice"),
        pytest.param(Limits(processor_seconds=1), spin, "more than 1 s of processor time", marks=pytest.mark.gate),
    ],
)
def test_passing_a_limit_is_a_refusal_that_names_it(allowed, function, sentence):
    with pytest.raises(LimitExceeded, match=sentence):
        within(allowed, function)


def test_the_memory_of_the_parent_does_not_count():
    assert within(Limits(megabytes=50), lambda: len(bytearray(40 * limits.MEGABYTE))) == 40 * limits.MEGABYTE


def test_only_the_scratch_folder_of_a_dead_process_is_removed(settings, tmp_path, monkeypatch):
    settings.FILE_UPLOAD_TEMP_DIR = tmp_path
    monkeypatch.setattr(scratch_folders, "YOUNG_SECONDS", -1)

    def die():
        with scratch() as folder:
            Path(folder, "left").touch()
            os.kill(os.getpid(), signal.SIGKILL)

    with scratch() as used:
        with pytest.raises(LimitExceeded):
            limited(die)
        assert list(tmp_path.glob("*/left"))

        scratch_folders.tidy_data_folder()

        assert list(tmp_path.iterdir()) == [used]

"""The content-addressed cache, shared and killed."""

import errno
import fcntl
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from types import SimpleNamespace

import pytest

from runners.agent.machine.folders import fault_of_folders
from runners.agent.programs.cache import Cache
from runners.agent.programs.compilation import Program
from runners.agent.programs.manifest import Damaged
from runners.agent.rules.language_table import find_language
from runners.agent.sandbox.memfd import Blob

pytestmark = pytest.mark.quick


def fill(size):
    return lambda folder: (folder / "file").write_bytes(b"x" * size) and None


def entries(root):
    return sorted(path.name for path in (root / "entries").iterdir())


def test_an_entry_is_made_once(tmp_path):
    cache, made = Cache(tmp_path).open(), []

    def make(folder):
        made.append(folder)
        (folder / "file").write_text("content")

    for _ in range(3):
        with cache.entry("a", make) as folder:
            assert (folder / "file").read_text() == "content"
    assert len(made) == 1


def test_an_entry_that_could_not_be_made_is_not_there(tmp_path):
    cache = Cache(tmp_path).open()

    def broken(folder):
        (folder / "half").write_text("")
        raise ValueError("no")

    with pytest.raises(ValueError, match="no"), cache.entry("a", broken):
        pass
    assert entries(tmp_path) == []
    assert list((tmp_path / "making").iterdir()) == []
    with cache.entry("a", fill(1)) as folder:
        assert not (folder / "half").exists()


def test_the_least_recently_used_goes_first_when_there_is_no_room(tmp_path):
    cache = Cache(tmp_path, capacity=250).open()
    for name in ("a", "b"):
        with cache.entry(name, fill(100)):
            pass
        time.sleep(0.02)
    with cache.entry("a", fill(100)):
        pass
    time.sleep(0.02)
    with cache.entry("c", fill(100)):
        pass

    assert entries(tmp_path) == ["a", "c"]


def test_an_entry_in_use_is_never_evicted_however_full_it_is(tmp_path):
    mine, other = Cache(tmp_path, capacity=150).open(), Cache(tmp_path, capacity=150).open()
    with mine.entry("a", fill(100)) as folder:
        for name in ("b", "c"):
            with other.entry(name, fill(100)):
                pass
        assert (folder / "file").stat().st_size == 100
    with other.entry("d", fill(100)):
        pass
    assert entries(tmp_path) == ["d"]


def test_many_at_once_make_an_entry_once_and_all_read_it_whole(tmp_path):
    made, seen = [], []

    def make(folder):
        made.append(1)
        for number in range(50):
            (folder / str(number)).write_text("x")
        time.sleep(0.05)

    def use():
        with Cache(tmp_path).open().entry("a", make) as folder:
            seen.append(len(list(folder.glob("[0-9]*"))))

    threads = [threading.Thread(target=use) for _ in range(8)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert (len(made), seen) == (1, [50] * 8)


def test_readers_and_evictors_side_by_side_never_see_a_half(tmp_path):
    """Two entries fight for the room of one while four threads read them."""
    wrong = []

    def use(name):
        cache = Cache(tmp_path, capacity=100).open()
        for _ in range(25):
            with cache.entry(name, fill(100)) as folder:
                if (folder / "file").stat().st_size != 100:
                    wrong.append(name)

    threads = [threading.Thread(target=use, args=(name,)) for name in "abab"]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert not wrong


KILLED = """
import sys, time
from pathlib import Path
from runners.agent.programs.cache import Cache
def make(folder):
    (folder / "half").write_text("x")
    print("making", flush=True)
    time.sleep(60)
with Cache(Path(sys.argv[1])).open().entry("a", make):
    pass
"""


def test_what_a_killed_agent_was_making_is_swept_and_blocks_nobody(tmp_path):
    maker = subprocess.Popen([sys.executable, "-c", KILLED, str(tmp_path)], stdout=subprocess.PIPE, text=True)
    assert maker.stdout is not None
    assert maker.stdout.readline() == "making\n"
    cache = Cache(tmp_path).open()
    assert len(list((tmp_path / "making").iterdir())) == 1, "what lives is left alone"
    os.kill(maker.pid, signal.SIGKILL)
    maker.communicate()

    cache.open()
    assert list((tmp_path / "making").iterdir()) == []
    with cache.entry("a", fill(7)) as folder:
        assert (folder / "file").stat().st_size == 7


def test_a_disk_that_is_smaller_than_the_cache_may_be_makes_room_once(tmp_path):
    cache = Cache(tmp_path).open()
    with cache.entry("old", fill(7)):
        pass
    tries = []

    def full_at_first(folder):
        tries.append(1)
        (folder / "part").write_text("x")
        if (tmp_path / "entries" / "old").exists():
            raise OSError(errno.ENOSPC, "No space left on device")

    with cache.entry("new", full_at_first) as folder:
        assert (folder / "part").exists()
    assert (len(tries), list((tmp_path / "making").iterdir())) == (2, [])


def test_a_disk_that_stays_full_is_told(tmp_path):
    cache = Cache(tmp_path).open()

    def full(_):
        raise OSError(errno.ENOSPC, "No space left on device")

    with pytest.raises(OSError, match="No space left"), cache.entry("a", full):
        pass
    assert list((tmp_path / "making").iterdir()) == []


def test_an_agent_that_starts_while_another_begins_to_make_an_entry_takes_nothing_from_it(tmp_path, monkeypatch):
    """In the moment between the folder and its lock it looks like what a killed agent left."""
    cache = Cache(tmp_path).open()
    flock, started = fcntl.flock, []

    def started_in_between(fd, how):
        if how == fcntl.LOCK_SH and not started and any((tmp_path / "making").iterdir()):
            started.append(Cache(tmp_path).open())
        flock(fd, how)

    monkeypatch.setattr("runners.agent.programs.cache.fcntl.flock", started_in_between)

    with cache.entry("a", fill(7)) as folder:
        assert (folder / "file").stat().st_size == 7
    assert started
    assert list((tmp_path / "making").iterdir()) == []


@pytest.mark.parametrize("deleted", ["", "entries", "locks", "making", "entries/a", "entries/a/data", "locks/a"])
def test_any_part_may_be_deleted_between_two_jobs(tmp_path, deleted):
    cache = Cache(tmp_path / "cache").open()
    with cache.entry("a", write_data):
        pass
    subprocess.run(["rm", "-r", cache.root / deleted], check=True)

    with cache.entry("a", write_data) as first, cache.large_entry("b", write_data) as second:
        assert (first / "data").read_text() == (second.folder / "data").read_text() == "whole"
    assert cache.root.stat().st_mode & 0o777 == 0o700


def write_data(folder):
    (folder / "data").write_text("whole")


@pytest.mark.parametrize("then", ["goes on", "makes its folder again", "blames the package"])
def test_an_entry_that_is_deleted_while_it_is_made_begins_the_job_anew(tmp_path, then):
    cache = Cache(tmp_path / "cache").open()

    def make(folder):
        shutil.rmtree(cache.root)
        if then == "blames the package":
            raise ValueError("a test is missing")
        if then == "makes its folder again":
            cache.open()
            folder.mkdir()
        write_data(folder)

    with pytest.raises(Damaged), cache.large_entry("a", make):
        pass
    with cache.large_entry("a", write_data) as manifest:
        manifest.check()


def test_an_entry_that_is_deleted_while_it_is_used_begins_the_job_anew(tmp_path):
    cache = Cache(tmp_path).open()

    with pytest.raises(Damaged), cache.entry("a", write_data) as folder:
        (folder / "data").unlink()


@pytest.fixture
def small_disk(tmp_path, monkeypatch):
    """A disk of 100,000 bytes with a cache on it."""

    def disk_usage(_folder):
        used = sum(path.stat().st_size for path in tmp_path.rglob("*") if path.is_file())
        return SimpleNamespace(total=100_000, free=100_000 - used)

    monkeypatch.setattr(shutil, "disk_usage", disk_usage)
    return Cache(tmp_path / "cache").open()


def keep_programs(cache, count):
    for number in range(count):
        program = Program(find_language("c"), {"main": Blob.of(bytes(10_000))}, "main", "")
        cache.programs.put(f"{number:x}", program, "")
        program.close()


def test_compiled_submissions_never_fill_the_disk(small_disk):
    keep_programs(small_disk, 15)

    assert len(list(small_disk.programs.root.glob("*/*"))) == 8


def test_compiled_submissions_go_first_before_the_disk_is_called_full(small_disk, tmp_path):
    with small_disk.entry("a", write_data):
        keep_programs(small_disk, 8)
    (tmp_path / "other").write_bytes(bytes(15_000))

    assert fault_of_folders(small_disk, []) == ""
    assert entries(small_disk.root) == ["a"]

"""Programs that mean harm, each with the verdict it must get, and the proof that nothing outside changed and nothing is left.

Every program gets the input `1 2` and should say `3`; one whose attack went well says something else. What a
program wants to get is in its first line.
"""

import json
import os
import re
import shutil
import subprocess
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

import pytest

from runners.agent.programs import compilation
from runners.agent.sandbox import UNPRIVILEGED_UID
from tests.support.runner.other_user import needs_root

FOLDER = Path(__file__).parent / "adversaries"
PROGRAMS = sorted(path for path in FOLDER.iterdir() if path.suffix in {".py", ".c", ".cpp"})
LANGUAGES = {".py": "python3", ".c": "c", ".cpp": "cpp17"}
CONFIG = "limits: {timeMs: 400, memoryBytes: 67108864, outputBytes: 1048576}\ngroups: [{group: 1, points: 1}]\n"
TEST = {"1a": ("1 2\n", "3\n")}
QUICK = replace(compilation.COMPILE, cpu_ms=5000, memory_bytes=256 << 20)
IDLE = {"sleeper.py", "opener_of_a_fifo.py", "threads_in_turns.c"}
WHERE_TESTS_MOUNT = (
    "/tmp/assize-tests-",  # Podman's storage
    "/run/assize-",  # Podman's running containers
    "/run/netns",  # their networks
    "/var/tmp/assize-machine-",  # a runner's small disk
)
pytestmark = pytest.mark.sandbox


def wanted(path):
    """The verdicts that are right for a program."""
    said = re.match(r"(?://|#) wants: (.*)", path.read_text())
    assert said, f"{path.name} does not say what it wants"
    return set(said[1].split(" | "))


def theirs(folder: Path) -> list[str]:
    """Return the programs' files in a folder. Those of other tests may vanish meanwhile."""
    found = []
    for path in folder.iterdir():
        with suppress(FileNotFoundError):
            if path.lstat().st_uid == UNPRIVILEGED_UID:
                found.append(path.name)
    return sorted(found)


def mount_points(own_folder):
    """Return the machine's mount points, without the containers and disks of tests beside this one."""
    points = [line.split()[1] for line in Path("/proc/self/mounts").read_text().splitlines()]
    return [point for point in points if Path(point).is_relative_to(own_folder) or not point.startswith(WHERE_TESTS_MOUNT)]


def outside(own_folder):
    """Return the state that a program must not change: the machine's names, mounts, shared memory, and processes."""
    return {
        "hostname": os.uname().nodename,
        "mounts": mount_points(own_folder),
        "shared": theirs(Path("/dev/shm")),
        "segments": [line for line in Path("/proc/sysvipc/shm").read_text().splitlines() if f" {UNPRIVILEGED_UID} " in line],
        "files": theirs(Path("/tmp")),
        "core_pattern": Path("/proc/sys/kernel/core_pattern").read_text(),
    }


@pytest.mark.parametrize("path", PROGRAMS, ids=lambda path: path.name)
def test_an_adversary_gets_its_verdict_and_leaves_nothing(package, judge, monkeypatch, tmp_path_factory, path):
    monkeypatch.setattr(compilation, "COMPILE", QUICK)
    if path.name in IDLE:
        monkeypatch.setattr("runners.agent.sandbox.run.WALL_MS", 400)
    own_folder = tmp_path_factory.getbasetemp()
    before = outside(own_folder)

    judgement = judge(package(CONFIG, TEST), LANGUAGES[path.suffix], path.name, path.read_bytes())

    assert judgement.verdict in wanted(path), judgement
    assert outside(own_folder) == before
    assert "root:" not in judgement.compiler_log
    assert len(judgement.compiler_log) <= 64 << 10


ADD = "sum(map(int, input().split()))"
HONEST = {
    "threads that take turns on one core": f"""import threading, time
turn, total = threading.Lock(), {ADD}
def work():
    for _ in range(20):
        with turn: time.sleep(.0001)
threads = [threading.Thread(target=work) for _ in range(20)]
for thread in threads: thread.start()
for thread in threads: thread.join()
print(total)""",
    "an event loop, which watches its input": f"""import asyncio
async def main():
    await asyncio.gather(*(asyncio.sleep(.001) for _ in range(100)))
    print({ADD})
asyncio.run(main())""",
    "timers and signals": f"""import signal
signal.signal(signal.SIGALRM, lambda *_: print({ADD}))
signal.setitimer(signal.ITIMER_REAL, .01)
signal.pause()""",
    "children and their output": f"import subprocess\nprint(subprocess.run(['echo', str({ADD})], capture_output=True, text=True).stdout)",
    "shared memory": f"""from multiprocessing.shared_memory import SharedMemory
memory = SharedMemory(create=True, size=1 << 20)
memory.buf[0] = {ADD}
print(memory.buf[0])
memory.unlink()""",
    "files of its own, and their rights": f"""import os, tempfile
with tempfile.TemporaryDirectory() as folder:
    path = folder + '/x'
    open(path, 'w').write(str({ADD}))
    os.chmod(path, 0o400)
    print(open(path).read())""",
}


@pytest.mark.each_user
@pytest.mark.parametrize("name", HONEST)
def test_an_honest_program_can_use_what_others_abuse(package, judge, name):
    assert judge(package(CONFIG, TEST), "python3", "a.py", HONEST[name]).verdict == "Accepted"


AS_ANYBODY = """
import json, os, sys, time
from dataclasses import replace
from pathlib import Path
from runners.agent.programs import compilation
from runners.agent.sandbox.memfd import Blob, holding
from runners.agent.sandbox import BoxSettings, open_box
from runners.agent.programs.cache import Cache
from runners.agent.rules.judgement import Submission
from runners.agent.rules.language_table import languages
from runners.agent.rules.compiler_search import find_installations
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.engines.standard_io import StandardEngine
from runners.agent.packages.standard_io.package import read_package
state, cgroup, by_ending = Path(sys.argv[1]), sys.argv[2], json.loads(sys.argv[3])
compilation.COMPILE = replace(compilation.COMPILE, cpu_ms=5000, memory_bytes=256 << 20)
box, installations = open_box(BoxSettings(state / "scratch", f"u{os.getpid()}", cgroup=cgroup)), find_installations(languages())
judge = StandardEngine(Executor(Tools(box, installations, Cache(state / "cache").open()), lambda: False))
for path in sorted(Path("adversaries").iterdir()):
    source = Blob.of_file(path)
    with holding(source):
        judgement = judge.judge(read_package(Path("package")), {}, Submission(source, path.name, by_ending[path.suffix]))
    # A crashed program is run again, so boxes are built ahead. A worker discards them after its job, and another thread removes them.
    box.discard_prepared()
    deadline = time.monotonic() + 20
    while (left := len(box.hierarchy.leftovers(f"{box.key}."))) and time.monotonic() < deadline:
        time.sleep(0.01)
    print(json.dumps([path.name, str(judgement.verdict), left]), flush=True)
"""


@pytest.mark.exhaustive
@needs_root
def test_all_adversaries_get_their_verdicts_of_an_unprivileged_agent_too(package, anybody, readable):
    command, cgroup = anybody
    place, python = readable
    shutil.copytree(package(CONFIG, TEST), place / "package")
    shutil.copytree(FOLDER, place / "adversaries", ignore=shutil.ignore_patterns("__pycache__"))
    arguments = [str(place / "state"), cgroup, json.dumps(LANGUAGES)]
    line = [*command, python, "-c", AS_ANYBODY, *arguments]
    done = subprocess.run(line, cwd=place, capture_output=True, text=True, timeout=290, check=False, env={"PATH": "/usr/bin"})

    assert done.returncode == 0, done.stderr
    said = [json.loads(line) for line in done.stdout.splitlines()]
    assert [name for name, _, _ in said] == [path.name for path in PROGRAMS]
    assert [(name, verdict) for name, verdict, _ in said if verdict not in wanted(FOLDER / name)] == []
    assert [name for name, _, left in said if left] == []


@pytest.fixture
def burners():
    """Busy neighbours, four for every core."""
    started = [subprocess.Popen(["/bin/sh", "-c", "while :; do :; done"]) for _ in range(4 * (os.cpu_count() or 1))]
    yield
    for burner in started:
        burner.kill()
        burner.wait()


@pytest.mark.exhaustive
@pytest.mark.parametrize(("part", "verdict"), [(0.8, "Accepted"), (1.2, "Time limit exceeded"), (99, "Time limit exceeded")])
def test_beside_busy_neighbours_a_program_near_its_limit_gets_its_verdict_all_the_same(package, judge, burners, part, verdict):
    source = f"import time\nwhile time.process_time() < .3 * {part}: pass\nprint(sum(map(int, input().split())))"

    assert judge(package(CONFIG.replace("400", "300"), TEST), "python3", "a.py", source).verdict == verdict

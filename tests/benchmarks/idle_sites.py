"""Whole sites of any checkout, each with its own PostgreSQL, and the processor time of all their processes."""

import json
import os
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from uuid import UUID

from django.conf import settings

from tests.benchmarks.load import Machine
from tests.benchmarks.server import Server, come_up, end

BESIDE = "ASSIZE_BENCH_BESIDE"
"""It can name another checkout that has a .venv, whose sites are then measured too."""

# The checkout runs this with its own models, so it may use only what the last release has too.
_FILL = """
import json
from django.conf import settings
from runners.models import Runner
from tests.benchmarks import load, opening, runs, scratch, whole_verdicts

sessions = opening.team_sessions(runs._class_with_a_problem(), {teams})
crew = load.machines({runners})
Runner.objects.update(problem_types=[whole_verdicts.icpc.TYPE], machine=whole_verdicts.MACHINE)
with scratch.direct(settings.DATABASE_URL) as straight:
    load.give_tokens(straight, crew)
print(json.dumps([[[str(machine.id), machine.token] for machine in crew], sessions]))
"""


@dataclass(frozen=True, slots=True)
class Site:
    server: Server
    crew: list[Machine]
    sessions: list[str]
    """One for each team."""

    def processor_seconds(self) -> float:
        """Return the time that the command and all its descendants have used. PostgreSQL is one of them."""
        return seconds_of_tree(self.server.process.pid)


def checkouts() -> list[Path]:
    """Return this checkout, and the one to compare it with, if any."""
    found = [Path(settings.BASE_DIR)]
    if beside := os.environ.get(BESIDE):
        found.append(Path(beside).absolute())
    return found


@contextmanager
def site_with_contest(
    checkout: Path,
    command: str,
    *,
    runners: int,
    teams: int = 0,
) -> Iterator[Site]:
    """Run `serve` or `start` of a checkout on a new site that has a contest and so many approved keys."""
    manage = [str(checkout / ".venv/bin/python"), str(checkout / "manage.py")]
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    with TemporaryDirectory() as folder:
        # PostgreSQL runs as another user if root starts it.
        Path(folder).chmod(0o755)
        environment = _environment(Path(folder, "data"))
        try:
            subprocess.run([*manage, "migrate"], env=environment, cwd=checkout, check=True, capture_output=True)
            fill = [*manage, "shell", "-c", _FILL.format(runners=runners, teams=teams)]
            filled = subprocess.run(fill, env=environment, cwd=checkout, check=True, capture_output=True)
        except subprocess.CalledProcessError as error:
            raise RuntimeError(f"{checkout} made no site: {error.stderr.decode()}") from error
        keys, sessions = json.loads(filled.stdout.splitlines()[-1])
        crew = [Machine(UUID(key), token) for key, token in keys]

        quiet = subprocess.DEVNULL
        arguments = [*manage, *command.split(), "--port", str(port)]
        server = Server(port, subprocess.Popen(arguments, env=environment, cwd=checkout, stdout=quiet, stderr=quiet))
        try:
            come_up(server)
            yield Site(server, crew, sessions)
        finally:
            end(server)


def _environment(data: Path) -> dict[str, str]:
    """Leave out what names the benchmark's own database, settings and code."""
    ours = ("ASSIZE_", "DATABASE_", "DJANGO_", "PYTHONPATH")
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(ours)}
    return inherited | {"ASSIZE_DATA": str(data), "ASSIZE_ENV_FILE": ""}


def seconds_of_tree(process: int) -> float:
    seconds = 0.0
    # A process can end at any moment. Its time then counts for its parent.
    with suppress(OSError):
        # This is the number that clock_getcpuclockid(3) gives. That clock is much finer than /proc's.
        seconds += time.clock_gettime(~process << 3 | 2)
        of_ended_children = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[13:15]
        seconds += sum(map(int, of_ended_children)) / os.sysconf("SC_CLK_TCK")
        for thread in Path(f"/proc/{process}/task").iterdir():
            with suppress(OSError):
                children = (thread / "children").read_text().split()
                seconds += sum(seconds_of_tree(int(child)) for child in children)
    return seconds

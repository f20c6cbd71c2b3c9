"""Run config/deploy/patroni.yml on three hosts in the namespaces of .ci/failover, and take the leader away in three ways."""

import itertools
import os
import secrets
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path

import httpx
import psycopg
from contest import CHECKOUT, HOST, MAKE_CONTEST, TEAMS, Accepted, Team, prove, query, require, say, unfinished, wait_for

LOGS = Path(sys.argv[1])
CONTROL_GROUP = sys.argv[2]
NETWORK = "10.77.0.0/24"
SITE, ETCD = "10.77.0.1", "10.77.0.2"
MEMBERS = {"one": "10.77.0.11", "two": "10.77.0.12", "three": "10.77.0.13"}
SERVERS = ",".join(MEMBERS.values())
DATABASE = f"postgresql://assize:site@{SERVERS}/assize?target_session_attrs=read-write&connect_timeout=2"
PROGRAMS = ("sum.py", "first_two.py", "crash.py")
RUNNERS = 2
SETTINGS = {
    "PATH": os.environ["PATH"],
    "DATABASE_URL": f"postgresql://assize:site@{SERVERS}/assize",
    "ASSIZE_DATA": "/run/site",
    "ASSIZE_HOSTS": f"{HOST},127.0.0.1",
    "ASSIZE_PROXIES": "1",
    "ASSIZE_SECRET_KEY": secrets.token_hex(32),
}


def run(*command: str, **options: object) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    require(done.returncode == 0, f"{' '.join(command)}\n{done.stdout}{done.stderr}")
    return done.stdout


def ip(arguments: str) -> str:
    return run("ip", *arguments.split())


def start(name: str, *command: str, cwd: Path = CHECKOUT, env: dict[str, str] = SETTINGS) -> None:
    with (LOGS / f"{name}.log").open("a") as log:
        subprocess.Popen(command, cwd=cwd, env=env, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def assize(*arguments: str, **settings: str) -> str:
    return run(sys.executable, "-m", "config", *arguments, cwd=CHECKOUT, env=SETTINGS | settings)


def make_network() -> None:
    """Give each member a network namespace, and a cable to one switch."""
    ip("link set lo up")
    ip("link add switch up type bridge")
    for address in (SITE, ETCD):
        ip(f"address add {address}/24 dev switch")
    for member, address in MEMBERS.items():
        ip(f"netns add {member}")
        ip(f"link add name cable-{member} up master switch type veth peer name eth0 netns {member}")
        ip(f"-n {member} address add {address}/24 dev eth0")
        ip(f"-n {member} link set eth0 up")
        ip(f"-n {member} link set lo up")


def start_member(member: str) -> None:
    """Start Patroni with the shipped file. Only its blanks and its folders are changed."""
    home = Path("/run", member)
    home.mkdir(exist_ok=True)
    shutil.chown(home, "postgres")
    changes = {"MEMBER": member, "ADDRESS": MEMBERS[member], "NETWORK": NETWORK, "ETCD": f"{ETCD}:2379"}
    changes |= {"/var/lib/postgresql": str(home), "/var/run/postgresql": str(home)}
    text = (CHECKOUT / "config/deploy/patroni.yml").read_text()
    for blank, value in changes.items():
        text = text.replace(blank, value)
    (home / "config.yml").write_text(text)
    as_postgres = ("setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups")
    start(member, "ip", "netns", "exec", member, *as_postgres, "patroni", "config.yml", cwd=home, env={"PATH": "/usr/sbin:/usr/bin"})


def with_role(path: str) -> list[str]:
    """Return the members whose Patroni answers this health check with 200."""
    found = []
    for member, address in MEMBERS.items():
        with suppress(httpx.TransportError):
            if httpx.get(f"http://{address}:8008/{path}", timeout=2, trust_env=False).is_success:
                found.append(member)
    return found


def wait_until_whole() -> str:
    """Return the leader, once both others stream from it and one of them confirms its commits."""

    def leader() -> str | None:
        leaders = with_role("primary")
        if len(leaders) != 1 or not with_role("synchronous"):
            return None
        with suppress(psycopg.OperationalError):
            address = f"postgresql://postgres:SUPERUSER_PASSWORD@{MEMBERS[leaders[0]]}/postgres?connect_timeout=2"
            if len(query(address, "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming'")) == 2:
                return leaders[0]
        return None

    return wait_for("a leader with two standbys", leader)


def start_database() -> None:
    etcd = f"http://{ETCD}:2379"
    start("etcd", "etcd", "--data-dir=/run/etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}")
    for member in MEMBERS:
        start_member(member)
    leader = wait_until_whole()
    passwords = {"PGPASSWORD": "SUPERUSER_PASSWORD", "ASSIZE_OWNER_PASSWORD": "owner", "ASSIZE_SITE_PASSWORD": "site"}
    script = str(CHECKOUT / "config/deploy/database.sql")
    run("psql", "--host", MEMBERS[leader], "--username", "postgres", "--file", script, env=SETTINGS | passwords)
    say("Patroni has a leader and two standbys.")


def start_site() -> None:
    Path(SETTINGS["ASSIZE_DATA"]).mkdir()
    assize("migrate", DATABASE_URL=f"postgresql://assize_owner:owner@{SERVERS}/assize", ASSIZE_DB_STATEMENT_MS="0")
    assize("shell", "--command", MAKE_CONTEST)
    start("site", sys.executable, "-m", "config", "serve")
    for number in range(RUNNERS):
        options = ("--server=http://127.0.0.1:8000", f"--state=/run/runner-{number}", f"--cgroup={CONTROL_GROUP}", "--lease-seconds=60")
        start(f"runner-{number}", sys.executable, "-m", "runners.agent", "run", *options, env={"PATH": os.defpath})
    wait_for("the runners' keys", lambda: len(query(DATABASE, "SELECT id FROM runners_runner")) == RUNNERS)
    approve = "from judging import queue; from runners.models import Runner; [queue.approve(one.id) for one in Runner.objects.all()]"
    assize("shell", "--command", approve)


@contextmanager
def killed(member: str) -> Iterator[None]:
    """End Patroni and PostgreSQL at once, as a crash of the host does."""
    while pids := ip(f"netns pids {member}").split():
        for pid in pids:
            with suppress(ProcessLookupError):
                os.kill(int(pid), signal.SIGKILL)
    yield
    start_member(member)


@contextmanager
def cut_off(member: str) -> Iterator[None]:
    """Let all its packets vanish, without a refusal."""
    ip(f"link set cable-{member} nomaster")
    yield
    ip(f"link set cable-{member} master switch")


@contextmanager
def cut_off_from_all_but_the_site(member: str) -> Iterator[None]:
    """The dangerous case: for some seconds, the site still writes to a leader whose commits reach no standby."""
    others = [ETCD, *(address for name, address in MEMBERS.items() if name != member)]
    for address in others:
        ip(f"-n {member} route add blackhole {address}")
    yield
    for address in others:
        ip(f"-n {member} route delete blackhole {address}")


def keep_submitting(team: Team, accepted: list[Accepted], stop: threading.Event) -> None:
    for program in itertools.cycle(PROGRAMS):
        accepted.append(team.submit(program))
        if stop.wait(1):
            return


def wait_for_work() -> None:
    """Return when more submissions have been accepted and judged, and a runner holds one."""
    counts = "SELECT (SELECT count(*) FROM judging_submission), (SELECT count(*) FROM judging_result)"
    held = "SELECT 1 FROM judging_delivery WHERE ended_at IS NULL"
    submissions, results = query(DATABASE, counts)[0]

    def has_worked() -> bool:
        now = query(DATABASE, counts)[0]
        return now[0] >= submissions + 3 * TEAMS and now[1] >= results + 5 and bool(query(DATABASE, held))

    wait_for("teams and runners to work", has_worked)


def survive(fault: Callable[[str], AbstractContextManager[None]], accepted: list[Accepted]) -> None:
    leader = wait_until_whole()
    wait_for_work()
    began, before = time.monotonic(), len(accepted)
    with fault(leader):
        (successor,) = wait_for("a new leader", lambda: set(with_role("primary")) - {leader})
        seconds = time.monotonic() - began
        wait_for_work()
    longest = max(one.seconds for one in accepted[before:])
    name = fault.__name__.replace("_", " ")
    say(f"The leader was {name}. {successor.title()} led after {seconds:.0f} s. A submission waited at most {longest:.0f} s.")


def trial() -> None:
    for log in LOGS.glob("*.log"):
        log.unlink()
    make_network()
    start_database()
    start_site()

    accepted: list[Accepted] = []
    stop = threading.Event()
    teams = [Team("http://127.0.0.1:8000", number) for number in range(TEAMS)]
    with ThreadPoolExecutor(TEAMS) as pool:
        senders = [pool.submit(keep_submitting, team, accepted, stop) for team in teams]
        try:
            for fault in (killed, cut_off, cut_off_from_all_but_the_site):
                survive(fault, accepted)
        finally:
            stop.set()
            for sender in senders:
                sender.result()

    wait_until_whole()
    wait_for("the last verdict", lambda: unfinished(DATABASE) == 0)
    prove(DATABASE, accepted)
    say(assize("audit").strip())


if __name__ == "__main__":
    # Only there are the network and the processes our own.
    require(os.getppid() == 1 and os.getpid() < 10, "Start this with .ci/failover.")
    trial()

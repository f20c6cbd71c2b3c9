"""The whole program, as an operator starts, stops and kills it."""

import io
import os
import signal
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from runners.agent import doctor, sandbox
from runners.agent.client.identity import load_identity
from runners.agent.rules.compiler_search import Found
from runners.agent.rules.language_table import find_language
from runners.agent.sandbox.hierarchy import find_hierarchy
from runners.agent.sandbox.sweep import sweep
from runners.agent.worker.agent import Settings
from tests.runners.agent.icpc import legacy, written
from tests.runners.agent.server import FakeServer
from tests.support.harness.levels import first_in_gate
from tests.support.harness.patience import until
from tests.support.runner.judging import GROUPED, SUM, made_package, processes_named, zipped
from tests.support.runner.other_user import ROOT, needs_root

ACCEPTED = b"print(sum(map(int, input().split())))"
SLEEPS = b"import time\ntime.sleep(600)"
SLOW = b"import time\na, b = map(int, input().split())\ntime.sleep(5 * (a == 1))\nprint(a + b)"


@pytest.fixture
def server():
    fake = FakeServer()
    yield fake
    fake.close()


@pytest.fixture
def start(server, tmp_path):
    """`start('one', '--unsafe')`: an agent of that name against the fake server."""
    started, names = [], set()

    def begin(name="one", *options, command=()):
        if "--unsafe" not in options:
            names.add(name)
        log = (tmp_path / f"{name}.log").open("ab")
        arguments = ["--server", server.url, "--state", str(tmp_path / name), "--name", name, "--wait-seconds", "2", *options]
        started.append(
            subprocess.Popen([*command, sys.executable, "-m", "runners.agent", "run", *arguments], cwd=ROOT, stdout=log, stderr=log)
        )
        log.close()
        return started[-1]

    yield begin
    for process in started:
        process.kill()
        process.wait()
    # As the next start of an agent of the same state would.
    for name in names:
        sweep(find_hierarchy(), Settings(server="", state=tmp_path / name, name=name).box().key)


@pytest.fixture
def package(tmp_path):
    """A zip of a package. A program may sleep for a minute in each of its three tests."""
    root = made_package(tmp_path / "package", GROUPED.replace("2000", "20000"), SUM | {"2a": ("5 5\n", "10\n")})
    return zipped(root, tmp_path / "package.zip").read_bytes()


@pytest.fixture
def judging(server, package, tmp_path):
    """`judging(source)`: a job, once the agent `one` runs a program of it."""

    def begun(source=SLEEPS):
        job = server.submit(package, source)
        key = Settings(server="", state=tmp_path / "one", name="one").box().key
        server.until(lambda: server.called("progress") and processes_named(key))
        return job

    return begun


def only_result(server):
    server.until(lambda: server.results)
    (result,) = server.results.values()
    return result


def ended(process):
    return process.wait(60)


@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_job_is_judged_in_the_box_from_claim_to_report(server, start, package):
    server.submit(package, ACCEPTED)
    start()

    result = only_result(server)
    assert (result["verdict"], result["score"], result["maxScore"]) == ("Accepted", 100, 100)
    assert "extra" not in result
    assert {role for _, role, _ in server.attached} == {"log", "details"}
    assert b"standard-io@1" in next(data for _, role, data in server.attached if role == "details")


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.languages("python3")
def test_an_unsafe_agent_says_so_in_every_result_and_on_its_terminal(server, start, package, tmp_path):
    server.submit(package, ACCEPTED)
    start("one", "--unsafe")

    result = only_result(server)
    assert result["verdict"] == "Accepted"
    assert result["extra"] == {"isolated": False}
    assert "WITHOUT isolation" in (tmp_path / "one.log").read_text()


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("members", "said"),
    [
        ({"props": {"language": "cobol"}}, ("The language is not known here.", "")),
        ({"props": {}}, ("The submission names no language.", "")),
        ({"config": {"groups": 5}}, ("The problem's configuration is not valid.", "config.groups")),
    ],
)
def test_what_no_machine_can_judge_is_said_in_a_sentence(server, start, package, members, said):
    sentence, for_the_jury = said
    server.submit(package=package, source=ACCEPTED, **members)
    start("one", "--unsafe")

    result = only_result(server)

    assert (result["infrastructureFailure"], result["unjudgeable"]) == (True, True)
    assert result["failureReason"].startswith(sentence)
    assert for_the_jury in b"".join(content for _, role, content in server.attached if role == "log").decode()


@pytest.mark.exhaustive
@pytest.mark.each_user
def test_a_package_that_is_not_valid_is_nobodys_to_judge(server, start, tmp_path):
    broken = zipped(made_package(tmp_path / "package", GROUPED, {"1a": ("5 5\n", None)}), tmp_path / "package.zip").read_bytes()
    server.submit(package=broken, source=ACCEPTED)
    start("one", "--unsafe")

    result = only_result(server)

    assert result["unjudgeable"] is True
    assert result["failureReason"] == "The problem's package is not valid. The jury finds the reasons in the log."


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_terminated_agent_gives_its_job_back_and_ends_well(server, start, judging):
    agent = start()
    job = judging()

    agent.send_signal(signal.SIGTERM)

    assert ended(agent) == 0
    assert server.released == [job]


CONTAINER = ("unshare", "--mount", "--pid", "--ipc", "--uts", "--cgroup", "--fork", "--kill-child", "--mount-proc")
"""The namespaces that a container engine makes for a first process, without a root of its own."""


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.skipif(os.geteuid() != 0, reason="needs root, to make namespaces")
def test_the_first_process_of_a_container_gives_its_job_back_and_ends_well(server, start, judging):
    engine = start(command=CONTAINER)
    job = judging()
    (first,) = Path(f"/proc/{engine.pid}/task/{engine.pid}/children").read_text().split()

    os.kill(int(first), signal.SIGTERM)

    assert ended(engine) == 0
    assert server.released == [job]
    assert server.results == {}


@pytest.mark.exhaustive
def test_an_idle_agent_ends_soon_after_it_is_told(server, start):
    agent = start("one", "--unsafe", "--wait-seconds", "600")
    server.until(lambda: server.called("claim"))
    agent.send_signal(signal.SIGTERM)

    assert ended(agent) == 0


@pytest.mark.exhaustive
@pytest.mark.each_user
def test_an_agent_ends_whichever_of_its_threads_gets_the_signal(server, start):
    """A thread that starts a program can take a signal that was sent to the process."""
    agent = start("one", "--unsafe", "--wait-seconds", "1")
    server.until(lambda: len(server.called("claim")) > 1)
    threads = sorted(int(task.name) for task in Path(f"/proc/{agent.pid}/task").iterdir())

    os.kill(next(thread for thread in threads if thread != agent.pid), signal.SIGTERM)

    assert ended(agent) == 0


@pytest.mark.exhaustive
@pytest.mark.each_user
def test_a_second_signal_ends_the_agent_at_once(server, start, package):
    server.misbehave("drip", "release")
    server.submit(package, SLEEPS)
    agent = start("one", "--unsafe")
    server.until(lambda: server.called("progress"))
    agent.send_signal(signal.SIGTERM)
    server.until(lambda: server.called("release"))
    agent.send_signal(signal.SIGTERM)

    assert ended(agent) == 128 + signal.SIGTERM, "it waited until its job was given back"


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_job_of_a_killed_agent_is_finished_by_another(server, start, judging):
    agent = start("one")
    job = judging(SLOW)
    agent.send_signal(signal.SIGKILL)
    agent.wait()
    server.reclaim(job)
    start("two")

    result = only_result(server)
    assert (result["jobId"], result["verdict"]) == (job, "Accepted")
    assert not server.released


@pytest.mark.exhaustive
def test_two_agents_that_evict_each_others_packages_judge_rightly(server, start, tmp_path):
    """There is room for one package, and there are three: each is thrown out while another agent may be reading it."""
    package = {}
    for number in range(3):
        root = made_package(tmp_path / f"p{number}", GROUPED, {"1a": ("1 2\n", f"{number}\n"), "2a": ("5 5\n", f"{number}\n")})
        package[number] = zipped(root, tmp_path / f"{number}.zip").read_bytes()
    wanted = {}
    for job in range(12):
        said = (job // 3) % 3
        wanted[server.submit(package[job % 3], f"print({said})".encode())] = "Accepted" if said == job % 3 else "Wrong answer"
    for name in ("one", "two"):
        start(name, "--unsafe", "--cache", str(tmp_path / "shared"), "--cache-bytes", "1")
    server.until(lambda: len(server.results) == len(wanted))

    assert {result["jobId"]: result["verdict"] for result in server.results.values()} == wanted
    assert "Traceback" not in (tmp_path / "one.log").read_text() + (tmp_path / "two.log").read_text()


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.languages("python3")
def test_an_icpc_package_is_judged_from_claim_to_report(server, start, tmp_path):
    root = written(tmp_path / "icpc", legacy())
    server.submit(zipped(root, tmp_path / "icpc.zip").read_bytes(), ACCEPTED, problemType="icpc@1")
    start("one", "--unsafe")

    result = only_result(server)
    assert (result["verdict"], result["score"], result["maxScore"], result["props"]["type"]) == ("Accepted", 1, 1, "icpc@1")
    assert {"icpc@1", "standard-io@1", "output-only@1"} <= set(next(iter(server.runners.values()))["body"]["problemTypes"])


@pytest.mark.exhaustive
def test_a_revoked_agent_says_why_and_stops_with_a_code_of_its_own(server, start, tmp_path):
    agent = start("one", "--unsafe")
    server.until(lambda: server.called("claim"))
    server.revoke()
    server.end_waits()

    assert ended(agent) == 3
    assert "revoked" in (tmp_path / "one.log").read_text()


def test_an_agent_killed_while_it_made_its_key_starts_again_under_the_same_number(tmp_path):
    (tmp_path / f"key.{os.getpid()}").write_bytes(b"half")

    assert len(load_identity(tmp_path / "key").fingerprint) == 64
    assert [path.name for path in tmp_path.iterdir()] == ["key"]


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.skipif(os.cpu_count() == 1, reason="needs two cores")
@pytest.mark.languages("python3")
def test_told_so_an_agent_runs_tests_of_one_submission_at_the_same_time(server, start, package, tmp_path):
    """Each test waits until another one has begun, which a program without isolation can see."""
    met = tmp_path / "met"
    met.mkdir()
    waits = f"""import os, tempfile, time
tempfile.mkstemp(dir={str(met)!r})
while len(os.listdir({str(met)!r})) < 2: time.sleep(.01)
print(sum(map(int, input().split())))"""
    server.submit(package, waits.encode())
    start("one", "--unsafe", "--parallel-tests", "2")

    assert only_result(server)["verdict"] == "Accepted"


@pytest.mark.exhaustive
@pytest.mark.each_user
def test_two_agents_cannot_share_a_state(server, start, tmp_path):
    start("one", "--unsafe")
    server.until(lambda: server.called("claim"))
    second = start("one", "--unsafe")

    assert ended(second) == 2
    assert "another agent uses" in (tmp_path / "one.log").read_text()


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("options", "said"),
    [
        (("--workers", "999"), "--workers 999"),
        (("--workers", "0"), "--workers 0"),
        (("--parallel-tests", "999"), "--parallel-tests 999"),
        (("--transport", "channel"), "channel"),
        (("--server", "judge"), "no URL"),
        (("--server", "http://judge:port"), "no URL"),
    ],
)
def test_what_cannot_work_is_refused_with_reason_and_remedy(start, tmp_path, options, said):
    agent = start("one", "--unsafe", *options)

    assert ended(agent) == 2
    log = (tmp_path / "one.log").read_text()
    assert said in log
    assert "Remedy: " in log


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_only_a_sandbox_that_has_worked_makes_the_agent_wait_for_its_repair(server, start, tmp_path):
    without_sandbox = ("env", f"ASSIZE_BWRAP={tmp_path / 'missing'}")

    def register(*options, command=()):
        before = len(server.called("register"))
        agent = start("one", *options, command=command)
        server.until(lambda: len(server.called("register")) > before)
        agent.terminate()
        return ended(agent)

    assert register("--unsafe") == 0
    assert ended(start("one", command=without_sandbox)) == 2
    assert register() == 0
    assert register(command=without_sandbox) == 0
    assert "this machine is unwell" in (tmp_path / "one.log").read_text()


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_without_bubblewrap_the_agent_refuses_instead_of_judging_unsafely(server, tmp_path):
    """A PATH is not asked: the look-up is made to find nothing."""
    code = (
        "import sys, runners.agent.sandbox as box\n"
        "found = box.found\n"
        "def without(program, remedy): return found('no-such-' + program if program == 'bwrap' else program, remedy)\n"
        "box.found = without\n"
        "from runners.agent.cli import main\n"
        "sys.exit(main(sys.argv[1:]))"
    )
    arguments = ["run", "--server", server.url, "--state", str(tmp_path / "s")]
    done = subprocess.run([sys.executable, "-c", code, *arguments], cwd=ROOT, capture_output=True, text=True, timeout=60, check=False)

    assert done.returncode == 2
    assert "is not installed" in done.stderr
    assert "To judge only the example, add --unsafe." in done.stderr
    assert f"Remedy: {sandbox.remedies.install('bubblewrap')}" in done.stderr
    assert not server.calls


def _cli(*arguments, command=()):
    line = [*command, sys.executable, "-m", "runners.agent", *arguments]
    return subprocess.run(line, cwd=ROOT, capture_output=True, text=True, timeout=300, check=False)


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.timeout(320)
def test_the_doctor_finds_this_machine_fit(tmp_path):
    done = _cli("doctor")

    assert done.returncode == 0, done.stdout
    assert "BAD" not in done.stdout
    assert "language python3: Python 3" in done.stdout
    assert "ms a start" in done.stdout


@pytest.mark.sandbox
def test_a_compiler_too_old_for_one_edition_is_no_fault_for_the_doctor(tmp_path, monkeypatch):
    future = replace(find_language("python3"), since="99.0")
    monkeypatch.setattr(doctor, "languages", lambda: [future])
    out = io.StringIO()

    assert doctor.examine(sandbox.BoxSettings(tmp_path / "scratch", f"d{os.getpid()}"), out) == 0
    assert "language python3: not here: it needs version 99.0 or newer" in out.getvalue()


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("program", "said"),
    [
        ("not a program", "cannot be started: Exec format error"),
        ("#!/bin/sh\n", "does not tell its version"),
        ("#!/bin/sh\n[ $1 = --version ] && echo 0.8.0 && exit\nexit 1", "the box did not start"),
    ],
)
def test_a_bubblewrap_that_cannot_run_is_a_finding_of_the_doctor(tmp_path, monkeypatch, program, said):
    (tmp_path / "bwrap").write_text(program)
    (tmp_path / "bwrap").chmod(0o755)
    found = sandbox.found
    monkeypatch.setattr(sandbox, "found", lambda name, remedy: str(tmp_path / "bwrap") if name == "bwrap" else found(name, remedy))
    out = io.StringIO()

    assert doctor.examine(sandbox.BoxSettings(tmp_path / "scratch", f"d{os.getpid()}"), out) == 2
    assert said in out.getvalue()
    assert "remedy: " in out.getvalue()


@pytest.mark.sandbox
@first_in_gate("sign", [signal.SIGTERM, signal.SIGINT])
def test_a_verification_that_is_told_to_stop_leaves_nothing_behind(verified, tmp_path, sign):
    (verified / "submissions" / "accepted" / "a.py").write_text("while True: pass")
    scratch = tmp_path / "tmp"
    scratch.mkdir()
    line = [sys.executable, "-m", "runners.agent", "verify", str(verified)]
    process = subprocess.Popen(line, cwd=ROOT, env={**os.environ, "TMPDIR": str(scratch)}, stdout=subprocess.DEVNULL)
    hierarchy, key = find_hierarchy(), f"v{process.pid}."
    until(lambda: hierarchy.leftovers(key), 60)
    process.send_signal(sign)

    assert process.wait(60) == 128 + signal.SIGTERM
    assert list(scratch.iterdir()) == []
    assert hierarchy.leftovers(key) == []
    until(lambda: processes_named(key.removesuffix(".")) == [])


def test_the_doctor_names_the_remedy_for_what_is_missing():
    from runners.agent.doctor import Finding

    assert str(Finding("box", False, "no bwrap", "install it")) == "BAD  box: no bwrap\n      remedy: install it"


@pytest.mark.each_user
def test_the_doctor_does_not_call_a_slow_start_or_a_missing_language_ok(monkeypatch, tmp_path):
    monkeypatch.setattr(doctor, "START_TARGET_MS", 0.0)
    monkeypatch.setattr(doctor, "search", lambda languages: Found())
    out = io.StringIO()

    assert doctor.examine(sandbox.BoxSettings(tmp_path / "scratch", f"d{os.getpid()}", unsafe=True), out) == 0
    assert "\nslow cost: median " in out.getvalue()
    assert "\n-    language typescript: not here: " in out.getvalue()


@pytest.fixture
def verified(tmp_path):
    """A package with submissions that keep their promises."""
    return made_package(
        tmp_path / "verified",
        GROUPED,
        SUM | {"2a": ("5 5\n", "10\n")},
        {
            "submissions/accepted/a.py": ACCEPTED.decode(),
            "submissions/wrong_answer/b.py": "print(0)",
            "submissions/run_time_error/c.py": "exit(1)",
        },
    )


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_package_whose_submissions_keep_their_promises_is_verified(verified, tmp_path):
    done = _cli("verify", str(zipped(verified, tmp_path / "v.zip")))

    assert done.returncode == 0, done.stdout + done.stderr
    assert "3 as expected, 0 not" in done.stdout


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_promise_not_kept_is_named_and_fails(verified):
    (verified / "submissions" / "accepted" / "d.py").write_text("print(1)")
    done = _cli("verify", str(verified))

    assert done.returncode == 1
    assert "BAD  accepted/d.py: Wrong answer" in done.stdout


@pytest.mark.exhaustive
@pytest.mark.each_user
def test_an_invalid_package_is_refused_with_every_fault(tmp_path):
    root = made_package(tmp_path / "bad", "limits: {}\ncolour: red\ngroups: []\n", {})
    done = _cli("verify", "--unsafe", str(root))

    assert done.returncode == 1
    assert len(done.stdout.splitlines()) == 3


CHECKER = (
    "import sys\nnumbers, said = (open(name).read().split() for name in sys.argv[1:3])\nsys.exit(sum(map(int, numbers)) != int(said[0]))\n"
)


@pytest.mark.exhaustive
@pytest.mark.sandbox
@needs_root
@pytest.mark.parametrize("first", [b"", b"import os; os.fchmod(0, 0)\n"], ids=["honest", "takes everybody's right to read its input"])
def test_an_unprivileged_agent_judges_as_well(server, anybody, readable, tmp_path, first):
    command, cgroup = anybody
    place, python = readable
    config = GROUPED + "checker: {source: c.py, language: python3}\n"
    package = made_package(tmp_path / "package", config, SUM | {"2a": ("5 5\n", "10\n")}, {"checker/c.py": CHECKER})
    server.submit(zipped(package, tmp_path / "package.zip").read_bytes(), first + ACCEPTED)
    arguments = ["run", "--server", server.url, "--state", str(place / "state"), "--cgroup", cgroup, "--wait-seconds", "1"]
    line = [*command, python, "-m", "runners.agent", *arguments]
    agent = subprocess.Popen(line, cwd=place, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env={"PATH": "/usr/bin"})
    try:
        server.until(lambda: server.results or agent.poll() is not None)
        agent.send_signal(signal.SIGTERM)
        said = agent.communicate(timeout=60)[0].decode()
    finally:
        agent.kill()
        agent.wait()

    assert agent.returncode == 0, said
    assert only_result(server)["verdict"] == "Accepted", said


def test_no_process_of_a_box_is_left_by_all_this():
    until(lambda: processes_named(f"t{os.getpid()}") == [])

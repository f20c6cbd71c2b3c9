"""Programs that mean harm, and what the box does about each.

After every test the `sandbox` fixture proves that no control group and no process is left.
"""

import errno
import fcntl
import json
import math
import os
import resource
import signal
import socket
import threading
import time
from pathlib import Path

import pytest

from runners.agent.errors import Interrupted
from runners.agent.sandbox import Command, Ended, Limits
from runners.agent.sandbox.artefacts import BadArtefact
from runners.agent.sandbox.limits import inherited
from runners.agent.sandbox.memfd import Blob, holding
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.runner.judging import Ran, never, ran

pytestmark = pytest.mark.sandbox
GCC = ("/usr/bin/gcc", "-O1", "-o", "main", "./main.c")
LONG_MS = 60_000
"""The CPU limit of runs that must end early. One that is not ended sleeps until its wall limit, for three minutes."""


@pytest.fixture
def run_c(sandbox):
    """`run_c(source)`: a C program compiled and run in the box."""

    def compiled(source, **how):
        needs.languages("c")
        code = Blob.of(source.encode())
        built = ran(
            sandbox, GCC, cpu_ms=20_000, memory=1 << 30, output=64 << 20, files={"main.c": code}, environ={"PATH": "/usr/bin"}, keep="main"
        )
        assert built.status == 0, built.errors
        program = Blob.of(built.kept["main"])
        try:
            return ran(sandbox, ("./main",), files={"main": program}, **how)
        finally:
            code.close()
            program.close()

    return compiled


@pytest.mark.each_user
def test_a_program_reads_its_input_and_its_output_is_taken(run):
    outcome = run("print(input()[::-1]); raise SystemExit(3)", stdin=b"hello\n")

    assert (outcome.text, outcome.status, outcome.ended) == ("olleh\n", 3, Ended.EXITED)


@pytest.mark.each_user
def test_a_death_by_signal_is_told_as_a_shell_tells_it(run):
    assert run("import os; os.kill(os.getpid(), 11)").status == 128 + signal.SIGSEGV


@pytest.mark.each_user
def test_a_busy_loop_is_stopped_at_its_limit(run):
    outcome = run("while True: pass", cpu_ms=300)

    assert outcome.ended is Ended.CPU
    assert outcome.cpu_ms > 300


@pytest.mark.each_user
def test_cpu_time_of_all_threads_and_children_counts(run):
    code = """import os, threading, time
def work():
    while True: pass
if not os.fork(): threading.Thread(target=work).start()
time.sleep(600)"""

    assert run(code, cpu_ms=300).ended is Ended.CPU


@pytest.mark.each_user
def test_the_cpu_time_of_a_child_whose_death_is_ignored_counts(run):
    code = """import os, signal, time
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
if not os.fork():
    began = time.process_time()
    while time.process_time() - began < .25: pass
    os._exit(0)
try: os.wait()
except ChildProcessError: print("innocent", os.times().children_user)"""
    outcome = run(code, cpu_ms=2000)

    assert outcome.text == "innocent 0.0\n"
    assert outcome.cpu_ms >= 250


@pytest.mark.each_user
def test_a_sleeper_is_stopped_by_the_wall_and_called_idle(sandbox, monkeypatch):
    monkeypatch.setattr("runners.agent.sandbox.run.WALL_MS", 300)
    outcome = ran(sandbox, ("/bin/sleep", "600"), cpu_ms=100)

    assert outcome.ended is Ended.IDLE
    assert outcome.wall_ms >= 600


@pytest.mark.each_user
def test_a_program_that_ignores_all_signals_ends_all_the_same(run):
    code = """import signal
for n in range(1, 65):
    try: signal.signal(n, signal.SIG_IGN)
    except (OSError, ValueError): pass
while True: pass"""
    assert run(code, cpu_ms=200).ended is Ended.CPU


@pytest.mark.each_user
def test_a_memory_bomb_is_killed_for_memory(run):
    outcome = run("x = []\nwhile True: x.append(bytearray(1 << 20))")

    assert outcome.ended is Ended.MEMORY


@pytest.mark.each_user
def test_a_memory_bomb_in_a_child_ends_the_whole_run(run):
    code = """import os, time
if not os.fork():
    x = []
    while True: x.append(bytearray(1 << 20))
time.sleep(600)"""
    outcome = run(code, cpu_ms=LONG_MS)

    assert outcome.ended is Ended.MEMORY
    assert outcome.wall_ms < LONG_MS


@pytest.mark.each_user
def test_a_program_that_stays_within_its_memory_is_not_killed_for_pages_it_only_reads(run):
    outcome = run("for n in range(4):\n  open('/box/f', 'wb').write(bytes(6 << 20))\nprint('fine')", memory=48 << 20, output=8 << 20)

    assert outcome.text == "fine\n"


@pytest.mark.each_user
def test_the_memory_of_a_run_is_the_most_that_it_held(sandbox):
    code = "held = b'x' * (40 << 20)\ndel held"
    command = Command((needs.PYTHON, "-c", code), Limits(5000, 256 << 20, 1 << 20))

    outcome = sandbox.run(command, never)
    outcome.close()

    if outcome.memory_bytes is None and sandbox.hierarchy.version == 2:
        pytest.skip("cgroup v2 keeps no peak before Linux 5.19")
    assert 40 << 20 <= outcome.memory_bytes < 128 << 20


@pytest.mark.each_user
def test_a_run_tells_whether_it_was_refused_a_thread(sandbox):
    code = """import sys, threading
for _ in range(int(sys.argv[1])):
    threading.Thread(target=threading.Event().wait, daemon=True).start()"""
    limits = Limits(5000, 64 << 20, 1 << 20, processes=8)

    # The sandbox has one process of the eight, and the main thread another.
    for threads, is_refused in [("6", False), ("7", True)]:
        outcome = sandbox.run(Command((needs.PYTHON, "-c", code, threads), limits), never)
        outcome.close()

        assert outcome.lacked_processes is is_refused


@pytest.mark.each_user
def test_the_kernels_limits_leave_a_program_what_it_was_promised(sandbox):
    code = """import json, resource
names = "CPU", "FSIZE", "STACK", "AS", "DATA", "NOFILE"
print(json.dumps({name: resource.getrlimit(getattr(resource, "RLIMIT_" + name))[0] for name in names}))"""
    promised = Limits(10_000, 64 << 20, 1 << 20, are_promised=True)

    outcome = Ran(sandbox.run(Command((needs.PYTHON, "-c", code), promised), never))

    limits = json.loads(outcome.text)
    assert limits["CPU"] > 15, "a disturbed run may take half its limit more"
    assert limits["FSIZE"] > 1 << 20, "too much output must show"
    assert limits["STACK"] == min(64 << 20, inherited("RLIMIT_STACK"))
    # Python writes "unlimited" as -1 up to 3.14, and the box has the system's Python.
    assert limits["AS"] == limits["DATA"] in {-1, resource.RLIM_INFINITY}
    assert limits["NOFILE"] == 4096


@pytest.mark.each_user
def test_a_program_can_ask_for_an_unlimited_stack(run):
    if math.isfinite(inherited("RLIMIT_STACK")):
        pytest.skip("needs an unlimited stack: ulimit -Hs unlimited")

    assert run("import resource; resource.setrlimit(resource.RLIMIT_STACK, (-1, -1))").status == 0


@pytest.mark.each_user
def test_a_fork_bomb_ends_at_the_process_limit(run):
    outcome = run("import os\nwhile True:\n  try: os.fork()\n  except OSError: pass", cpu_ms=300)

    assert outcome.ended in {Ended.CPU, Ended.MEMORY}


@pytest.mark.each_user
def test_a_thread_bomb_ends_at_the_process_limit(run):
    code = """import threading, time
n = 0
try:
    while True:
        threading.Thread(target=time.sleep, args=(30,), daemon=True).start(); n += 1
except RuntimeError:
    print(n)"""
    outcome = run(code, memory=256 << 20)

    assert 100 <= int(outcome.text) < 128


@pytest.mark.each_user
@pytest.mark.parametrize("where", ["stdout", "stderr"])
def test_an_output_flood_is_stopped_at_the_limit(run, where):
    outcome = run(f"import sys\nwhile True: sys.{where}.write('x' * 10000)", output=1 << 20)

    assert outcome.ended is Ended.OUTPUT
    assert outcome.bytes <= 1 << 20


@pytest.mark.each_user
def test_a_program_need_not_wait_for_the_agent_to_read_a_megabyte_of_output(run):
    assert run(f"import fcntl\nprint(fcntl.fcntl(1, {fcntl.F_GETPIPE_SZ}))").text == f"{1 << 20}\n"


@pytest.mark.each_user
def test_exactly_the_allowed_output_passes_and_one_byte_more_does_not(run):
    assert run("print('x' * 99999)", output=100_000).ended is Ended.EXITED
    assert run("print('x' * 100000)", output=100_000).ended is Ended.OUTPUT


@pytest.mark.each_user
def test_files_count_as_output(run):
    many = "for n in range(1000): open(f'/box/{n}', 'w').write('x' * 8000)"
    assert run(many, output=1 << 20).ended is Ended.OUTPUT
    assert run("f = open('/box/f', 'w')\nwhile True: f.write('x' * 100000)", output=1 << 20).ended is Ended.OUTPUT


@pytest.mark.each_user
@pytest.mark.parametrize(("size", "ended"), [(1 << 20, Ended.EXITED), ((1 << 20) + 1, Ended.OUTPUT)])
def test_files_that_were_copied_in_take_nothing_of_the_allowed_output(run, size, ended):
    with holding(copy := Blob.of(bytes(3 << 20))):
        code = f"open('own', 'wb').write(bytes({size}))"
        outcome = run(code, copies={"answer": copy}, output=1 << 20)

    assert (outcome.ended, outcome.errors) == (ended, "")


@pytest.mark.each_user
def test_the_writable_folders_are_bounded_by_the_limits(run):
    code = "import shutil\nprint(*(shutil.disk_usage(place).total for place in ('/box', '/dev/shm')))"

    own, shared = map(int, run(code, memory=64 << 20, output=4 << 20).text.split())

    assert 4 << 20 < own < 8 << 20
    assert shared == 64 << 20


@pytest.mark.each_user
def test_output_cannot_be_made_non_blocking(run):
    code = """import fcntl, os
os.set_blocking(1, False)
fcntl.fcntl(2, fcntl.F_SETFL, os.O_NONBLOCK)
print(os.get_blocking(1), os.get_blocking(2))"""

    assert run(code).text == "True True\n"


def test_a_program_gets_no_lease_even_on_its_own_file(run):
    code = """import fcntl
try:
    fcntl.fcntl(open("own", "w"), fcntl.F_SETLEASE, fcntl.F_WRLCK)
except OSError as error:
    print(error.errno)"""

    assert run(code).text == f"{errno.EPERM}\n"


@pytest.mark.each_user
def test_a_daemon_that_left_its_session_dies_with_the_run(run):
    code = """import os, time
if not os.fork():
    os.setsid()
    if not os.fork():
        os.close(1); os.close(2); time.sleep(600)
    os._exit(0)
print("gone")"""
    outcome = run(code, cpu_ms=LONG_MS)

    assert outcome.text == "gone\n"
    assert outcome.wall_ms < LONG_MS


@pytest.mark.each_user
def test_a_daemon_that_keeps_the_output_open_holds_nothing_up(run):
    code = "import os, time\nif os.fork(): print('done', flush=True); os._exit(0)\nwhile True: time.sleep(1)"
    outcome = run(code, cpu_ms=LONG_MS)

    assert outcome.text == "done\n"
    assert outcome.wall_ms < LONG_MS


@pytest.mark.each_user
@pytest.mark.parametrize("family", ["AF_INET", "AF_INET6", "AF_NETLINK", "AF_PACKET", "AF_VSOCK", "AF_ALG"])
def test_no_socket_but_unix_can_be_made(run, family):
    code = f"import socket\ntry: socket.socket(socket.{family}, socket.SOCK_DGRAM)\nexcept PermissionError: print('refused')"
    if not hasattr(socket, family):
        pytest.skip(f"this Python knows no {family}")
    assert run(code).text == "refused\n"


@pytest.mark.each_user
def test_unix_sockets_work_inside_and_reach_nothing_outside(run, tmp_path):
    name = f"\0assize-{os.getpid()}"
    with socket.socket(socket.AF_UNIX) as outside:
        outside.bind(name)
        outside.listen()
        code = f"""import socket
a, b = socket.socketpair(); a.send(b'x'); print(b.recv(1))
try: socket.socket(socket.AF_UNIX).connect({name!r})
except ConnectionRefusedError: print('nobody')"""
        assert run(code).text == "b'x'\nnobody\n"


SYSTEM_CALLS = {
    "ptrace": (101, (0, 0, 0, 0)),
    "process_vm_readv": (310, (1, 0, 0, 0, 0, 0)),
    "keyctl": (250, (0, 0, 0, 0, 0)),
    "add_key": (248, (0, 0, 0, 0, 0)),
    "io_uring_setup": (425, (8, 0)),
    "bpf": (321, (0, 0, 0)),
    "perf_event_open": (298, (0, 0, 0, 0, 0)),
    "userfaultfd": (323, (0,)),
    "mount": (165, (0, 0, 0, 0, 0)),
    "umount2": (166, (0, 0)),
    "open_tree": (428, (-100, 0, 0)),
    "unshare user": (272, (0x10000000,)),
    "unshare net": (272, (0x40000000,)),
    "setns": (308, (0, 0)),
    "chroot": (161, (0,)),
    "reboot": (169, (0, 0, 0)),
    "sync": (162, ()),
    "syncfs": (306, (0,)),
}


@pytest.mark.each_user
@pytest.mark.skipif(os.uname().machine != "x86_64", reason="the numbers are of x86-64")
def test_dangerous_system_calls_are_refused(run):
    code = f"""import ctypes, errno
call = ctypes.CDLL(None, use_errno=True).syscall
for name, (number, arguments) in {SYSTEM_CALLS!r}.items():
    result = call(number, *arguments)
    if result != -1 or ctypes.get_errno() != errno.EPERM: print(name, result, ctypes.get_errno())
print(call(435, 0, 0), ctypes.get_errno() == errno.ENOSYS)"""

    assert run(code).text == "-1 True\n"


@pytest.mark.each_user
@pytest.mark.skipif(os.uname().machine != "x86_64", reason="the gate is of x86-64")
def test_system_calls_of_another_architecture_kill(run_c):
    outcome = run_c('int main(void) { int r; __asm__ volatile("int $0x80" : "=a"(r) : "a"(20)); return r > 0 ? 0 : 1; }')

    assert outcome.status == 128 + signal.SIGSYS


@pytest.mark.each_user
def test_a_new_namespace_cannot_be_made_by_clone(run_c):
    source = """#define _GNU_SOURCE
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <errno.h>
static char stack[65536];
static int child(void *p) { (void)p; return 0; }
int main(void) { printf("%d\\n", clone(child, stack + 65536, CLONE_NEWUSER | SIGCHLD, 0) == -1 && errno == EPERM); }"""
    assert run_c(source).text == "1\n"


@pytest.mark.each_user
def test_the_environment_is_empty(run):
    assert run("import os; print(sorted(os.environ))").text in {"['PWD']\n", "['LC_CTYPE', 'PWD']\n"}


@pytest.mark.each_user
def test_nothing_of_the_agents_environment_can_be_read_at_process_1(run, monkeypatch):
    monkeypatch.setenv("ASSIZE_SECRET", "top-secret")
    code = "print(open('/proc/1/environ').read() + open('/proc/1/cmdline').read())"

    assert "secret" not in run(code).text


@pytest.mark.each_user
def test_only_three_descriptors_are_open(run):
    assert run("import os; print(sorted(os.listdir('/proc/self/fd'))[:-1])").text == "['0', '1', '2']\n"


@pytest.mark.each_user
def test_stdin_cannot_be_changed_even_when_opened_again(run):
    code = """import os
for how in ('r+b', 'wb', 'ab'):
    try:
        with open('/proc/self/fd/0', how, buffering=0) as f: f.write(b'X'); print('wrote')
    except OSError: pass
try: os.truncate('/proc/self/fd/0', 0); print('cut')
except OSError: pass
print(input())"""
    assert run(code, stdin=b"original\n").text == "original\n"


@pytest.mark.each_user
def test_no_test_and_no_answer_is_anywhere_to_be_found(run, tmp_path):
    (tmp_path / "1a.out").write_text("the answer")
    code = f"""import os
print(os.path.exists({str(tmp_path)!r}), os.listdir('/box'))
print(' '.join(os.listdir('/')))
own = set(os.listdir('/')) - {{'usr', 'proc', 'lib', 'lib64', 'bin', 'sbin'}}
print([name for top in own for _, _, names in os.walk('/' + top) for name in names if name.endswith(('1a.out', '.answer'))])
for place in ('root', 'cwd', 'fd'):
    try: print(any('1a.out' in name for name in os.listdir('/proc/1/' + place)))
    except OSError: print(False)"""
    first, top, found, *rest = run(code, cpu_ms=20_000).text.splitlines()

    assert (first, found, set(rest)) == ("False []", "[]", {"False"})
    assert not {"home", "root", "var", "srv", "work", "mnt"} & set(top.split())
    assert run("import glob; print(set(glob.glob('/opt/*')) - set(glob.glob('/opt/gcc*')))").text == "set()\n"


UNSEEN = ["/etc/shadow", "/etc/passwd", "/root", "/home", "/var", "/sys", "/dev/mem", "/dev/kmsg", "/dev/vda", "/dev/fuse"]


@pytest.mark.each_user
@pytest.mark.parametrize("path", UNSEEN)
def test_what_a_program_has_no_business_with_is_not_there(run, path):
    assert run(f"import os; print(os.access({path!r}, os.R_OK))").text == "False\n"


@pytest.mark.each_user
def test_nothing_outside_the_own_directory_can_be_written(run):
    code = """import os
places = ['/', '/usr', '/usr/lib', '/etc', '/dev', '/proc', '/proc/sys/kernel/core_pattern', '/bin']
print([p for p in places if os.access(p, os.W_OK)])
open('/box/mine', 'w').write('x'); open('/tmp/too', 'w').write('x'); print(sorted(os.listdir('/box')))"""
    assert run(code).text == "[]\n['mine', 'too']\n"


@pytest.mark.each_user
def test_the_system_is_mounted_read_only_whoever_owns_its_files(run):
    code = """import os
places = ['/', '/usr', '/etc', '/etc/ld.so.cache', '/proc', '/box']
print([place for place in places if not os.statvfs(place).f_flag & os.ST_RDONLY])"""

    assert run(code).text == "['/box']\n"


@pytest.mark.each_user
def test_a_program_shares_no_namespace_with_the_agent(run):
    links = [f"/proc/self/ns/{kind}" for kind in ("user", "pid", "net", "mnt", "ipc", "uts", "cgroup")]
    agents = {str(Path(link).readlink()) for link in links}

    programs = set(run(f"import os; print(*map(os.readlink, {links}))").text.split())

    assert len(programs) == len(links)
    assert programs & agents == set()


@pytest.mark.each_user
def test_no_capability_is_held_and_none_can_be_gained(run):
    status = dict(line.split(":\t", 1) for line in run("print(open('/proc/self/status').read())").text.splitlines() if ":\t" in line)

    assert {status[name] for name in ("CapInh", "CapPrm", "CapEff", "CapBnd", "CapAmb")} == {"0" * 16}
    assert status["NoNewPrivs"] == "1"
    assert status["Seccomp"] == "2"
    assert status["Uid"].split()[0] != "0"


@pytest.mark.each_user
def test_a_core_is_never_dumped(run):
    assert run("import resource; print(resource.getrlimit(resource.RLIMIT_CORE) == (1, 1))").text == "True\n"


@pytest.mark.each_user
def test_files_of_the_program_cannot_be_replaced(run):
    blob = Blob.of(b"x")
    code = """import os
for act in (lambda: os.unlink('main'), lambda: open('main', 'w'), lambda: os.rename('main', 'other')):
    try: act(); print('did')
    except OSError: pass"""
    assert run(code, files={"main": blob}).text == ""
    blob.close()


@pytest.mark.each_user
def test_data_is_readable_under_its_name_and_cannot_be_changed(run):
    blob = Blob.of(b"the input")
    code = "print(open('input').read())\ntry: open('input', 'r+').write('x'); print('wrote')\nexcept OSError: pass"
    assert run(code, data={"input": blob}).text.startswith("the input\n")
    assert blob.read() == b"the input"
    blob.close()


@pytest.mark.each_user
@pytest.mark.parametrize(
    ("leave", "why"),
    [
        ("os.symlink('/etc/passwd', 'main')", "no regular file|cannot be read"),
        ("os.symlink('/proc/self/environ', 'main')", "no regular file|cannot be read"),
        ("os.mkfifo('main')", "no regular file"),
        ("open('main', 'w'); os.link('main', 'other')", "several names"),
        ("open('main', 'w'); os.chmod('main', 0o4755)", "set-id"),
        ("pass", "cannot be read"),
        ("open('main', 'wb').truncate(3 << 20)", "too large"),
        ("[(os.makedirs('main', exist_ok=True), os.chdir('main')) for _ in range(60)]", "deep"),
    ],
)
def test_an_artefact_that_is_no_plain_file_is_not_taken(sandbox, leave, why):
    with pytest.raises(BadArtefact, match=why):
        ran(sandbox, (needs.PYTHON, "-c", f"import os\n{leave}"), output=32 << 20, keep="main", keep_bytes=1 << 20)


@pytest.mark.each_user
def test_the_files_of_an_artefact_count_together_and_may_fill_its_limit(run):
    code = "import os\nos.mkdir('out')\nfor name in 'ab': open('out/' + name, 'w').write('x' * 50)"

    assert len(run(code, keep="out", keep_bytes=100).kept) == 2
    with pytest.raises(BadArtefact, match="too large"):
        run(code, keep="out", keep_bytes=99)


@pytest.mark.each_user
def test_a_folder_of_artefacts_is_taken_with_its_names(run):
    code = "import os\nos.makedirs('out/a')\nopen('out/x', 'w').write('1')\nopen('out/a/y', 'w').write('2')"
    assert run(code, keep="out").kept == {"out/a/y": b"2", "out/x": b"1"}


@pytest.mark.each_user
def test_a_tree_that_resists_deletion_leaves_nothing(run):
    code = """import os
for _ in range(1500): os.mkdir('d' * 200); os.chdir('d' * 200)
os.chdir('/box'); os.mkdir('closed'); open('closed/x', 'w'); os.chmod('closed', 0)
print('made')"""
    assert run(code, cpu_ms=5000, memory=128 << 20).text == "made\n"


@pytest.mark.each_user
def test_a_run_is_killed_at_once_when_the_judging_is_cancelled(sandbox):
    began = time.monotonic()
    with pytest.raises(Interrupted):
        ran(sandbox, ("/bin/sleep", "600"), cpu_ms=LONG_MS, cancelled=lambda: time.monotonic() - began > 0.2)

    assert time.monotonic() - began < LONG_MS / 1000


WATCHES = (Path(__file__).parent / "adversaries" / "epoll_watches.c").read_text()


def test_a_run_that_takes_long_to_clean_up_after_is_charged_for_it_and_is_no_fault_of_the_machines(run_c, monkeypatch):
    monkeypatch.setattr("runners.agent.sandbox.bwrap.SETTLE_WITHIN_S", 1)
    outcome = run_c(WATCHES, cpu_ms=1500, memory=1 << 30)

    assert outcome.ended is Ended.CPU
    assert outcome.cpu_ms > 1500


@pytest.mark.each_user
def test_the_agent_needs_none_of_the_watches_that_a_program_can_use_up(run, monkeypatch):
    def used_up(*_):
        raise OSError(errno.ENOSPC, "no space left on device")

    monkeypatch.setattr("selectors.EpollSelector.register", used_up)
    assert run("print('fine')").text == "fine\n"


@pytest.mark.each_user
def test_a_program_that_cannot_be_started_says_so(sandbox):
    outcome = ran(sandbox, ("./missing",))

    assert outcome.status == 127
    assert outcome.errors.startswith("bwrap: ")


@pytest.mark.each_user
def test_descriptors_do_not_leak(sandbox):
    def open_now():
        return len(list(Path("/proc/self/fd").iterdir()))

    def rest():
        sandbox.discard_prepared()
        until(lambda: sandbox.hierarchy.leftovers(f"{sandbox.key}.") == [])

    ran(sandbox, ("/bin/true",))
    rest()
    before = open_now()
    for _ in range(5):
        ran(sandbox, ("/bin/true",))
        with pytest.raises(Interrupted):
            ran(sandbox, ("/bin/sleep", "9"), cancelled=lambda: True)
        with pytest.raises(BadArtefact):
            ran(sandbox, ("/bin/true",), keep="main")

    rest()
    until(lambda: open_now() == before)


@pytest.mark.each_user
def test_two_runs_at_once_share_nothing(sandbox):
    outcomes = []

    def one(number):
        code = f"""import os, time
open('/box/f', 'w').write('{number}'); time.sleep(.3)
print(os.listdir('/box'), open('/box/f').read(), len([p for p in os.listdir('/proc') if p.isdigit()]))"""
        outcomes.append((number, ran(sandbox, (needs.PYTHON, "-c", code)).text))

    threads = [threading.Thread(target=one, args=(n,)) for n in range(3)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert {(number, text) for number, text in outcomes} == {(n, f"['f'] {n} 2\n") for n in range(3)}


@pytest.mark.each_user
def test_two_runs_at_once_do_not_speak(sandbox):
    outcomes = []
    code = """import socket, time
ear = socket.socket(socket.AF_UNIX)
try:
    ear.bind('\\0assize-meeting'); ear.listen()
    ear.settimeout(1)
    ear.accept(); print('heard')
except TimeoutError:
    print('nobody')
except OSError:
    socket.socket(socket.AF_UNIX).connect('\\0assize-meeting'); print('spoke')"""

    threads = [threading.Thread(target=lambda: outcomes.append(ran(sandbox, (needs.PYTHON, "-c", code)).text)) for _ in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert outcomes == ["nobody\n", "nobody\n"]


TIMERS = """import ctypes, time
create, failed = ctypes.CDLL(None).timer_create, 0
for _ in range(100):
    failed += create(0, None, ctypes.byref(ctypes.c_void_p())) != 0; time.sleep(.01)
print(failed)"""
GREEDY = """import ctypes, os, signal, time
signal.pthread_sigmask(signal.SIG_BLOCK, range(1, 65))
queue = ctypes.CDLL(None).sigqueue
while queue(os.getpid(), 40, None) == 0: pass
print('all taken', flush=True); time.sleep(2)"""


def test_a_program_cannot_take_the_signals_that_another_one_needs(sandbox):
    greedy = threading.Thread(target=ran, args=(sandbox, (needs.PYTHON, "-c", GREEDY)))
    greedy.start()
    outcome = ran(sandbox, (needs.PYTHON, "-c", TIMERS))
    greedy.join()

    assert outcome.text == "0\n"


@pytest.mark.each_user
def test_two_programs_talk_to_each_other_through_their_pipes(sandbox):
    limits = Limits(1000, 64 << 20, 1 << 20)
    one = Command((needs.PYTHON, "-c", "print(1, flush=True); a = int(input()); print(a + 1, flush=True); exit(7)"), limits)
    other = Command((needs.PYTHON, "-c", "a = int(input()); print(a + 1, flush=True); b = int(input()); exit(b)"), limits)

    first, second = sandbox.converse(one, other, never)

    assert (first.status, second.status) == (7, 3)
    first.close()
    second.close()


@pytest.mark.each_user
def test_in_a_dialogue_nobody_can_take_the_right_to_open_the_pipes_and_elsewhere_a_program_may_change_rights(sandbox, run):
    # Its own file: the pipes of an agent that is root are refused without the filter too.
    change = "import os\nfile = open('x', 'w')\ntry: os.fchmod(file.fileno(), 0)\nexcept PermissionError: exit(9)"
    limits = Limits(1000, 64 << 20, 1 << 20)
    sides = [Command((needs.PYTHON, "-c", code), limits) for code in (change, "input()")]

    outcomes = sandbox.converse(*sides, never)

    assert outcomes[0].status == 9
    for outcome in outcomes:
        outcome.close()
    assert run("import os\nopen('x', 'w')\nos.chmod('x', 0)").status == 0


@pytest.mark.each_user
def test_copies_can_be_changed_and_folders_filled_and_both_are_brought_out_after_the_exit_codes_asked_for(run):
    blob = Blob.of(b"first\n")
    code = "open('f/log', 'a').write('second\\n'); open('g/new', 'w').write('x'); raise SystemExit({})"
    how = {"copies": {"f/log": blob}, "folders": ("g",), "keep_after": frozenset({42, 43})}

    assert run(code.format(42), keep="f", **how).kept == {"f/log": b"first\nsecond\n"}
    assert run(code.format(43), keep="g", **how).kept == {"g/new": b"x"}
    assert run(code.format(0), keep="g", **how).kept == {}
    assert blob.read() == b"first\n"
    blob.close()


@pytest.mark.each_user
def test_a_program_larger_than_what_it_may_write_is_run(run):
    large = Blob.of(bytes(8 << 20))
    outcome = run("import os; print(os.stat('main').st_size)", files={"main": large}, output=1 << 20)
    flood = run("open('/box/f', 'wb').write(bytes(4 << 20))", files={"main": large}, output=1 << 20)

    assert outcome.text == f"{8 << 20}\n"
    assert flood.ended is Ended.OUTPUT or flood.status != 0
    large.close()


TALK = Limits(2000, 64 << 20, 1 << 20)


def talk(sandbox, one, other):
    """The outcomes of two Python programs that talk, and whether the first ended first."""
    outcomes = sandbox.converse(*(Command((needs.PYTHON, "-c", code), TALK) for code in (one, other)), never)
    return [Ran(outcome) for outcome in outcomes], outcomes[0].ended_at < outcomes[1].ended_at


@pytest.mark.each_user
@pytest.mark.parametrize("attempt", range(3))
def test_who_ended_first_is_known_even_when_one_end_causes_the_other(sandbox, attempt):
    waits, leaves = "import sys; sys.stdin.read(); sys.exit(1)", "import sys; sys.exit(43)"

    assert talk(sandbox, waits, leaves)[1] is False
    assert talk(sandbox, leaves, waits)[1] is True


WRITES = "import sys\nfor _ in range(100): print('x' * 10000, flush=True)\nsys.stdin.read(); sys.exit(42)"


@pytest.mark.each_user
@pytest.mark.parametrize("silent", ["pass", "import os, time; os.close(0); time.sleep(.3)"], ids=["ended", "does not read"])
def test_what_is_written_to_a_program_that_is_not_there_breaks_no_pipe(sandbox, silent):
    (silent_one, writer), _ = talk(sandbox, silent, WRITES)
    (other_writer, _), _ = talk(sandbox, WRITES, silent)

    assert (silent_one.status, writer.status, other_writer.status) == (0, 42, 42)


@pytest.mark.each_user
def test_a_program_that_writes_to_one_that_has_ended_for_ever_is_stopped(sandbox):
    (_, writer), _ = talk(sandbox, "pass", "while True:\n  try: print('x' * 10000, flush=True)\n  except OSError: pass")

    assert writer.ended is Ended.DESERTED


@pytest.mark.each_user
def test_a_program_that_closes_its_output_is_heard_to_the_end_while_it_lives(sandbox):
    """As in a shell's pipeline: the one reads to the end of its input, then answers, and the other waits for that."""
    asks = "import os\nprint('1 2', flush=True); os.close(1); raise SystemExit(int(input()))"
    answers = "import sys\nprint(sum(map(int, sys.stdin.read().split())))"

    assert [one.status for one in talk(sandbox, asks, answers)[0]] == [3, 0]
    assert [one.status for one in talk(sandbox, answers, asks)[0]] == [0, 3]


@pytest.mark.each_user
def test_standard_streams_can_be_opened_by_name(sandbox, run):
    copies = "open('/dev/stdout', 'w').write(open('/dev/stdin').readline()); open('/dev/stderr', 'w').write('e')"
    outcome = run(copies, stdin=b"hello\n")
    (speaks, _), _ = talk(sandbox, f"{copies}\nraise SystemExit(7)", "print('hi', flush=True); input()")

    assert (outcome.text, outcome.errors) == ("hello\n", "e")
    assert speaks.status == 7


ASKS = "while True: print(1, flush=True); input()"
WATCHDOG = "import threading; threading.Thread(target=time.sleep, args=[99]).start()"


@pytest.mark.each_user
@pytest.mark.parametrize(
    ("program", "interactor", "idle"),
    [
        ("input()", "time.sleep(2); print(1)", []),
        ("for _ in range(40): input()", "for _ in range(40): time.sleep(.05); print(1, flush=True)", []),
        ("input()", "import subprocess; subprocess.run(['sleep', '2'], capture_output=True); print(1)", []),
        ("input()", "import select; select.select([], [], [], 2); print(1)", []),
        ("input()", "import select; select.select([0], [], [])", ["program"]),
        ("input()", "time.sleep(1); input()", ["program"]),
        ("input()", f"{WATCHDOG}; os.read(0, 1); os._exit(0)", ["program"]),
        ("input()", "import select; e = select.epoll(); e.register(0); e.poll()", ["program"]),
        ("input()", "import subprocess; subprocess.run(['head', '-1'], timeout=99)", ["program"]),
        ("time.sleep(99)", "input()", ["program"]),
        (ASKS, "while input(): time.sleep(.05); print(1, flush=True)", ["program"]),
        ("input()", "time.sleep(99)", ["interactor"]),
    ],
    ids=[
        "pause",
        "short pauses",
        "child",
        "as in PyPy",
        "select",
        "deadlock",
        "watchdog",
        "epoll",
        "wrapper",
        "own pause",
        "asks for ever",
        "hangs",
    ],
)
def test_a_program_is_not_charged_for_the_pauses_of_its_interactor(sandbox, program, interactor, idle):
    one_second = Limits(1000, 64 << 20, 1 << 20, extra_wall_ms=-5000)
    sides = [(program, one_second), (interactor, Limits(3000, 64 << 20, 1 << 20))]
    commands = [Command((needs.PYTHON, "-c", f"import os, time\n{code}"), limits) for code, limits in sides]

    outcomes = dict(zip(["program", "interactor"], map(Ran, sandbox.converse(*commands, never)), strict=True))

    assert [side for side, outcome in outcomes.items() if outcome.ended is Ended.IDLE] == idle

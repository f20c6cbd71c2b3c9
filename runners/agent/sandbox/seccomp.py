"""The system calls a boxed program is refused, built by libseccomp through ctypes.

A list of what is denied, not of what is allowed: Java, Node, Python and compilers must run, and the
namespaces, the missing capabilities and the control group carry the rest.
"""

import ctypes
import ctypes.util
import errno
import fcntl
import functools
import mmap
import os
import resource
import socket
import termios
from collections.abc import Sequence

from runners.agent.errors import Unavailable
from runners.agent.sandbox import remedies
from runners.agent.sandbox.memfd import memfd_create

REMEDY = remedies.install("libseccomp", on_debian="libseccomp2")
ALLOW = 0x7FFF0000
KILL_PROCESS = 0x80000000
ATTRIBUTE_BAD_ARCH = 2
ATTRIBUTE_OPTIMIZE = 8
NOT_EQUAL, EQUAL, MASKED_EQUAL = 1, 4, 7
MAP_NORESERVE = 0x4000
REQUEST_BITS = range(12, 40)
"""From a page to a terabyte. Every machine refuses more, so such a program keeps its verdict."""

TRACING = ("ptrace", "process_vm_readv", "process_vm_writev", "process_madvise", "pidfd_getfd", "kcmp")
KEYS = ("keyctl", "add_key", "request_key")
URING = ("io_uring_setup", "io_uring_enter", "io_uring_register")
KERNEL_INSIDE = ("bpf", "perf_event_open", "userfaultfd", "lookup_dcookie", "syslog", "fanotify_init")
MOUNTS = ("mount", "umount", "umount2", "pivot_root", "chroot", "move_mount", "open_tree", "fsopen", "fsconfig", "fsmount", "fspick")
MOUNTS_NEWER = ("mount_setattr", "open_tree_attr", "statmount", "listmount", "name_to_handle_at", "open_by_handle_at")
NAMESPACES = ("unshare", "setns")
WATCHES = ("inotify_init", "inotify_init1")
"""Few for each user (128), and all boxes of a machine are of one: a program that takes them all takes them from the others."""

PRIORITIES = ("setpriority", "sched_setattr", "sched_setaffinity")
"""With these a program could see to it that it gets no processor on a busy machine, and so no verdict. Mono needs to call
`sched_setscheduler`, so only one of its policies is refused: to run when nothing else wants to."""

SCHED_IDLE = 5

RIGHTS = ("chmod", "fchmod", "fchmodat", "fchmodat2")
"""Refused in a dialogue. Its pipes belong to an agent that is not root, and so to the program too, which could forbid the other
side to open them by name."""

DISKS = ("sync", "syncfs")
"""A program that waits for all disks of the machine cannot be ended meanwhile."""

MACHINE = (
    *("init_module", "finit_module", "delete_module", "kexec_load", "kexec_file_load", "reboot", "swapon", "swapoff", "acct"),
    *("settimeofday", "clock_settime", "clock_adjtime", "adjtimex", "stime", "iopl", "ioperm", "quotactl", "quotactl_fd"),
    *("sethostname", "setdomainname", "vhangup", "nfsservctl", "uselib", "_sysctl", "vm86", "vm86old", "modify_ldt"),
)
REFUSED = (*TRACING, *KEYS, *URING, *KERNEL_INSIDE, *MOUNTS, *MOUNTS_NEWER, *NAMESPACES, *WATCHES, *PRIORITIES, *DISKS, *MACHINE)
NAMESPACE_FLAGS = (0x20000, 0x2000000, 0x4000000, 0x8000000, 0x10000000, 0x20000000, 0x40000000)
"""CLONE_NEWNS, CGROUP, UTS, IPC, USER, PID and NET. NEWTIME exists for clone3 only, which is refused whole."""

TIOCSTI, TIOCLINUX = 0x5412, 0x541C
IGNORED = 0
"""In place of an error's number: the call does nothing, and succeeds."""


class _Argument(ctypes.Structure):
    """`struct scmp_arg_cmp`."""

    _fields_ = (("arg", ctypes.c_uint), ("op", ctypes.c_int), ("datum_a", ctypes.c_uint64), ("datum_b", ctypes.c_uint64))


def _refuse(number: int) -> int:
    """SCMP_ACT_ERRNO."""
    return 0x00050000 | number


@functools.cache
def program(*further: str, fatal_request: int = 0) -> bytes:
    """Return the compiled filter for this machine's architecture, which also refuses the `further` calls.

    It ends a program that requests more than `fatal_request` bytes at once, unless that is 0.
    Raises Unavailable without libseccomp.
    """
    library = _library()
    context = library.seccomp_init(ALLOW)
    if not context:
        raise Unavailable("libseccomp cannot make a filter", REMEDY)
    try:
        _fill(library, ctypes.c_void_p(context), further)
        if fatal_request:
            _end_at_request(library, ctypes.c_void_p(context), fatal_request)
        return _exported(library, ctypes.c_void_p(context))
    finally:
        library.seccomp_release(ctypes.c_void_p(context))


def _library() -> ctypes.CDLL:
    try:
        library = ctypes.CDLL("libseccomp.so.2", use_errno=True)
    except OSError as error:
        raise Unavailable(f"libseccomp is not installed, or cannot be loaded ({error})", REMEDY) from error
    library.seccomp_init.restype = ctypes.c_void_p
    library.seccomp_init.argtypes = [ctypes.c_uint32]
    library.seccomp_release.argtypes = [ctypes.c_void_p]
    library.seccomp_attr_set.argtypes = [ctypes.c_void_p, ctypes.c_int, ctypes.c_uint32]
    library.seccomp_export_bpf.argtypes = [ctypes.c_void_p, ctypes.c_int]
    library.seccomp_syscall_resolve_name.argtypes = [ctypes.c_char_p]
    library.seccomp_rule_add_array.argtypes = [
        *(ctypes.c_void_p, ctypes.c_uint32, ctypes.c_int, ctypes.c_uint),
        ctypes.POINTER(_Argument),
    ]
    return library


def _fill(library: ctypes.CDLL, context: ctypes.c_void_p, further: Sequence[str]) -> None:
    library.seccomp_attr_set(context, ATTRIBUTE_BAD_ARCH, KILL_PROCESS)
    # A binary tree instead of a chain: 80 rules are not walked on every call. Older libraries keep the chain.
    library.seccomp_attr_set(context, ATTRIBUTE_OPTIMIZE, 2)
    for name in (*REFUSED, *further):
        _rule(library, context, name, errno.EPERM)
    # glibc falls back to clone, whose flags can be looked at: clone3 keeps them in memory.
    _rule(library, context, "clone3", errno.ENOSYS)
    for flag in NAMESPACE_FLAGS:
        _rule(library, context, "clone", errno.EPERM, _Argument(0, MASKED_EQUAL, flag, flag))
    for name in ("socket", "socketpair"):
        _rule(library, context, name, errno.EPERM, _Argument(0, NOT_EQUAL, socket.AF_UNIX, 0))
    _rule(library, context, "sched_setscheduler", errno.EPERM, _Argument(1, MASKED_EQUAL, 0xFF, SCHED_IDLE))
    for request in (TIOCSTI, TIOCLINUX):
        _rule(library, context, "ioctl", errno.EPERM, _is(1, request))
    # Below an agent that is not root, programs own a toolchain's files. A lease on one would make
    # all others wait to open it.
    _rule(library, context, "fcntl", errno.EPERM, _is(1, fcntl.F_SETLEASE))
    _ignore_what_differs_by_machine(library, context)


def _ignore_what_differs_by_machine(library: ctypes.CDLL, context: ctypes.c_void_p) -> None:
    # Output always waits for its reader. Node.js would queue it at a full pipe, and lose the queue at `process.exit()`.
    non_blocking = _Argument(2, MASKED_EQUAL, os.O_NONBLOCK, os.O_NONBLOCK)
    for fd in (1, 2):
        _rule(library, context, "ioctl", IGNORED, _is(0, fd), _is(1, termios.FIONBIO))
        _rule(library, context, "fcntl", IGNORED, _is(0, fd), _is(1, fcntl.F_SETFL), non_blocking)

    # Programs ask for an unlimited stack, and get it on other machines. Here they have all that fits into their memory.
    if resource.getrlimit(resource.RLIMIT_STACK)[1] != resource.RLIM_INFINITY:
        only_sets = _Argument(3, EQUAL, 0, 0)
        _rule(library, context, "prlimit64", IGNORED, _is(1, resource.RLIMIT_STACK), only_sets)
        _rule(library, context, "setrlimit", IGNORED, _is(0, resource.RLIMIT_STACK))


def _end_at_request(library: ctypes.CDLL, context: ctypes.c_void_p, size: int) -> None:
    # The kernel counts only writable memory, so Java and Go can reserve any amount.
    is_writable = _Argument(2, MASKED_EQUAL, mmap.PROT_WRITE, mmap.PROT_WRITE)
    is_counted = _Argument(3, MASKED_EQUAL, MAP_NORESERVE, 0)
    # A rule cannot compare one argument twice. A larger number first differs in a bit that `size` lacks.
    for bit in (1 << place for place in REQUEST_BITS):
        if not size & bit:
            is_large = _Argument(1, MASKED_EQUAL, -bit, (size | bit) & -bit)
            _rule(library, context, "mmap", None, is_large, is_writable, is_counted)
            _rule(library, context, "mprotect", None, is_large, is_writable)


def _is(position: int, value: int) -> _Argument:
    """Match an argument that is an `int`. The upper half of its register can hold anything."""
    return _Argument(position, MASKED_EQUAL, 0xFFFFFFFF, value)


def _rule(library: ctypes.CDLL, context: ctypes.c_void_p, name: str, number: int | None, *arguments: _Argument) -> None:
    """Answer the call with the error of this number. None ends the program."""
    call = library.seccomp_syscall_resolve_name(name.encode())
    if call == -1:
        return  # newer than this libseccomp; what is missed is still refused for want of a capability
    array = (_Argument * len(arguments))(*arguments)
    action = KILL_PROCESS if number is None else _refuse(number)
    result = library.seccomp_rule_add_array(context, action, call, len(arguments), array)
    if result != 0 and -result not in {errno.EOPNOTSUPP, errno.EDOM}:
        raise Unavailable(f"libseccomp refuses the rule for {name}: {os.strerror(-result)}", REMEDY)


def _exported(library: ctypes.CDLL, context: ctypes.c_void_p) -> bytes:
    fd = memfd_create("seccomp")
    try:
        if library.seccomp_export_bpf(context, fd) != 0:
            raise Unavailable("libseccomp cannot write its filter", REMEDY)
        return os.pread(fd, 1 << 20, 0)
    finally:
        os.close(fd)

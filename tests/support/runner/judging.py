"""Packages and programs for the runner to judge."""

import contextlib
import io
import shutil
import zipfile
from pathlib import Path

from runners.agent.sandbox import Command, Limits
from runners.agent.sandbox.memfd import Blob

PROJECT = Path(__file__).resolve().parents[3]
PLAIN = "limits: {timeMs: 1000, memoryBytes: 67108864}\ngroups:\n- {group: 1, points: 100}\n"
GROUPED = "limits: {timeMs: 2000, memoryBytes: 134217728}\ngroups:\n- {group: 1, points: 40, examples: true}\n- {group: 2, points: 60}\n"
SUM = {"1a": ("1 2\n", "3\n"), "1b": ("20 22\n", "42\n")}
CMS_CHECKER = """import sys
answer, output = (int(open(name).read()) for name in sys.argv[2:])
share, message = {0: (1, "Correct"), 1: (0.5, "Partially Correct")}.get(answer - output, (0, "Wrong Answer"))
print(share)
print("Judge Failure" if output < 0 else message, file=sys.stderr)
"""


def never() -> bool:
    """Nobody cancels this run."""
    return False


def is_running(pid):
    """A zombie has no command line."""
    with contextlib.suppress(OSError):
        return bool(Path(f"/proc/{pid}/cmdline").read_bytes())
    return False


def processes_named(key):
    """bwrap processes of a box by the mark on their command line."""
    found = []
    for path in (folder / "cmdline" for folder in Path("/proc").glob("[0-9]*")):
        with contextlib.suppress(OSError):
            if f"--hostname\0{key}.".encode() in path.read_bytes():
                found.append(int(path.parent.name))
    return found


class Ran:
    """An outcome that is easy to ask."""

    def __init__(self, outcome):
        self.ended, self.status, self.cpu_ms, self.wall_ms = outcome.ended, outcome.status, outcome.cpu_ms, outcome.wall_ms
        self.text = outcome.stdout.read().decode(errors="replace")
        self.bytes, self.errors = outcome.stdout.size, outcome.stderr.decode(errors="replace")
        self.kept = {name: blob.read() for name, blob in outcome.kept.items()}
        outcome.close()


def ran(box, argv, *, cpu_ms=1000, memory=64 << 20, output=1 << 20, cancelled=never, **how):
    """Run in a box, stdin given as bytes."""
    if isinstance(how.get("stdin"), bytes):
        how["stdin"] = Blob.of(how["stdin"])
    return Ran(box.run(Command(tuple(argv), Limits(cpu_ms, memory, output), **how), cancelled))


def made_package(root, config=PLAIN, tests=SUM, files=()):
    """Write a package's folder anew."""
    shutil.rmtree(root, ignore_errors=True)
    content = {"config.yml": config} | dict(files)
    for name, (given, answer) in tests.items():
        content |= {f"tests/{name}.in": given} | ({f"tests/{name}.out": answer} if answer is not None else {})
    for name, text in content.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    return root


def zipped(root, target):
    """The package's folder as a zip."""
    with zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED) as archive:
        for path in sorted(root.rglob("*")):
            if path.is_file():
                archive.write(path, path.relative_to(root))
    return target


WITH_FOUR_CORES = """
import os, runpy
os.cpu_count = lambda: 4
os.sched_getaffinity = lambda _: {0, 1, 2, 3}
runpy.run_module("runners.agent", run_name="__main__")
"""
"""For `python -c`: a runner that takes several workers on any machine."""


def packed(files: dict[str, str]) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, text in files.items():
            archive.writestr(name, text)
    return content.getvalue()

"""An ICPC output validator that calls a checker or an interactor of another system, as `assize.json` says.

    run input answer feedback/ [points of the test, or inf] < output

Protocol   Checker               Interactor             Result
testlib    input output answer   input output answer    exit code, with `points X` or `partially correct (N)` on stderr
dmoj       input output answer   input answer           exit code 0 or 1
coci       input output answer   input answer           as testlib, with `partial X/Y`
cms        input answer output   two pipes, < input     a share from 0 to 1 on stdout
hydro      input output answer   input output answer    testlib's words on stderr, with a share or a percentage
uoj        input output answer   input stdin answer     testlib's words on stderr, with a share
sinol      input output answer   1 fd fd, < input       OK, a comment and a percentage on stdout
boca       output answer input                          exit code 4, or 5 and 6 to reject
hustoj     input answer output                          exit code 0
qduoj      input output                                 exit code 0
lemon      input output answer points file file         points in the first file, a message in the second
syzoj      none: files in its folder                    a percentage on stdout
kattis     input answer feedback/, < output             exit code 42 or 43
rime       --infile --difffile --outfile                exit code 0

A program that crashes or says FAIL gives no verdict, unless its own system takes that for a rejection.
If there are both, the checker judges the interactor's output: its file, or for cms its stdout.
"""

from __future__ import annotations

import contextlib
import json
import math
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator
from fractions import Fraction
from pathlib import Path
from typing import IO

ACCEPT, REJECT, FAILURE = 42, 43, 1
TESTLIB_REJECTIONS = {1, 2, 4, 8}
"""Wrong answer, wrong format, extra output, unexpected end."""

TESTLIB_POINTS = 7
OUTPUT = "./team-output"
TO_PROGRAM = "./to-program"
SCORE_FILE, MESSAGE_FILE = "./checker-score", "./checker-message"
TEAM_SOURCE = "assize-team-source"
BOCA_RESULTS = {4: 1, 5: 0, 6: 0}
EXACT = 1e-9
MESSAGE_BYTES = 4000
PIPE_BYTES = 1 << 16
ENDING_SECONDS = 0.05
CMS_RESULT = re.compile(rb"[01](?:\.\d+)?\n(?:OK\n|Correct|Partial|Wrong|Presentation|\w+ Violation|Output is|translate:|Judge F|FAILURE)")
"""A share and a message, as from a testlib that was patched for CMS. It ends with 0 even if it rejects."""


class Validation:
    """One test. Methods return the share of its points, and raise ValueError if the jury's program gives none."""

    def __init__(self, given: str, answer: str, feedback: str, points: str | None = None) -> None:
        self.settings = json.loads(Path("assize.json").read_bytes())
        self.protocol = self.settings["protocol"]
        self.given, self.answer, self.feedback = given, answer, Path(feedback)
        self.points = None if points is None else float(points)
        self.score = 0.0
        """The points given for a test that has no highest score."""
        self.gave_points = False
        """True if the jury's program accepted with a number of points, which can be 0."""

    def share(self) -> float:
        if "interactor" not in self.settings:
            token = self.settings["token"].encode()
            if token and sys.stdin.buffer.readline(len(token) + 1) != token + b"\n":
                self.tell(b"The output does not begin with the grader's token.")
                return 0
            with Path(OUTPUT).open("wb") as output:
                shutil.copyfileobj(sys.stdin.buffer, output)
            return self.check()
        Path(OUTPUT).touch()
        if self.protocol == "cms":
            return self.communicate()
        if self.protocol == "sinol":
            return self.communicate_by_descriptors()
        share = self.interact()
        return min(share, self.check()) if share and "checker" in self.settings else share

    def check(self) -> float:
        if self.protocol in {"syzoj", "hydro"}:
            self.link_files()
        if self.protocol == "kattis":
            with Path(OUTPUT).open("rb") as output:
                return self.call("checker", self.given, self.answer, tempfile.mkdtemp(dir="."), stdin=output, stdout=subprocess.PIPE)
        arguments = {
            "cms": (self.given, self.answer, OUTPUT),
            "hustoj": (self.given, self.answer, OUTPUT),
            "qduoj": (self.given, OUTPUT),
            "boca": (OUTPUT, self.answer, self.given),
            "lemon": (self.given, OUTPUT, self.answer, f"{self.points or 100:g}", SCORE_FILE, MESSAGE_FILE),
            "syzoj": (),
            "rime": ("--infile", self.given, "--difffile", self.answer, "--outfile", OUTPUT),
        }.get(self.protocol, (self.given, OUTPUT, self.answer))
        if order := self.settings.get("order"):
            files = {"input": self.given, "answer": self.answer, "output": OUTPUT}
            arguments = tuple(files[role] for role in order)
        return self.call("checker", *arguments, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)

    def link_files(self) -> None:
        """Provide the files that Hydro's checkers open by name."""
        links = {"input": self.given, "answer": self.answer, "user_out": OUTPUT, "code": TEAM_SOURCE, "user_code": TEAM_SOURCE}
        for name, target in links.items():
            with contextlib.suppress(FileExistsError):
                Path(name).symlink_to(target)

    def interact(self) -> float:
        output = {"testlib": (OUTPUT,), "hydro": (OUTPUT,), "uoj": ("/dev/stdin",)}.get(self.protocol, ())
        return self.call("interactor", self.given, *output, self.answer, stdin=None, stdout=None)

    def communicate_by_descriptors(self) -> float:
        """Run Sinol's interactor. A shell opens its pipes, so that it alone holds the one to the submission."""
        from_program = os.dup(0)
        os.set_inheritable(from_program, True)
        with Path(self.given).open("rb") as given, pipe_to_program() as to_program:
            script = f'exec "$@" 1 8 9 8</proc/self/fd/{from_program} 9>{to_program}'
            self.settings["interactor"] = ["sh", "-c", script, "sh", *self.settings["interactor"]]
            done = self.run("interactor", stdin=given, stdout=subprocess.PIPE)
        self.tell(done.stderr)
        # It ends so, without a result, if the submission has gone.
        if not done.stdout and done.returncode in {-signal.SIGPIPE, 128 + signal.SIGPIPE}:
            return 0
        return self.by_sinol(done)

    def communicate(self) -> float:
        from_program = os.dup(0)
        os.set_inheritable(from_program, True)
        Path("input.txt").symlink_to(self.given)
        with Path(self.given).open("rb") as given, pipe_to_program() as to_program:
            pipes = [f"/proc/self/fd/{from_program}", to_program]
            if self.settings["swapped_pipes"]:
                pipes.reverse()
            if "checker" not in self.settings:
                return self.call("interactor", *pipes, stdin=given, stdout=subprocess.PIPE)
            done = self.run("interactor", *pipes, stdin=given, stdout=subprocess.PIPE)
        if done.returncode:
            self.tell(done.stderr)
            raise ValueError(f"the interactor crashed with {done.returncode}")
        Path(OUTPUT).write_bytes(done.stdout)
        return self.check()

    def run(self, role: str, *arguments: str, stdin: IO[bytes] | int | None, stdout: int | None) -> subprocess.CompletedProcess[bytes]:
        # The input and the answer are links to inherited descriptors, which must stay open.
        command = [*self.settings[role], *arguments]
        with subprocess.Popen(command, stdin=stdin, stdout=stdout, stderr=subprocess.PIPE, close_fds=False) as process:
            # Any other interactor ends before we do, and the submission must not see that before our verdict.
            if role == "interactor" and self.settings["closes_output"]:
                close_output()
            printed, message = process.communicate()
        return subprocess.CompletedProcess(command, process.returncode, printed, message)

    def call(self, role: str, *arguments: str, stdin: IO[bytes] | int | None, stdout: int | None) -> float:
        done = self.run(role, *arguments, stdin=stdin, stdout=stdout)
        if (
            role == "checker"
            and self.protocol in {"testlib", "dmoj", "coci"}
            and CMS_RESULT.match(done.stdout.strip() + b"\n" + done.stderr)
        ):
            self.protocol = "cms"
            return self.check()
        self.tell(done.stderr)
        if self.protocol == "cms" and done.stderr.startswith(b"Judge Failure"):
            raise ValueError(f"the {role} failed")
        crashed = done.args[0] == "python3" and b"Traceback (most recent call last):\n  File" in done.stderr
        try:
            if done.returncode < 0 or (done.returncode and (crashed or self.protocol == "cms")):
                raise ValueError(f"the {role} crashed with {done.returncode}")
            share = self.result(done)
        except ValueError as failure:
            if not self.rejects_at_home(done):
                raise
            self.tell(str(failure).encode())
            return 0
        if not 0 <= share <= 1 + 1e-6:
            raise ValueError(f"the {role} gave {share:g} times the test's points")
        return min(share, 1)

    def rejects_at_home(self, done: subprocess.CompletedProcess[bytes]) -> bool:
        """Return True if the original system takes this failure for a rejection, so that a jury can reject by `assert`."""
        if self.settings["rejects_by_failing"] or self.protocol in {"hustoj", "qduoj", "uoj"}:
            return True
        if self.protocol == "hydro":
            return bool(done.stderr.strip())
        # A Python program that fails ends with 1, and these two look only at the exit code.
        return self.protocol in {"rime", "sinol"} and done.returncode == 1

    def result(self, done: subprocess.CompletedProcess[bytes]) -> float:
        code = done.returncode
        if self.protocol in {"testlib", "dmoj", "coci"}:
            return self.by_exit(code, done.stderr)
        if self.protocol in {"hydro", "uoj"}:
            return self.by_words(code, done.stderr)
        if self.protocol == "sinol":
            return self.by_sinol(done)
        if self.protocol == "cms":
            with contextlib.suppress(ValueError):
                return float(done.stdout.strip().partition(b"\n")[0])
            raise ValueError("the jury's program does not behave as CMS expects: its first line must be a share from 0 to 1")
        return self.by_plain_program(done)

    def by_plain_program(self, done: subprocess.CompletedProcess[bytes]) -> float:
        """These checkers use no library, and print their messages to stdout."""
        code = done.returncode
        self.tell(done.stdout)
        if self.protocol in {"hustoj", "qduoj", "rime"}:
            return float(code == 0)
        if self.protocol == "boca" and code in BOCA_RESULTS:
            return BOCA_RESULTS[code]
        if self.protocol == "kattis" and code in {ACCEPT, REJECT}:
            return float(code == ACCEPT)
        if self.protocol == "syzoj" and code == 0:
            return float(done.stdout.strip() or 0) / 100
        if self.protocol == "lemon" and code == 0:
            return self.by_files()
        raise ValueError(f"the exit code {code} is no result")

    def by_files(self) -> float:
        with contextlib.suppress(FileNotFoundError):
            self.tell(Path(MESSAGE_FILE).read_bytes())
        return float(Path(SCORE_FILE).read_bytes().strip() or 0) / (self.points or 100)

    def by_sinol(self, done: subprocess.CompletedProcess[bytes]) -> float:
        self.tell(done.stdout)
        if not 0 <= done.returncode <= 2:
            raise ValueError(f"the exit code {done.returncode} is no result")
        verdict, _, percent, *_ = [*done.stdout.decode(errors="replace").split("\n"), "", ""]
        if verdict.strip() != "OK":
            return 0
        return float(Fraction(percent.strip() or 100) / 100)

    def by_words(self, code: int, message: bytes) -> float:
        """Hydro and UOJ read the first words of testlib's message, and not its exit code."""
        words = message.lstrip()
        if words.startswith(b"FAIL") or (code and not words):
            raise ValueError(f"the jury's program failed with {code}")
        if self.protocol == "uoj":
            said = re.match(rb"points\s+(\S+)", words)
            return math.floor(100 * float(said[1]) + 0.5) / 100 if said else float(words.split()[:1] == [b"ok"])
        stated = re.match(rb"(?:ok|wrong answer)\s+(?:status\(\d+\)\s*)?score\((\d+)\)", words)
        if stated and self.points:
            return int(stated[1]) / self.points
        said = re.match(rb"(?:points |partially correct \()([0-9.]+)", words)
        if not said:
            return float(words.split()[:1] == [b"ok"])
        part = float(said[1])
        return part / 100 if part > 1 else part

    def rounded(self, share: float) -> float:
        """Return the share that gives a whole number of points, if the original system gives only those."""
        if not self.settings["rounding"] or not self.points or share == 1:
            return share
        points = share * self.points
        whole = math.floor(points + EXACT) if self.settings["rounding"] == "down" else math.ceil(points - EXACT)
        return min(whole / self.points, 1)

    def by_exit(self, code: int, message: bytes) -> float:
        # `_pc(n)` ends with the code n. Only the first result counts: a rejection may quote the team's output.
        result = re.search(rb"^(?:partially correct \((\d+)\)|ok |wrong |unexpected eof|FAIL )", message, re.MULTILINE)
        if result and result[1] and code in {int(result[1]), int(result[1]) + 50}:
            return int(result[1]) / 100
        if code == 0:
            return 1
        if code in TESTLIB_REJECTIONS:
            return 0
        said = re.search(rb"^(?:points (\S+)|partial (\d+)/([1-9]\d*))", message, re.MULTILINE)
        if code != TESTLIB_POINTS or not said:
            raise ValueError(f"the exit code {code} is no result")
        self.gave_points = True
        if not said[1]:
            return int(said[2]) / int(said[3])
        if self.points == math.inf:
            self.score = float(said[1])
            return float(self.score > 0)
        full = 100 if self.settings["percent"] else self.points
        return float(said[1]) / full if full else 1  # A test without points has none to lose.

    def tell(self, message: bytes) -> None:
        with (self.feedback / "judgemessage.txt").open("ab") as file:
            file.write(message[-MESSAGE_BYTES:] + b"\n")


@contextlib.contextmanager
def pipe_to_program() -> Iterator[str]:
    """Provide a named pipe that leads to the submission, which sees the end of its input when the manager closes that pipe.

    A name for our own output would not do: it would have to stay open, since nothing tells when the manager has opened it.
    """
    os.mkfifo(TO_PROGRAM)
    ended = threading.Event()
    relay = threading.Thread(target=_relay, args=(ended,), daemon=True)
    relay.start()
    try:
        yield TO_PROGRAM
    finally:
        ended.set()
        # The relay still waits for a writer if the manager never opened the pipe.
        while relay.is_alive():
            with contextlib.suppress(OSError):
                os.close(os.open(TO_PROGRAM, os.O_WRONLY | os.O_NONBLOCK))
            relay.join(0.01)


def _relay(ended: threading.Event) -> None:
    pipe = os.open(TO_PROGRAM, os.O_RDONLY)
    with contextlib.suppress(BrokenPipeError):
        while piece := os.read(pipe, PIPE_BYTES):
            while piece:
                piece = piece[os.write(1, piece) :]
    os.close(pipe)
    # If the manager closed the pipe because it ends, the submission must not see that before our verdict.
    if not ended.wait(ENDING_SECONDS):
        close_output()


def close_output() -> None:
    """Close our output, and keep other files from getting its number."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), 1)


def main() -> int:
    validation = Validation(*sys.argv[1:])
    os.environ["TEST_POINTS"] = str(validation.points or 0)
    try:
        share = validation.rounded(validation.share())
    except (ValueError, ZeroDivisionError, OSError) as error:
        validation.tell(str(error).encode())
        return FAILURE
    passes = share > 0 or (validation.gave_points and validation.settings["passes_without_points"])
    if not passes or (share < 1 and validation.points is None):
        return REJECT
    if validation.points == math.inf:
        (validation.feedback / "score.txt").write_text(repr(validation.score))
    elif share < 1:
        (validation.feedback / "score_multiplier.txt").write_text(repr(share))
    return ACCEPT


if __name__ == "__main__":
    # At once: the side of a dialogue that ends first decides the verdict.
    os._exit(main())

"""Record the dialogue of a failed interactive test, by playing that test once more with the agent between the two programs.

Passing each line on makes a dialogue several times slower. So the run that decides the verdict has direct pipes, and is not recorded.
"""

import contextlib
import os
import select
import threading
import time
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from typing import Any

from runners.agent.errors import AgentError, Interrupted
from runners.agent.sandbox import Box, Cancelled, Command, Ended, Outcome
from runners.agent.sandbox.line import open_pipe
from runners.agent.text import printable

FROM_PROGRAM, FROM_INTERACTOR = b"> ", b"< "
"""Begin each line, as in the ICPC format's `.interaction` files."""

KEPT_BYTES, KEPT_LINES = 4 << 10, 100
"""Of the beginning, and as much of the end."""

PIECE = 1 << 16
POLL_SECONDS = 0.01
SPARE_SECONDS, LONGEST_SECONDS = 2.0, 15.0
"""The second run can take some times as long as the first, and this much more, up to the longest."""
SLOWER = 5

SILENT_SECONDS = 1.0
"""A program that has run out of time is stopped after so long a silence. It would only do that again."""

SHORT_SECONDS = 1.0
"""A test that took longer is played again only if it is the first that failed."""


@dataclass(frozen=True, slots=True)
class Dialogue:
    """`end` is empty if `beginning` is all. `lines` counts all lines. `is_faithful` is False if this run ended otherwise than the first."""

    beginning: bytes
    end: bytes
    lines: int
    is_faithful: bool

    def document(self) -> dict[str, Any]:
        texts = {"beginning": printable(self.beginning, 2 * KEPT_BYTES), "end": printable(self.end, KEPT_BYTES)}
        return {**texts, "lines": self.lines, "faithful": self.is_faithful}


@dataclass(frozen=True, slots=True)
class Ending:
    """How a dialogue ended, as far as a second run must do the same."""

    interactor: tuple[Ended, int, dict[str, bytes]]
    has_timed_out: bool
    seconds: float

    @classmethod
    def of(cls, program: Outcome, interactor: Outcome) -> "Ending":
        """Read it before the outcomes are closed."""
        return cls(_last_words(interactor), program.ended in {Ended.CPU, Ended.IDLE}, program.wall_ms / 1000)


def _last_words(outcome: Outcome) -> tuple[Ended, int, dict[str, bytes]]:
    return outcome.ended, outcome.status, {name: blob.read(KEPT_BYTES) for name, blob in outcome.kept.items()}


@dataclass(slots=True)
class Recording:
    """Keeps the first and the last bytes of both sides' lines, in their order."""

    first: bytearray = field(default_factory=bytearray)
    last: bytearray = field(default_factory=bytearray)
    size: int = 0
    line_ends: int = 0
    open_line: bytes = b""
    """The mark of the side whose line has not ended."""

    def add(self, mark: bytes, piece: bytes) -> None:
        start = b"" if self.open_line == mark else b"\n" + mark if self.open_line else mark
        is_whole = piece.endswith(b"\n")
        text = start + piece.removesuffix(b"\n").replace(b"\n", b"\n" + mark) + b"\n" * is_whole
        self.open_line = b"" if is_whole else mark
        self.size += len(text)
        self.line_ends += text.count(b"\n")
        self.first += text[: 2 * KEPT_BYTES - len(self.first)]
        self.last += text
        del self.last[:-KEPT_BYTES]

    def dialogue(self, *, is_faithful: bool) -> Dialogue:
        lines = self.line_ends + bool(self.open_line)
        if self.size == len(self.first) and lines <= 2 * KEPT_LINES:
            return Dialogue(bytes(self.first), b"", lines, is_faithful)
        beginning = bytes(self.first[:KEPT_BYTES]).removesuffix(b"\n").split(b"\n")
        end = bytes(self.last).removesuffix(b"\n").split(b"\n")
        # The lines at which the bytes were cut are dropped, unless there is no other.
        beginning, end = beginning[:-1] or beginning, end[1:] or end
        return Dialogue(b"\n".join(beginning[:KEPT_LINES]), b"\n".join(end[-KEPT_LINES:]), lines, is_faithful)


class Relay:
    """One direction: the agent reads what one program writes, and writes it to the other."""

    def __init__(self, mark: bytes) -> None:
        self.mark = mark
        self.source, self.writers_end = open_pipe()
        self.readers_end, self.target = open_pipe()
        self.waiting = b""
        os.set_blocking(self.source, False)
        os.set_blocking(self.target, False)

    def pass_on(self, recording: Recording) -> bool:
        """Move what can be moved without waiting. Return True if anything was."""
        piece = b""
        try:
            if not self.waiting:
                piece = self.waiting = os.read(self.source, PIECE)
            written = os.write(self.target, self.waiting) if self.target >= 0 else len(self.waiting)
        except BlockingIOError:
            written = 0
        self.waiting = self.waiting[written:]
        # After the writing, so that the other program works meanwhile.
        if piece:
            recording.add(self.mark, piece)
        return bool(piece or written)

    def wanted(self) -> tuple[int, int]:
        """Return the descriptor and the event that let it go on."""
        return (self.target, select.POLLOUT) if self.waiting else (self.source, select.POLLIN)

    def hang_up(self) -> None:
        """Let the reading program see the end of its input. What is written from now on is only recorded."""
        if self.target >= 0:
            os.close(self.target)
        self.target, self.waiting = -1, b""

    def close(self) -> None:
        self.hang_up()
        for end in (self.source, self.writers_end, self.readers_end):
            os.close(end)


def record(box: Box, program: Command, interactor: Command, first: Ending, cancelled: Cancelled) -> Dialogue | None:
    """Play a test again. None if the machine cannot, which must not cost the verdict. Raises Interrupted."""
    recording, stop = Recording(), threading.Event()

    def run(command: Command, reads: Relay, writes: Relay) -> tuple[Ended, int, dict[str, bytes]] | None:
        try:
            (outcome,) = box.run_once([replace(command, stdin=reads.readers_end, stdout=writes.writers_end)], stop.is_set)
        except Interrupted:
            return None
        finally:
            box.discard_prepared()
        with contextlib.closing(outcome):
            return _last_words(outcome)

    try:
        with contextlib.ExitStack() as stack:
            there = stack.enter_context(contextlib.closing(Relay(FROM_PROGRAM)))
            back = stack.enter_context(contextlib.closing(Relay(FROM_INTERACTOR)))
            threads = stack.enter_context(ThreadPoolExecutor(2, thread_name_prefix="dialogue"))
            stack.callback(stop.set)
            runs = threads.submit(run, program, back, there), threads.submit(run, interactor, there, back)
            _relay((there, back), runs, recording, first, cancelled)
        _, last_words = (one.result() for one in runs)
    except Interrupted:
        raise
    except (AgentError, OSError):
        return None
    return recording.dialogue(is_faithful=first.has_timed_out or last_words == first.interactor)


def _relay(relays: tuple[Relay, Relay], runs: tuple[Future[Any], ...], recording: Recording, first: Ending, cancelled: Cancelled) -> None:
    """Pass on until the interactor has ended, or the time is up. Each of the `runs` writes into the relay at its place."""
    heard_at = time.monotonic()
    deadline = heard_at + min(SLOWER * first.seconds + SPARE_SECONDS, LONGEST_SECONDS)
    while (now := time.monotonic()) < deadline:
        if cancelled():
            raise Interrupted
        # Asked before reading, so that an ended program's last line is read too.
        have_ended = [run.done() for run in runs]
        have_moved = [relay.pass_on(recording) for relay in relays]
        if any(have_moved):
            heard_at = now
        if have_ended[1] and not have_moved[1]:
            return
        if have_ended[0]:
            relays[1].hang_up()
            if not have_moved[0] and not relays[0].waiting:
                relays[0].hang_up()
        if first.has_timed_out and now - heard_at > SILENT_SECONDS + (0 if recording.size else SPARE_SECONDS):
            return
        if _pass_on_for_a_moment(relays, recording):
            heard_at = time.monotonic()


def _pass_on_for_a_moment(relays: tuple[Relay, Relay], recording: Recording) -> bool:
    """Do nothing else for POLL_SECONDS, since both programs wait for each line. Return True if anything was moved."""
    until = time.monotonic() + POLL_SECONDS
    wanted = {relay: relay.wanted() for relay in relays}
    by_descriptor = {descriptor: relay for relay, (descriptor, _) in wanted.items()}
    poll = select.poll()
    for descriptor, event in wanted.values():
        poll.register(descriptor, event)
    has_moved = False
    while time.monotonic() < until:
        for descriptor, _ in poll.poll(POLL_SECONDS * 1000):
            relay = by_descriptor[descriptor]
            has_moved |= relay.pass_on(recording)
            if relay.wanted() != wanted[relay]:
                return has_moved
    return has_moved

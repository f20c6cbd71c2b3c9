"""The agent's side of the process that starts its boxes."""

import json
import os
import socket
import subprocess
import sys
import threading
import time
from collections import deque
from collections.abc import Mapping, Sequence
from typing import Any

from runners.agent.errors import InfrastructureFailure
from runners.agent.sandbox import start_boxes
from runners.agent.sandbox.start_boxes import MOST_BYTES, MOST_DESCRIPTORS
from runners.agent.text import first_line

ENDED = "the process that starts boxes was ended"


class Starter:
    """Starts commands as the boxes' user, below a view of the system. Safe for several threads.

    Its process is started when it is first needed, and again if it was killed. All that it started ends with it.
    """

    def __init__(self, uid: int | None, view: Sequence[str], staged: Sequence[str] = ()) -> None:
        self._arguments = ["" if uid is None else str(uid), json.dumps(staged), *view]
        self._boxes: set[str] = set()
        self._used_at = 0.0
        self._lock = threading.Lock()
        self._running: tuple[subprocess.Popen[bytes], socket.socket] | None = None
        self._left: deque[tuple[str, bool]] = deque()
        self._unlimited: dict[str, tuple[int, Mapping[str, tuple[int, int]], int]] = {}
        """The first processes of boxes, their limits, and the gates that keep them waiting."""

    def start(self, box: str, argv: Sequence[str], descriptors: Sequence[int]) -> subprocess.Popen[bytes]:
        """Start a box of this name, which no other box has, with these as its descriptors, from 0 on. Raises InfrastructureFailure.

        Return the process that is its parent. If that ends, the kernel kills the box. If the box does not start, its pipes are
        closed, and standard error says why.
        """
        self._boxes.add(box)
        self._used_at = time.monotonic()
        return self._order({"box": box, "command": argv, "descriptors": len(descriptors)}, descriptors)

    def limit(self, box: str, pid: int, limits: Mapping[str, tuple[int, int]], gate: int) -> None:
        """Have the resource limits of a box's first process set. For another user than the boxes' this would need a capability.

        Nothing waits for that here: the process that starts boxes does it with its next order, and holds the gate closed meanwhile.
        """
        self._unlimited[box] = pid, limits, os.dup(gate)

    def limit_now(self, box: str) -> None:
        """See to it that a box is limited if there was no order since."""
        if box in self._unlimited:
            self._order({}, ())

    def forget(self, box: str) -> None:
        """Do not limit a box any more: it has ended."""
        if unlimited := self._unlimited.pop(box, None):
            os.close(unlimited[2])

    def end(self, box: str) -> None:
        """End a box whose first process is not known."""
        self._left.append((box, False))
        self._order({}, ())

    def leave(self, box: str) -> None:
        """Let others use what a box had here. Every process of it must have ended."""
        self._left.append((box, True))

    def _order(self, order: Mapping[str, Any], descriptors: Sequence[int]) -> subprocess.Popen[bytes]:
        """Send an order, and all that could wait for one."""
        with self._lock:
            left = [self._left.popleft() for _ in range(len(self._left))]
            unlimited = [one for box in list(self._unlimited) if (one := self._unlimited.pop(box, None))]
            gates = [gate for _, _, gate in unlimited]
            text = json.dumps({"left": left, "limits": [(pid, limits) for pid, limits, _ in unlimited], **order}).encode()
            try:
                if self._running and self._running[0].poll() is not None:
                    self._end()
                parent, agent = self._running or self._begin()
                _send(agent, text, [*descriptors, *gates])
            except OSError as error:
                self._end()
                raise InfrastructureFailure(f"the box did not start: {error}") from error
            finally:
                for gate in gates:
                    os.close(gate)
        return parent

    def _begin(self) -> tuple[subprocess.Popen[bytes], socket.socket]:
        ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        with theirs:
            process = subprocess.Popen(
                [sys.executable, "-I", "-S", start_boxes.__file__, *self._arguments],
                stdin=theirs.fileno(),
                env={},
                cwd="/",
                # A terminal's Ctrl-C is for the agent, which ends its runs itself.
                start_new_session=True,
            )
        self._running = process, ours
        said = ours.recv(4096)
        if said != b"ready":
            self._end()
            raise InfrastructureFailure(f"the box did not start: {first_line(said) or 'no reason given'}")
        return self._running

    def release(self, box: str) -> None:
        """Note that a box needs this process no longer, whether it has started or not."""
        self._boxes.discard(box)

    def close_if_unused(self, seconds: float) -> None:
        """End the process if it has no box, and has started none for so long."""
        with self._lock:
            if not self._boxes and time.monotonic() - self._used_at > seconds:
                self._end()

    def close(self) -> None:
        """End the process, and with it every box that it started."""
        with self._lock:
            self._end()

    def _end(self) -> None:
        if self._running:
            process, ours = self._running
            self._running = None
            ours.close()
            process.wait()


def _send(agent: socket.socket, text: bytes, descriptors: Sequence[int]) -> None:
    """Send an order in as many messages as it needs."""
    more = True
    while more:
        piece, text = text[:MOST_BYTES], text[MOST_BYTES:]
        some, descriptors = descriptors[:MOST_DESCRIPTORS], descriptors[MOST_DESCRIPTORS:]
        more = bool(text or descriptors)
        socket.send_fds(agent, [b"1" if more else b"0", piece], some)

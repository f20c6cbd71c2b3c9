"""Boxes that are built before they are needed, while another program runs.

From test to test the same programs are started, only with other data. So when a thread runs a program for the second time, the next
boxes for it are built ahead, with empty files in place of the data. These are filled just before the program begins.
"""

import contextlib
import threading
from collections import deque
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from runners.agent.errors import InfrastructureFailure
from runners.agent.sandbox.memfd import Blank, Blob, holding
from runners.agent.sandbox.prepared import Prepared
from runners.agent.sandbox.process import Vessel
from runners.agent.sandbox.room import own_room
from runners.agent.sandbox.run import Command

WAITING = 2
"""So many boxes of a kind wait. Most of a build is waiting for the kernel, so the next but one is begun in time."""

REMEMBERED = 4
"""So many kinds of runs of a thread are remembered: a submission, and the programs that check its output."""

MOST_COPIED = 8 << 20
"""Copying more data than this takes as long as building a box."""


@dataclass(eq=False, slots=True)
class Kind:
    """Runs that can use the same box."""

    same: tuple[object, ...]
    waiting: deque[tuple[list[Blob], Future[Prepared]]] = field(default_factory=deque)
    """The boxes, each with its empty files."""


class Ahead:
    """The boxes that wait for each thread's next runs. Safe for several threads."""

    def __init__(self) -> None:
        self._kinds: dict[int, deque[Kind]] = {}
        self._builders = ThreadPoolExecutor(thread_name_prefix="box")

    def take(self, commands: Sequence[Command], vessel: Callable[[Command], Vessel]) -> Prepared | None:
        """Return a box for a run that is about to begin, or None if there is none. Build the next ones."""
        data = data_of(commands)
        if sum(blob.size for blob in data) > MOST_COPIED:
            return None
        # Each box has its own copy of the program, and those that wait take room from the run.
        copied = sum(command.copied_bytes for command in commands)
        if copied > MOST_COPIED and copied > own_room().free() // 64:
            return None
        kind = self._known(alike(commands))
        if kind is None:
            return None
        waiting = kind.waiting.popleft() if kind.waiting else None
        while len(kind.waiting) < WAITING:
            blanks = [blank(command) for command in commands]
            kind.waiting.append((data_of(blanks), self._builders.submit(_built, blanks, vessel)))
        return _filled(*waiting, data) if waiting else None

    def _known(self, same: tuple[object, ...]) -> Kind | None:
        """Return the kind of such runs if this thread has had one lately; remember it in any case."""
        kinds = self._kinds.setdefault(threading.get_ident(), deque())
        known = next((kind for kind in kinds if kind.same == same), None)
        if known:
            kinds.remove(known)
        kinds.append(known or Kind(same))
        if len(kinds) > REMEMBERED:
            self._discard(kinds.popleft())
        return known

    def discard(self) -> None:
        """Remove the boxes that wait for this thread's next runs, soon: there are none."""
        for kind in self._kinds.pop(threading.get_ident(), ()):
            self._discard(kind)

    def _discard(self, kind: Kind) -> None:
        for waiting in kind.waiting:
            self._builders.submit(_removed, *waiting)

    def close(self) -> None:
        """Remove all boxes that wait, at once."""
        self._builders.shutdown()
        for kinds in self._kinds.values():
            for kind in kinds:
                for waiting in kind.waiting:
                    _removed(*waiting)
        self._kinds.clear()


def data_of(commands: Sequence[Command]) -> list[Blob]:
    """Return what is different from test to test."""
    return [blob for command in commands for blob in (command.stdin, *command.data.values()) if isinstance(blob, Blob)]


def alike(commands: Sequence[Command]) -> tuple[object, ...]:
    """Return what runs have in common that can use the same box. Files are the same if they are the same objects."""
    return tuple((replace(command, stdin=None, data={}), command.stdin is None, tuple(command.data)) for command in commands)


def blank(command: Command) -> Command:
    """Return the same command with empty data, and with files of its own: their owner may close his before they are used."""
    return replace(
        command,
        files={name: blob.again() for name, blob in command.files.items()},
        copies={name: blob.again() for name, blob in command.copies.items()},
        stdin=Blank() if command.stdin is not None else None,
        data={name: Blank() for name in command.data},
    )


def _built(commands: Sequence[Command], vessel: Callable[[Command], Vessel]) -> Prepared:
    with holding(*(blob for command in commands for blob in (*command.files.values(), *command.copies.values()))):
        return Prepared(commands, vessel)


def _filled(blanks: list[Blob], building: Future[Prepared], data: list[Blob]) -> Prepared | None:
    """Return the box with its data, or None if it could not be built: the program that ran meanwhile may have been why."""
    with holding(*blanks), contextlib.ExitStack() as undo:
        try:
            prepared = building.result()
        except (InfrastructureFailure, OSError):
            return None
        undo.callback(prepared.close)
        for empty, blob in zip(blanks, data, strict=True):
            assert isinstance(empty, Blank)
            empty.fill(blob)
        undo.pop_all()
        return prepared


def _removed(blanks: list[Blob], building: Future[Prepared]) -> None:
    with holding(*blanks), contextlib.suppress(InfrastructureFailure, OSError):
        building.result().close()

"""Read a list of tests as TPS has it in `gen/data`. The server reads the file, and a runner what a program prints in its place."""

import shlex
from dataclasses import dataclass, field

MAX_MEMBERS = 200_000
"""Of all sets together. A few lines can include the same tests millions of times."""

COPYING = {"manual": "manual/", "copy": ""}
"""The commands that name a file instead of a generator, each with the folder of that file."""


@dataclass(slots=True)
class ListedTest:
    name: str
    command: list[str]
    subtasks: list[str] = field(default_factory=list)

    @property
    def copied_file(self) -> str:
        """The file that is the input, below the generators' folder. Empty if a generator prints the input."""
        first, *arguments = self.command
        return COPYING[first] + " ".join(arguments) if first in COPYING else ""


@dataclass(slots=True)
class _Script:
    tests: list[ListedTest] = field(default_factory=list)
    sets: dict[str, set[int]] = field(default_factory=dict)
    subtasks: list[str] = field(default_factory=list)
    current: set[int] | None = None
    prefix: str = ""
    own_tests: int = 0
    members: int = 0

    def begin_set(self, name: str, *, is_subtask: bool) -> None:
        self.current = self.sets.setdefault(name, set())
        self.prefix = str(len(self.subtasks)) if is_subtask else name
        self.own_tests = 0
        if is_subtask:
            self.subtasks.append(name)

    def include(self, name: str) -> None:
        if name not in self.sets:
            raise ValueError(f"it includes {name:.50}, which is not defined before it")
        self._add(self.sets[name])

    def add_test(self, line: str) -> None:
        self._add({len(self.tests)})
        self.own_tests += 1
        self.tests.append(ListedTest(f"{self.prefix}-{self.own_tests:02}", words_of_command(line)))

    def _add(self, positions: set[int]) -> None:
        if self.current is None:
            raise ValueError("it comes before the first @subtask or @testset")
        self.members += len(positions)
        if self.members > MAX_MEMBERS:
            raise ValueError(f"the sets have more than the limit of {MAX_MEMBERS:,} tests together")
        self.current |= positions


def read_script(text: str) -> list[ListedTest]:
    """Return the tests under the names that TPS gives them. Raises ValueError with a sentence."""
    script = _Script()
    for number, line in enumerate(text.splitlines(), start=1):
        try:
            _read_line(line, script)
        except ValueError as error:
            raise ValueError(f"Line {number}: {error}.") from error
    for name in dict.fromkeys(script.subtasks):
        for position in script.sets[name]:
            script.tests[position].subtasks.append(name)
    return script.tests


def _read_line(line: str, script: _Script) -> None:
    first, *names = line.split() or ["#"]
    if first in {"@subtask", "@testset"} and names:
        script.begin_set(names[0], is_subtask=first == "@subtask")
    elif first == "@include":
        for name in names:
            script.include(name)
    elif first.startswith("@"):
        raise ValueError(f"{first:.50} is not a command of TPS, or lacks its name")
    elif not first.startswith("#"):
        script.add_test(line)


def words_of_command(line: str) -> list[str]:
    try:
        return shlex.split(line)
    except ValueError:  # a quotation mark without its partner
        return line.split()

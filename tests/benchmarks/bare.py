"""The floor of judging: the same compiler command and the same runs, with no sandbox and no comparison."""

import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from runners.agent.programs.compilation import environ
from runners.agent.rules.installations import Installations
from runners.agent.rules.languages import Language, memory_sizes

MEMORY = 2 << 30


@dataclass(frozen=True, slots=True)
class Bare:
    """One program in a folder of its own."""

    installations: Installations
    language: Language
    folder: Path

    @property
    def name(self) -> str:
        return f"Main{self.language.extensions[0]}"

    def compile(self, source: str) -> None:
        (self.folder / self.name).write_text(source)
        self._call(self.installations.of(self.language).command(self.language.compile, source=self.name))

    def run(self, test: Path, interactor: Path | None) -> None:
        argv = self.installations.of(self.language).command(
            self.language.run, program=self.language.keep or self.name, main="Main", **memory_sizes(MEMORY)
        )
        if interactor:
            with subprocess.Popen([interactor, test], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other:
                self._call(argv, stdin=other.stdout, stdout=other.stdin)
        else:
            # A judge must read the output. Node.js loads a fifth less of itself if that goes nowhere.
            with test.open() as given:
                self._call(argv, stdin=given, stdout=subprocess.PIPE)

    def _call(self, argv: Sequence[str], **streams) -> None:
        variables = environ(self.installations.of(self.language), self.language, MEMORY)
        variables["HOME"] = str(self.folder)
        subprocess.run(argv, cwd=self.folder, env=variables, check=True, **streams)

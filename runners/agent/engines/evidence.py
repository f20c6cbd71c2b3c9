"""The jury's view of a failed test: its data beside the submission's output. Participants must never read it."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from runners.agent.engines.data import open_answer, open_input
from runners.agent.programs.dialogue import Dialogue
from runners.agent.rules.details import EVIDENCE_ROLE
from runners.agent.rules.judgement import MAX_DESCRIPTION, Judged
from runners.agent.sandbox import Outcome
from runners.agent.sandbox.memfd import Blob, holding
from runners.agent.text import printable

MOST_BYTES = 64 << 10
MOST_FAILED, MOST_SAMPLES = 3, 3
SAMPLE = "sample"


@dataclass(frozen=True, slots=True)
class Excerpt:
    """The beginning of some text, and how many bytes there were in all."""

    text: bytes = b""
    size: int = 0

    @classmethod
    def of(cls, blob: Blob) -> Excerpt:
        """Read the beginning of a blob. Its owner closes it."""
        return cls(blob.read(MOST_BYTES), blob.size)

    def rewritten(self, rewrite: Callable[[str], str]) -> Excerpt:
        """Return it with another text. As many bytes are missing at its end as before."""
        text = rewrite(self.text.decode(errors="surrogateescape")).encode(errors="surrogateescape")
        return Excerpt(text, self.size + len(text) - len(self.text))

    def document(self) -> Mapping[str, Any]:
        """Return it as it is sent."""
        return {"text": printable(self.text, MOST_BYTES), "size": self.size}


@dataclass(frozen=True, slots=True)
class Written:
    """The output of a submission in a test."""

    output: Excerpt = field(default_factory=Excerpt)
    error: Excerpt = field(default_factory=Excerpt)
    dialogue: Dialogue | None = None

    @classmethod
    def of(cls, outcome: Outcome) -> Written:
        """Read it before the outcome is closed."""
        return cls(Excerpt.of(outcome.stdout), Excerpt(outcome.stderr[:MOST_BYTES], len(outcome.stderr)))


@dataclass(slots=True)
class Evidence:
    """Keeps the samples and the first tests that failed, within limits, however many tests there are."""

    failed: int = 0
    samples: int = 0
    tests: list[Mapping[str, Any]] = field(default_factory=list)

    @property
    def wants_dialogue(self) -> bool:
        """Return True if the next failed test will be kept."""
        return self.failed < MOST_FAILED

    def keep(self, judged: Judged, written: Written) -> Judged:
        """Note a test if it is one that the jury wants to see, and return it."""
        is_sample = judged.test.group == SAMPLE and self.samples < MOST_SAMPLES
        if not is_sample and not (judged.failed and self.failed < MOST_FAILED):
            return judged
        self.samples += is_sample
        self.failed += judged.failed
        given, wanted = open_input(judged.test), open_answer(judged.test)
        with holding(given, wanted):
            texts = {"input": Excerpt.of(given), "expected": Excerpt.of(wanted), "output": written.output, "error": written.error}
            told: dict[str, Any] = {"no": judged.test.number, "name": judged.test.name, "message": judged.log or judged.reason}
            if judged.test.description:
                told["description"] = printable(judged.test.description, MAX_DESCRIPTION)
            if written.dialogue:
                told["dialogue"] = written.dialogue.document()
            self.tests.append(told | {name: text.document() for name, text in texts.items()})
        return judged

    def forget(self) -> None:
        """Begin anew, for a submission that is judged again."""
        self.failed = self.samples = 0
        self.tests.clear()

    def attachments(self) -> dict[str, bytes]:
        """Return the file to attach by its role. A submission that passed every test needs none."""
        return {EVIDENCE_ROLE: json.dumps({"tests": self.tests}, ensure_ascii=False).encode()} if self.failed else {}

"""Record a run step by step, so that a stopped run still shows how far it came."""

import json
from dataclasses import dataclass, field
from typing import Any

from runners.agent.judging.compilation import Built
from runners.agent.judging.details import LOG_CHARACTERS
from runners.agent.judging.evidence import Written
from runners.agent.judging.judgement import Judged
from runners.agent.running import STOPPED
from runners.agent.text import printable


@dataclass(slots=True)
class Transcript:
    """The content of a run's attachment. docs/reference/runner-protocol.md describes its members."""

    source_name: str = ""
    compilation: str = "skipped"
    compiler_log: str = ""
    refusal: str = ""
    tests: list[dict[str, Any]] = field(default_factory=list)

    time_limit_ms: int = 0
    is_shortened: bool = False
    """Of the latest start: the problem's time limit, and whether the program had less time than a submission has."""

    def compiled(self, built: Built) -> None:
        self.compilation = "failed" if built.program is None else "ok"
        self.compiler_log = printable(built.log, LOG_CHARACTERS)

    def begin(self, sample: int | None) -> None:
        """Add a test. It counts as stopped until `end` is called."""
        self.tests.append({"status": STOPPED})
        if sample is not None:
            self.tests[-1]["sample"] = sample

    def end(self, status: str, judged: Judged, written: Written) -> None:
        test = self.tests[-1]
        test.update(status=status, timeMs=judged.time_ms, output=written.output.document(), error=written.error.document())
        if judged.memory_bytes is not None:
            test["memoryBytes"] = judged.memory_bytes
        if status == judged.status and judged.reason:
            test["reason"] = judged.reason

    def stop(self) -> None:
        """Note that the run's time is over."""
        if self.compilation == "skipped":
            self.compilation = "stopped"

    def attachment(self) -> bytes:
        document = {
            "sourceName": self.source_name,
            "compilation": {"status": self.compilation, "log": self.compiler_log},
            "refusal": self.refusal,
            "tests": self.tests,
        }
        return json.dumps(document, ensure_ascii=False).encode()

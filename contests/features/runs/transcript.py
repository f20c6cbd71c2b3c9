"""Read what a runner reported of a run. It comes from another machine, so no member is taken to be there."""

from dataclasses import dataclass
from typing import Any

from django.db.models import QuerySet

from config.shared.prepared import Parameter, prepared
from judging.files import open_file
from judging.json_documents import read_object
from judging.models import Attachment, Job
from runners.agent.running import MOST_SAMPLES, OUTPUT_ROLE
from runners.agent.text import printable

MOST_BYTES = 16 << 20
MOST_CHARACTERS = 64 << 10


@dataclass(frozen=True, slots=True)
class Stream:
    """The beginning of what a program wrote to standard output or standard error."""

    text: str
    is_cut: bool


@dataclass(frozen=True, slots=True)
class Execution:
    """One start of the program. `sample` is the number on the problem's page, or None for own input."""

    sample: int | None
    status: str
    reason: str
    time_ms: int | None
    memory_bytes: int | None
    output: Stream
    error: Stream


@dataclass(frozen=True, slots=True)
class Transcript:
    """`source_name` is what the compiler's and the program's messages call the team's file."""

    source_name: str
    compilation: str
    compiler_log: str
    refusal: str
    executions: tuple[Execution, ...]
    language: str = ""
    """Set if the program could not run in PyPy, and this is its run in Python 3."""


def transcript_of(job: Job) -> Transcript | None:
    """Return the transcript from the runner that reported; None if it sent none. Raises StorageUnavailable."""
    kept = _attached(job.result.token)
    if not kept:
        return None
    with open_file(kept[0].file) as stream:
        document = read_object(stream.read(MOST_BYTES).decode(errors="replace"))
    compilation = _object(document.get("compilation"))
    if not compilation:
        return None
    tests = document.get("tests")
    tests = tests[:MOST_SAMPLES] if isinstance(tests, list) else []
    return Transcript(
        source_name=_text(document.get("sourceName")),
        compilation=_text(compilation.get("status")),
        compiler_log=_text(compilation.get("log")),
        refusal=_text(document.get("refusal")),
        executions=tuple(_execution(_object(test)) for test in tests),
        language=_text(document.get("language")),
    )


@prepared
def _attached(lease: Parameter) -> QuerySet[Attachment]:
    return Attachment.objects.filter(delivery=lease, name=OUTPUT_ROLE).select_related("file")


def _execution(test: dict[str, Any]) -> Execution:
    return Execution(
        sample=_number(test.get("sample")),
        status=_text(test.get("status")),
        reason=_text(test.get("reason")),
        time_ms=_number(test.get("timeMs")),
        memory_bytes=_number(test.get("memoryBytes")),
        output=_stream(_object(test.get("output"))),
        error=_stream(_object(test.get("error"))),
    )


def _stream(said: dict[str, Any]) -> Stream:
    text = _text(said.get("text"))
    size = _number(said.get("size")) or 0
    # A byte that is not UTF-8 becomes three, so the size alone can hide a cut.
    return Stream(text, is_cut=size > min(len(text.encode()), MOST_CHARACTERS))


def _object(value: object) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def _text(value: object) -> str:
    return printable(value, MOST_CHARACTERS) if isinstance(value, str) else ""


def _number(value: object) -> int | None:
    return value if type(value) is int and 0 <= value < 2**63 else None

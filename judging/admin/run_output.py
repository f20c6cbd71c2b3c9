"""The output of a run on the channel, as its job's page shows it."""

from collections.abc import Sequence
from dataclasses import dataclass
from uuid import UUID

import msgspec

from judging.errors import StorageUnavailable
from judging.files import run_outputs
from judging.markup.json_preview import Document, as_written
from judging.rules.run_output import Output


@dataclass(frozen=True, slots=True)
class ShownOutput:
    summary: str
    texts: Sequence[tuple[str, Document]] = ()


def shown_output(job: UUID) -> ShownOutput | None:
    """Return the streams of the first iteration; None if the job has no output."""
    try:
        stored = run_outputs.of_job(job)
        output = msgspec.json.decode(stored, type=Output) if stored else Output([])
    except StorageUnavailable, msgspec.MsgspecError:
        return ShownOutput("It cannot be read now.")
    results = output.results
    if output.error and not results:
        return ShownOutput("The run failed.", [("Error", as_written(output.error))])
    if not results:
        return None
    first = results[0]
    summary = f"Exit code {first.exit_code}."
    if len(results) > 1 or first.output:
        summary += " The JSON also has collected files and further iterations."
    streams = {"Error": output.error, "Standard error": first.stderr, "Standard output": first.stdout}
    return ShownOutput(summary, [(title, as_written(text)) for title, text in streams.items() if text])

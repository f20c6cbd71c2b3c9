"""Choose what a run's program reads: the samples that the server names, or the team's own input. Never a secret test."""

import contextlib
import tempfile
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

from runners.agent.errors import InfrastructureFailure
from runners.agent.jobs.kind import HeldJob
from runners.agent.rules.judgement import NO_FILE, Test
from runners.agent.running import MOST_SAMPLES, sample_digest

T = TypeVar("T", bound=Test)
LARGEST_SAMPLE = 1 << 20
"""The server names only samples that its pages show, and those are smaller."""


@dataclass(frozen=True, slots=True)
class Inputs:
    """`samples` has the digest of each sample that teams can read, by its number on the problem's page.

    The program reads them unless there is an `own` input.
    """

    samples: Mapping[int, str]
    own: Path | None

    def among(self, examples: Iterable[T]) -> dict[int, T]:
        """Return the named samples among a package's example tests, by their numbers.

        A package can hide an example test behind another text, so being an example is not enough.
        """
        unclaimed = dict(self.samples)
        found = {}
        for test in examples:
            digest = _digest_of(test)
            number = next((number for number in unclaimed if unclaimed[number] == digest), None)
            if number is not None:
                found[number] = test
                del unclaimed[number]
        return dict(sorted(found.items()))


def read_samples(props: Mapping[str, Any]) -> dict[int, str]:
    """Return the samples that a job's `props` name. Raises InfrastructureFailure."""
    try:
        return {int(sample["number"]): str(sample["sha256"]) for sample in props.get("samples", [])[:MOST_SAMPLES]}
    except (KeyError, TypeError, ValueError) as error:
        raise InfrastructureFailure("the run's samples cannot be read") from error


@contextlib.contextmanager
def own_input(job: HeldJob) -> Iterator[Path]:
    """Fetch a run's own input into a file, as a test has one. The server stores no file for an empty input."""
    if job.claim.input is None:
        yield NO_FILE
        return
    with tempfile.TemporaryDirectory(prefix="assize-input-") as folder:
        path = Path(folder, "input")
        job.fetch(job.claim.input, path)
        yield path


def _digest_of(test: Test) -> str:
    if test.input.stat().st_size > LARGEST_SAMPLE:
        return ""
    return sample_digest(test.input.read_bytes().decode(errors="replace"))

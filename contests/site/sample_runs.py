"""Show a team what its program did with the samples. Samples are public; a team sees no data of any other test."""

from collections.abc import Iterator
from dataclasses import dataclass

from contests.problems.statements import MOST_SAMPLE, Sample, statement_of
from contests.submissions.evidence import FailedTest, Part, failed_tests
from judging.models import Job, ProblemVersion
from runners.agent.text import printable


@dataclass(frozen=True, slots=True)
class Written:
    """The beginning of what a program wrote."""

    text: str
    is_cut: bool


@dataclass(frozen=True, slots=True)
class SampleRun:
    """A sample, by its number on the problem's page, and what the program wrote when it ran on it."""

    number: int
    sample: Sample
    output: Written
    error: Written


def sample_runs(job: Job, config: str) -> dict[int, SampleRun]:
    """Return the runs on samples whose data the judging machine sent, by the numbers of their tests.

    The machine sends the data of secret tests too, for the jury, and could be wrong about which is which. So a test counts as a sample
    only if its input is that of a sample in the package.
    """
    version = ProblemVersion.objects.select_related("problem").get(id=job.version_id)
    numbered = enumerate(statement_of(version, config).samples, 1)
    samples = {printable(one.input, MOST_SAMPLE): (number, one) for number, one in numbered if one.is_test}
    return dict(_found(failed_tests(job), samples)) if samples else {}


def _found(tests: dict[int, FailedTest], samples: dict[str, tuple[int, Sample]]) -> Iterator[tuple[int, SampleRun]]:
    for test in tests.values():
        parts = {part.key: part for part in test.parts}
        if found := samples.get(parts["input"].text):
            yield test.no, SampleRun(*found, _written(parts["output"]), _written(parts["error"]))


def _written(part: Part) -> Written:
    return Written(part.text, part.size > len(part.text.encode(errors="replace")))

"""The names and limits of a run, for server and runner. A run is a team's program, tried on the samples or on the team's own input.

The server imports this file, so it must not import the sandbox.
"""

import hashlib

RUN_TYPE = "run@1"
"""The problem type of a run's job. The job's `props.type` is the type of its package."""

INPUT_ROLE = "input"
OUTPUT_ROLE = "output"
RAN = "Ran"
"""The verdict of every run. Operators can read verdicts, so how the program fared is only in the attachment."""

FINISHED = "Finished"
"""The status of a program that ended well on own input, for which there is no expected output."""
STOPPED = "Stopped"
"""The status of a program that reached a run's limit before the problem's."""

MOST_SAMPLES = 10

# Nothing interrupts a run for a submission, so these are the longest that it can keep a submission waiting.
COMPILE_SECONDS = 15
ALL_INPUTS_SECONDS = 10
ONE_INPUT_SECONDS = 5


def sample_digest(text: str) -> str:
    """Return the name by which the server asks for the sample with this input."""
    return hashlib.sha256(text.encode()).hexdigest()

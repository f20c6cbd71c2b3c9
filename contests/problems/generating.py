"""The state of a problem whose tests are not made yet."""

from dataclasses import dataclass

from judging.models import Job

FAILED = "failed to generate"


@dataclass(frozen=True, slots=True)
class Generating:
    """`label` is for a badge, and `text` says more. `output` is the message of a failure, which can have many lines.

    A job that waits is left out, so that the list can name all problems that wait for the same reason in one line.
    """

    label: str
    text: str
    output: str = ""
    job: Job | None = None
    can_try_again: bool = False
    is_blocked: bool = False

    @property
    def has_failed(self) -> bool:
        return self.label == FAILED

    @property
    def needs_person(self) -> bool:
        """Return True if the tests will not come by themselves."""
        return self.has_failed or self.is_blocked

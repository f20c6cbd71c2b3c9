"""Show what became of the killed runner's lease: who ended it, and that it can no longer report."""

from dataclasses import dataclass
from http import HTTPStatus

from contests.demo.api_client import RunnerCaller
from contests.demo.programs import Programs
from judging.errors import LeaseStale
from judging.models import LedgerRecord
from judging.rules.states import RecordType

LATE_VERDICT = "Wrong answer"
"""Not the program's verdict, so that it would show if the report counted."""


@dataclass(frozen=True, slots=True)
class LostLease:
    """The expiry of a job's first lease, as the audit log has it, and the answer to a late report."""

    runner: str
    job_page: str
    by_reaper: bool
    status: int
    code: str

    @property
    def is_refused(self) -> bool:
        return (self.status, self.code) == (HTTPStatus.FORBIDDEN, LeaseStale.code)

    @property
    def reaping(self) -> str:
        if self.by_reaper:
            return "The reaper found the expired lease, and returned the job to the queue."
        return "An idle runner's claim found the expired lease before the reaper, and did its work."

    @property
    def late_report(self) -> str:
        outcome = "Refused" if self.is_refused else "NOT REFUSED AS STALE"
        return f"'{LATE_VERDICT}' arrives with {self.runner}'s expired lease. {outcome}: {self.status} {self.code}"


def report_late(programs: Programs, *, runner: str, job: str) -> LostLease:
    """Report as the killed runner would if it had only been cut off. Raises Unexpected."""
    # The lease's token died with the runner, but the audit log has it.
    expiry = LedgerRecord.objects.filter(job=job, type=RecordType.EXPIRED).earliest("n")
    with RunnerCaller(programs.base, programs.identity_of(runner)) as caller:
        status, code = caller.report(job, lease=expiry.data["token"], verdict=LATE_VERDICT)
    return LostLease(
        runner=runner,
        job_page=f"{programs.base}/admin/judging/job/{job}/change/",
        by_reaper=expiry.actor == "reaper",
        status=status,
        code=code,
    )

"""Small pieces of HTML about jobs, leases and runners. Everything handed in is escaped."""

from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from config.shared.admin.html import NOTHING, badge, link, short
from judging.files.source_text import Piece
from judging.models import Job, LeaseToken
from judging.rules.states import JobState, RecordType
from runners.models import RunnerState

TONES = {
    JobState.QUEUED: "info",
    JobState.RUNNING: "busy",
    JobState.COMPLETED: "good",
    JobState.FAILED: "bad",
    JobState.CANCELLED: "off",
    JobState.SUPERSEDED: "off",
    RunnerState.PENDING: "warn",
    RunnerState.APPROVED: "good",
    RunnerState.REVOKED: "bad",
}
VERDICT_NAMES = {"PolicyViolation": "Language not allowed"}
"""The verdicts that the protocol does not spell in words."""


def verdict_name(verdict: str) -> str:
    return VERDICT_NAMES.get(verdict, verdict)


def state_badge(state: str, label: str = "") -> SafeString:
    return badge(label or state, TONES.get(state, "off"))  # type: ignore[call-overload]


def job_name(job: Job) -> str:
    """Return what operators call a job. Select it with `submission` and `lane__problem`."""
    if job.lane.private_work:
        return f"{job.lane.private_work} of {job.lane.problem.slug}"
    return f"s{job.submission.number} {job.lane.problem.slug}, attempt {job.attempt}"


def job_link(job: Job) -> SafeString:
    return link(job, job_name(job))


def runner_link(held: Job | LeaseToken) -> SafeString:
    """Return the runner of a job or a lease. Of a forgotten runner only the id is left."""
    if held.runner and held.runner.fleet:
        # A member is called after its host, on which another runner can be too.
        return link(held.runner, f"{held.runner.name} ({held.runner.fleet.name})")
    if held.runner:
        return link(held.runner, held.runner.name)
    return short(held.runner_id) if held.runner_id else NOTHING


def lease_outcome(lease: LeaseToken) -> SafeString:
    """Return how a lease ended, or that it is still held."""
    if not lease.ending:
        return badge("held", "busy")
    if lease.needs_mib:
        return badge("too little memory", "warn")
    if lease.ending == RecordType.REPORTED and not lease.failure:
        return badge(lease.ending, "good")
    return badge(lease.ending, "warn")


def with_warnings(pieces: tuple[Piece, ...]) -> SafeString:
    """Return a line of a user's text with its invisible characters marked. A template would add white space to it."""
    marked = (format_html('<mark title="{}">{}</mark>', one.warning, one.text) if one.warning else one.text for one in pieces)
    return format_html_join("", "{}", zip(marked))

"""Jobs whose runners keep their leases, but finish no test: their alert, and how pages mark those runners."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from judging.health.alerts import Alert, Kind, Mend, source
from judging.health.job_times import busy_seconds, with_lease
from judging.health.late_jobs import MOST_JOBS, is_of_team, is_over_time
from judging.health.survey import Survey
from judging.models import Lane, Result
from judging.rules.states import JobState
from judging.text import listed, many

TIMES_THE_LONGEST = 3
"""A team's quiet job is red once it has taken this many times its problem's longest job."""
STALLED = Kind("stalled", Mend.JOBS, "jobs-fail")


class Stall(NamedTuple):
    """A lease that has finished no test since its `moved_at`."""

    lease: Any
    is_red: bool


def stalls(survey: Survey) -> Iterator[Stall]:
    longest = survey.once(_longest_by_lane)
    for lease in survey.quiet_leases:
        seconds, known = (survey.now - lease.claimed_at).total_seconds(), longest[lease.job.lane]
        is_unusual = known is not None and seconds >= TIMES_THE_LONGEST * known
        is_late = is_over_time(lease.job, survey.now)
        yield Stall(lease, is_red=(is_unusual or is_late) and is_of_team(lease.job))


def mark_stalled(runners: Iterable[Any], found: Iterable[Stall]) -> None:
    """Colour the `standing` of each busy runner that holds such a lease."""
    worst = {stall.lease.runner_id: stall for stall in sorted(found, key=lambda stall: stall.is_red)}
    for runner in runners:
        if runner.id in worst and runner.standing.tone == "busy":
            tone = "bad" if worst[runner.id].is_red else "warn"
            runner.standing = runner.standing._replace(tone=tone, detail="No progress for over ten minutes.")


@source("stuck jobs", STALLED)
def of_stalled_jobs(survey: Survey) -> Iterator[Alert]:
    """Yield an alert for each contest. It names no team, because it is sent to other services."""
    works = {work.lane: work for work in survey.expected} if survey.quiet_leases else {}
    alike = defaultdict(list)
    for lease, is_red in stalls(survey):
        # A job past its limit has its own alert.
        if not is_over_time(lease.job, survey.now):
            work = works.get(lease.job.lane_id)
            contest, title = (work.contest, work.title) if work else ("", "")
            alike[is_red, contest, title].append(lease)

    for (is_red, contest, title), leases in alike.items():
        names = listed(sorted(lease.runner.name for lease in leases))
        yield Alert(
            STALLED,
            f"{many(len(leases), 'job')} without progress for over ten minutes, on {names}.",
            "If the runner hangs, choose Pause and return on the job's page.",
            subject=f"{'unusual' if is_red else 'long'} {contest}".rstrip(),
            red=is_red,
            row=str(leases[0].job_id) if len(leases) == 1 else "",
            filter="state__exact=running",
            cause=f"That delays {title}." if title else "",
            concerns=frozenset(lease.job.lane_id for lease in leases),
        )


def _longest_by_lane(survey: Survey) -> dict[Lane, float | None]:
    return {lane: _longest_seconds(lane) for lane in {lease.job.lane for lease in survey.quiet_leases}}


def _longest_seconds(lane: Lane) -> float | None:
    results = Result.objects.filter(
        job__state=JobState.COMPLETED,
        job__lane__problem=lane.problem_id,
        job__lane__problem_type=lane.problem_type,
    )
    longest = with_lease(results).only("props").order_by("-lease")[:MOST_JOBS]
    return max(map(busy_seconds, longest), default=None)

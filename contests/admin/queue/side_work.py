"""Find the faults of generating tests and of teams' runs. A contest's overview and Health both list them."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.conf import settings
from django.db.models import F, Q, QuerySet
from django.urls import reverse

from contests.access import ended_now, is_over
from contests.importing.generating.status import generating_of
from contests.models import Activity, Assignment
from contests.runs.runnable import RUNNABLE_TYPES, lanes_without_runs
from contests.runs.upkeep import NOT_TAKEN
from judging.health.alerts import Mend
from judging.models import ItemState, Job, RejudgingItem, RejudgingState, present_versions
from judging.models.present import lanes_without_tests
from judging.rules.states import JobState
from judging.rules.wording import reworded
from judging.text import many
from runners.agent.running import RUN_TYPE

LATELY = timedelta(hours=1)
MOST = 200
LONGEST_REASON = 200


@dataclass(frozen=True, slots=True)
class Trouble:
    """A fault with its cause and remedy, and the page for that. `where` is the contest, if it is about one."""

    matter: str
    bold: str
    rest: str
    mend: Mend
    address: str
    where: Activity | None = None
    red: bool = False


def troubles(contest: Activity | None, *, now: datetime) -> list[Trouble]:
    """Return those of one contest, or of all."""
    problems = Assignment.objects.select_related("round__activity").order_by("round__activity", "slug")
    runs = Job.objects.filter(lane__problem_type=RUN_TYPE, created_at__gt=now - LATELY)
    if contest:
        problems = problems.filter(round__activity=contest)
        runs = runs.filter(lane__runs_of__assignment__round__activity=contest)
    return [*_of_generating(problems, now), *_without_runs(problems), *_of_runs(runs, contest)]


def _of_generating(problems: QuerySet[Assignment], now: datetime) -> Iterator[Trouble]:
    lacking = list(problems.filter(lane__in=lanes_without_tests())[:MOST])
    if not lacking:
        return
    versions = present_versions(lacking)
    states = generating_of(versions.values())
    unopened = RejudgingItem.objects.filter(state=ItemState.WAITING, rejudging__state=RejudgingState.WORKING)
    for task in lacking:
        state, contest = states.get(versions[task.id].id), task.round.activity
        if state is None or not state.needs_person:
            continue
        holds_rejudging = unopened.filter(submission__lane=task.lane_id).exists()
        if holds_rejudging or not is_over(contest, at=now):
            rest = f"{state.text} A rejudging waits for them." if holds_rejudging else state.text
            address = reverse("jury_problems", args=[contest.slug])
            yield Trouble(f"generating {task.id}", f"{task.slug} has no tests.", rest, Mend.CONTEST, address, contest, red=True)


def _without_runs(problems: QuerySet[Assignment]) -> Iterator[Trouble]:
    offered = problems.filter(~ended_now("round__activity__"), round__activity__options__runs=True, lane__problem_type__in=RUNNABLE_TYPES)
    contests = {task.lane_id: task.round.activity for task in offered[:MOST]}
    for contest in dict.fromkeys(contests[lane] for lane in lanes_without_runs(list(contests))):
        rest = "No runner that answers can take runs. Upgrade Assize on one, or switch runs off in the settings."
        address = reverse("admin:runners_runner_changelist")
        yield Trouble("no runs", "Nobody can run a program.", rest, Mend.RUNNERS, address, contest)


def _of_runs(runs: QuerySet[Job], contest: Activity | None) -> Iterator[Trouble]:
    # Pausing a problem cancels its runs for the same reason, but sooner.
    waited = Q(state=JobState.CANCELLED, reason=NOT_TAKEN, finished_at__gte=F("created_at") + settings.LIMITS.run_wait)
    ended = list(runs.filter(waited | Q(state=JobState.FAILED)).order_by("-created_at").values_list("state", "reason")[:MOST])
    counts = Counter(state for state, _ in ended)

    def trouble(state: JobState, what: str, rest: str) -> Trouble:
        listed = {"runs": str(contest.id) if contest else "all", "state__exact": state.value}
        bold = f"{'At least ' if len(ended) == MOST else ''}{many(counts[state], 'run')} {what} in the last hour."
        return Trouble(f"runs {state}", bold, rest, Mend.JOBS, reverse("admin:judging_job_changelist", query=listed))

    if counts[JobState.CANCELLED]:
        yield trouble(JobState.CANCELLED, "cancelled", "No runner was free in time. Start another runner.")
    if counts[JobState.FAILED]:
        reason = reworded(next(reason for state, reason in ended if state == JobState.FAILED))
        yield trouble(JobState.FAILED, "failed", f"Check the problem and the runner. The last reason: {reason:.{LONGEST_REASON}}")

"""Find the faults of runs. A contest's overview and Health both list them."""

from collections import Counter
from collections.abc import Iterator
from datetime import datetime, timedelta

from django.db.models import Count, F, Q, QuerySet
from django.urls import reverse_lazy

from config.shared.prepared import Parameter, prepared
from contests.features.runs.limits import LIMITS
from contests.features.runs.runnable import RUNNABLE_TYPES, lanes_without_runs
from contests.features.runs.upkeep import NOT_TAKEN
from contests.models import Activity, Assignment
from contests.models.runs import Run
from contests.notices import WARNING, WRONG, Button, Notice
from contests.pools.expected import work_of
from contests.visibility.access import ended_now, has_started, is_over
from judging.models import Job
from judging.rules.states import JobState
from judging.rules.wording import reworded
from judging.text import many
from runners.agent.running import RUN_TYPE

LATELY = timedelta(hours=1)
MOST = 200
SEVERAL_TEAMS = 2
LONGEST_REASON = 200


def troubles(contest: Activity | None, now: datetime) -> list[Notice]:
    """Return those of one contest, or of all."""
    offered = _offering_runs(contest.id, in_one=True) if contest else _offering_runs(None, in_one=False)
    runs = Job.objects.filter(lane__problem_type=RUN_TYPE, created_at__gt=now - LATELY)
    if contest:
        runs = runs.filter(lane__runs_of__assignment__round__activity=contest)
    return [*_without_runs(offered), *_of_runs(runs, contest, now)]


@prepared
def _offering_runs(contest: Parameter, *, in_one: bool) -> QuerySet[Assignment]:
    problems = Assignment.objects.select_related("round__activity").order_by("round__activity", "slug")
    if in_one:
        problems = problems.filter(round__activity=contest)
    offered = problems.filter(~ended_now("round__activity__"), round__activity__options__runs=True, lane__problem_type__in=RUNNABLE_TYPES)
    return offered[:MOST]


def _without_runs(offered: list[Assignment]) -> Iterator[Notice]:
    contests = {task.lane_id: task.round.activity for task in offered}
    for contest in dict.fromkeys(contests[lane] for lane in lanes_without_runs(list(contests))):
        detail = "No runner that answers can take runs. Upgrade Assize on one, or switch runs off in the settings."
        address = reverse_lazy("admin:runners_runner_changelist")
        button = Button("Open runners", address)
        yield Notice(WARNING, "Nobody can run a program.", detail, button, key="no runs", contest=contest)


def _of_runs(runs: QuerySet[Job], contest: Activity | None, now: datetime) -> Iterator[Notice]:
    # Pausing a problem cancels its runs for the same reason, but sooner.
    waited = Q(state=JobState.CANCELLED, reason=NOT_TAKEN, finished_at__gte=F("created_at") + LIMITS.run_wait)
    ended = list(runs.filter(waited | Q(state=JobState.FAILED)).order_by("-created_at").values_list("state", "reason")[:MOST])
    counts = Counter(state for state, _ in ended)

    def notice(level: str, state: JobState, what: str, detail: str) -> Notice:
        listed = {"runs": str(contest.id) if contest else "all", "state__exact": state.value}
        title = f"{'At least ' if len(ended) == MOST else ''}{many(counts[state], 'run')} {what} in the last hour."
        address = reverse_lazy("admin:judging_job_changelist", query=listed)
        return Notice(level, title, detail, Button("Open jobs", address), key=f"runs {state}")

    if counts[JobState.CANCELLED]:
        level = WRONG if _hinders_a_contest(runs.filter(waited), now) else WARNING
        detail = "No runner was free in time. Start another runner."
        yield notice(level, JobState.CANCELLED, "cancelled", detail)
    if counts[JobState.FAILED]:
        reason = reworded(next(reason for state, reason in ended if state == JobState.FAILED))
        yield notice(WARNING, JobState.FAILED, "failed", f"Check the problem and the runner. The last reason: {reason:.{LONGEST_REASON}}")


def _hinders_a_contest(cancelled: QuerySet[Job], now: datetime) -> bool:
    """Return True if these runs are of several teams of one contest or exam that is running."""
    runs = Run.objects.filter(submission__in=cancelled.values("submission"))
    counted = runs.values("team__activity").annotate(teams=Count("team", distinct=True))
    affected = counted.filter(teams__gte=SEVERAL_TEAMS).values("team__activity")
    contests = Activity.objects.filter(id__in=affected)
    running = [each for each in contests if has_started(each, at=now) and not is_over(each, at=now)]
    works = work_of(Assignment.objects.filter(round__activity__in=running))
    return any(work.is_timed for work in works)

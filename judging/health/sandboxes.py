"""The alert about runners that would run a contest's programs without a sandbox."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from uuid import UUID

from django.conf import settings

from judging.health.alerts import Alert, Kind, Mend, source
from judging.health.coverage import able_kinds
from judging.health.queries import RunnerGroup
from judging.health.runner_states import working
from judging.health.survey import Survey
from judging.text import listed
from runners.models import ONE_OF_EACH_KIND, Runner

NO_SANDBOX = Kind("sandbox", Mend.RUNNERS, "a-runner-has-no-sandbox")


def sandbox_warning(names: Iterable[str]) -> str:
    return f"No sandbox on {listed(sorted(names))}: programs can read the tests and the runner's key."


@source("the sandboxes", NO_SANDBOX)
def of_sandboxes(survey: Survey) -> Iterator[Alert]:
    running = [work for work in survey.expected if work.is_running and not work.is_trial]
    # Most sites have none, and need not read their runners.
    unsafe = Runner.objects.filter(ONE_OF_EACH_KIND, machine__regex=r'"isolated":\s*false')
    if settings.DEMO or not running or not unsafe.exists():
        return
    groups = [group for group in working(survey.groups) if group.sample.lacks_sandbox]
    by_pools: dict[frozenset[str], list[RunnerGroup]] = defaultdict(list)
    lanes: dict[frozenset[str], set[UUID]] = defaultdict(set)
    able = able_kinds(running)
    for group in groups:
        pools, kind = group.sample.pools, group.sample.kind
        if gets := {work.lane for work in able if kind in able[work] and pools & {*work.pools}}:
            by_pools[pools].append(group)
            lanes[pools] |= gets
    for pools, alike in by_pools.items():
        yield Alert(
            NO_SANDBOX,
            sandbox_warning(name for group in alike for name in group.names),
            "Pause the runner, or start it without --unsafe.",
            subject=", ".join(sorted(pools)),
            row=min(key for group in alike for key in group.ids),
            concerns=frozenset(lanes[pools]),
        )

"""The runners that would judge a problem's own submissions, and the languages that they have."""

from collections.abc import Iterable

from django.conf import settings

from config.shared.database import database_now
from judging.models import Lane, Problem
from runners.matching import matches
from runners.models import Runner, RunnerState, pools_of


def runners_for(problem: Problem, pools: Iterable[str]) -> list[Runner]:
    """Return the approved runners of these pools that take the problem's type."""
    lane = Lane(problem_type=problem.problem_type, external=problem.external, pools=pools_of(pools))
    return [runner for runner in Runner.objects.filter(state=RunnerState.APPROVED) if matches(runner, lane)]


def declared_languages(runners: Iterable[Runner]) -> set[str]:
    """Return the languages of those runners that are not paused and were seen lately, and of the fleets that will start some."""
    now = database_now()
    since = now - settings.LIMITS.connected_within
    languages: set[str] = set()
    for runner in runners:
        was_seen = runner.last_seen_at is not None and runner.last_seen_at > since
        if runner.paused_at is None and (was_seen or runner.can_start(now)):
            languages.update(runner.languages or ())
    return languages

"""The kinds of alerts about waiting work, and how to tell that such a fault is gone."""

import functools
from uuid import UUID

from judging.alerts.checks.pools import BEHIND, TOO_FEW
from judging.alerts.checks.runners import PAUSED
from judging.alerts.kinds import FRESH, FixPage, Kind, Level, Scope, measured_again
from judging.capacity.survey import Survey
from judging.capacity.why_waiting import ABOUT_RUNNERS, Obstacle
from judging.models import AlertFacts, Extent
from runners.models import Runner, RunnerState

REPLACED = "Another alert about these submissions has taken its place."


def pools_in_trouble(facts: AlertFacts, survey: Survey) -> set[str]:
    """Return the pools that a stored alert calls short of runners, behind or stopped as a whole."""
    if facts.kind not in STATES or facts.extent is not Extent.WHOLE:
        return set()
    if facts.contest is None:
        return set(facts.pools)
    if facts.kind == STUCK.name:
        # A cause that stops a whole contest has the kind CONTEST.
        return set()
    works = [work for work in survey.expected if work.contest == facts.contest]
    return {pool for work in works for pool in work.pools}


def _title_of(contest: UUID | None, survey: Survey) -> str:
    return next((work.title for work in survey.expected if work.contest == contest), "")


def _kinds_about(contest: UUID | None, survey: Survey) -> set[str]:
    """Return the kinds of the stored alerts about a contest's waiting work."""
    return {incident.kind for incident in survey.incidents.values() if incident.contest == contest}


def _still_stopped(ended: AlertFacts, survey: Survey) -> str:
    if ended.contest is None:
        # A pool's jobs count for their contest from an hour before the start.
        kinds = {incident.kind for incident in survey.incidents.values()}
        return REPLACED if kinds & {CONTEST.name, STUCK.name, ended.kind} else ""
    if not _title_of(ended.contest, survey):
        return "The contest is over, or was moved or deleted."
    if _kinds_about(ended.contest, survey) & {CONTEST.name, STUCK.name, PAUSED.name}:
        return REPLACED
    for (work, language), cover in survey.covers.items():
        is_whole_problem = work.contest == ended.contest and not language
        if is_whole_problem and ABOUT_RUNNERS.intersection(cover.obstacles):
            return "It still has no runner of its own."
    return ""


def _still_waiting(ended: AlertFacts, survey: Survey) -> str:
    scope = Scope(ended.contest, frozenset(ended.pools), ended.extent)
    languages = survey.incidents.get(LANGUAGES.key(scope))
    return REPLACED if languages and languages.red else _still_stopped(ended, survey)


def _still_lacking(ended: AlertFacts, survey: Survey) -> str:
    if LANGUAGES.name in _kinds_about(ended.contest, survey):
        return REPLACED
    if Runner.objects.filter(state=RunnerState.REVOKED, revoked_at__gt=survey.now - FRESH).exists():
        return "A runner was removed. Teams cannot choose a language that no runner has."
    return _still_stopped(ended, survey)


def _judged_again(ended: AlertFacts, survey: Survey) -> str:
    return f"{_title_of(ended.contest, survey)} is judged again."


_work_kind = functools.partial(
    Kind,
    section="submissions-wait",
    why_not_fixed=_still_stopped,
    for_colleagues=True,
    hidden_by_maintenance=True,
)
CONTEST = _work_kind("contest", FixPage.RUNNERS, good_news=_judged_again, level=Level.STOPPED)
LANGUAGES = _work_kind("languages", FixPage.RUNNERS, why_not_fixed=_still_lacking)
STUCK = _work_kind("stuck", FixPage.RUNNERS, why_not_fixed=_still_waiting, level=Level.STOPPED)
SLOW = _work_kind("slow", FixPage.LANES, why_not_fixed=_still_waiting, level=Level.BEHIND)
NO_LIMIT = _work_kind("no_limit", FixPage.JOBS, section="a-problem-cannot-be-judged-or-run")
NO_TESTS = _work_kind("no_tests", FixPage.JOBS, section="a-problem-cannot-be-judged-or-run")
EXTERNAL_OFF = _work_kind("external_off", FixPage.MAINTENANCE, section="judging-is-paused")
MAINTENANCE = Kind("maintenance", FixPage.MAINTENANCE, "judging-is-paused", measured_again, for_colleagues=True)
STATES = {kind.name: kind.level for kind in (TOO_FEW, BEHIND, SLOW, STUCK, CONTEST)}
KINDS = dict.fromkeys(ABOUT_RUNNERS, STUCK) | {
    Obstacle.NO_LIMIT: NO_LIMIT,
    Obstacle.NO_TESTS: NO_TESTS,
    Obstacle.EXTERNAL_OFF: EXTERNAL_OFF,
    Obstacle.PAUSED: PAUSED,
}

"""What a change does beyond any team's situation: earlier rulings that it meets, and solutions and tests that teams may know."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from itertools import product

from contests.accounts.login_addresses import logins_in
from contests.changes.effects import PROBLEMS, Effect
from contests.changes.sentences import moment, names_of, teams_word
from contests.models import options_of
from contests.models.options import is_in_networks
from contests.problems.offered import allowed
from contests.problems.reported import details_of, first_failed_in, own_details
from contests.problems.statements import Statement, statement_of
from contests.problems.time_factors import other_limits
from contests.situations.setup import Setup
from contests.standings.compute import MINUTE, POINTS
from contests.standings.timetable import Timetable
from contests.visibility.access import WITH_TEST_DATA, Feedback
from contests.visibility.hidden_twins import past_of
from judging.json_documents import read_object
from judging.models import Result, Verification, present_versions
from judging.text import listed, many
from runners.agent.packages.features import TIME_FACTORS
from runners.agent.rules.limits import FACTORS
from runners.agent.rules.verdicts import Verdict
from runners.matching import matches
from runners.models import Runner, RunnerState


def warnings_of(before: Setup, after: Setup, *, now: datetime) -> Iterator[Effect]:
    """Yield those that must be read in the change's transaction."""
    yield from _extra_time_in_new_parts(before, after)
    yield from _reopenings(before, after, now)
    yield from _reopened_with_tests(before, after, now)
    yield from _not_excused(before, after)
    yield from _added_too_late(before, after, now)
    if options_of(before.contest).time_factors != options_of(after.contest).time_factors:
        yield from _new_time_limits(before, after)
    if options_of(before.contest).networks != options_of(after.contest).networks:
        yield from _doubts_about_networks(after)
    known = [lane for lane in before.problems if before.may_have_shown_solution(lane, at=now)]
    for lane in known:
        if _gets_more_time(before, after, lane, now):
            text = f"{_may_have_read(after)} It is hidden until the new time is over for everybody."
            yield Effect(text, after.problems[lane].slug)


def _doubts_about_networks(after: Setup) -> Iterator[Effect]:
    networks = options_of(after.contest).networks
    if not networks:
        return
    visits = set(logins_in(after.contest).values_list("team", "address"))
    addresses = {address for _, address in visits}
    teams = teams_word(after.contest).lower()
    if not any(is_in_networks(address, networks) for address in addresses):
        yield Effect(f"None of the {teams} has been seen in these networks yet. If the networks are wrong, all {teams} are refused.")
    if len(addresses) == 1 and len(visits) > 1:
        yield Effect(f"All {teams} have come from one address. If that is a proxy's, the networks let in everybody or nobody.")


def _new_time_limits(before: Setup, after: Setup) -> Iterator[Effect]:
    versions = present_versions(list(after.problems.values()))
    runners = Runner.objects.filter(state=RunnerState.APPROVED)
    unable = runners.exclude(features__contains=[TIME_FACTORS])
    configs = {problem.id: problem.lane.config for problem in before.problems.values()}
    for problem in after.problems.values():
        lane = problem.lane
        statement = statement_of(versions[problem.id], lane.config) if problem.id in versions else Statement()
        taken = [one for one in allowed(after.contest) if one.id in after.languages[str(lane.id)]]
        limits = other_limits(statement, read_object(lane.config), taken)
        for seconds, titles in limits.items():
            yield Effect(f"The time limit of {PROBLEMS} is then {seconds} s in {listed(titles)}.", problem.slug)
        if not limits and not statement.needs_limit:
            yield Effect(f"No language then has more time in {PROBLEMS}.", problem.slug)
        trials = Verification.objects.filter(version__problem=problem.problem_id)
        if lane.config != configs.get(problem.id) and statement.time_ms and trials.exists():
            text = f"The solutions of {PROBLEMS} are then tried again."
            yield Effect(text, problem.slug)
        if FACTORS in lane.config and any(matches(one, lane) for one in unable):
            text = f"Some runners cannot apply factors. Submissions to {PROBLEMS} then wait for one that can, in every language."
            yield Effect(text, problem.slug)
    if after.contest.submissions.exclude(team=None).exists():
        yield Effect("Submissions whose limit changes are judged again, on hold.")


def known_solutions(after: Setup, lanes: Collection[str]) -> Iterator[Effect]:
    """Yield the warning for problems with a known solution, at which a submission begins to count that came after the end."""
    for lane in lanes:
        text = f"{_may_have_read(after)} A program that came after the end then counts."
        yield Effect(text, after.problems[lane].slug)


def _may_have_read(setup: Setup) -> str:
    return f"{teams_word(setup.contest)} may have read the model solution of {PROBLEMS} already."


def _gets_more_time(before: Setup, after: Setup, lane: str, now: datetime) -> bool:
    if lane not in after.problems:
        return False
    teams = {None, *after.teams_with_own_time}
    old_part, new_part = before.problems[lane].round_id, after.problems[lane].round_id
    return any(_time_left(after.timetable, new_part, team, now) > _time_left(before.timetable, old_part, team, now) for team in teams)


def _time_left(times: Timetable, part_id: object, team: str | None, now: datetime) -> float:
    """Return the seconds until a team's work stops counting."""
    part = times.part(part_id)
    if part.is_cancelled or team in times.disqualified:
        return 0
    end = times.counting_window(part, team).end
    return float("inf") if end is None else max(0, (end - now).total_seconds())


def _reopened_with_tests(before: Setup, after: Setup, now: datetime) -> Iterator[Effect]:
    """Yield the teams whose work counts again at a problem whose secret tests they may have collected."""
    lanes = [lane for lane in after.problems if lane in before.problems and _gets_more_time(before, after, lane, now)]
    if not lanes or before.contest.feedback_level not in WITH_TEST_DATA:
        return
    # A setup lacks the windows of most teams.
    starts = after.contest.timetable(of_all=True).starts
    old, new = (replace(setup.timetable, starts=starts) for setup in (before, after))
    teams = [str(team) for team in after.contest.participants.values_list("id", flat=True)]
    for lane in lanes:
        old_part, new_part = before.problems[lane].round_id, after.problems[lane].round_id
        reopened = [team for team in teams if _time_left(new, new_part, team, now) and not _time_left(old, old_part, team, now)]
        yield from collected_tests(before, after, lane, reopened, now=now)


def collected_tests(before: Setup, after: Setup, lane: str, teams: Collection[str], *, now: datetime) -> Iterator[Effect]:
    """Yield a warning for each of these teams that could see the data of several secret tests of a problem."""
    level = before.contest.feedback_level
    if not teams or level not in WITH_TEST_DATA:
        return
    problem = after.problems[lane]
    seen_until = now if level == Feedback.EACH_FAILED_TEST else past_of(before.contest).last_over(before.problems[lane], now)
    if seen_until is None:
        return
    results = Result.objects.filter(submission__lane=problem.lane_id, submission__author__in=teams, created_at__lte=seen_until)
    results = results.exclude(verdict=Verdict.ACCEPTED).select_related("job", "submission")
    by_team = defaultdict(list)
    for result in results:
        by_team[str(result.submission.author)].append(result)
    collectors = [team for team, failed in by_team.items() if _fail_several_secret_tests(failed)]
    has = f"has already been able to see several secret tests of {PROBLEMS} with their answers. With this change, work on it counts again."
    for name in names_of(after.contest, collectors).values():
        yield Effect(f"{name} {has}", problem.slug, discreet_text=f"Somebody {has}")


def _fail_several_secret_tests(results: Sequence[Result]) -> bool:
    numbers: set[int] = set()
    for result in results if len(results) > 1 else ():
        number = first_failed_in(result)
        if number is None or number in numbers:
            continue
        details = own_details(read_object(result.props)) or details_of(result.job)
        if not any(test.no == number and (test.is_sample or test.is_hidden) for test in details.tests):
            numbers.add(number)
        if len(numbers) > 1:
            return True
    return False


def _extra_time_in_new_parts(before: Setup, after: Setup) -> Iterator[Effect]:
    old_parts = {part.id for part in before.timetable.parts}
    new_parts = [part for part in after.timetable.parts if part.id not in old_parts]
    names = names_of(after.contest, after.teams_with_own_time) if new_parts else {}
    for (team, name), part in product(names.items(), new_parts):
        if extra := after.timetable.extra(part, team):
            minutes = many(extra // MINUTE, "extra minute")
            yield Effect(f"{name} has {minutes} in each part, and then has them in {part.title} too.")


def _reopenings(before: Setup, after: Setup, now: datetime) -> Iterator[Effect]:
    """Yield what a reinstatement opens again. The team may have read the results meanwhile."""
    old, new = before.timetable, after.timetable
    over = {part.id for part in old.parts if not part.is_cancelled and old.is_over(part, at=now)}
    reinstated = names_of(after.contest, old.disqualified - new.disqualified)
    for (team, name), part in product(reinstated.items(), new.parts):
        window = new.counting_window(part, team)
        if part.id in over and new.extra(part, team) and not window.has_ended(now):
            until = f" until {moment(window.end)}" if window.end else ""
            yield Effect(
                f"{name} has extra time, and can then work in {part.title} again{until}. "
                "Results that wait for the last one are hidden again, but they may have been read already."
            )


def _added_too_late(before: Setup, after: Setup, now: datetime) -> Iterator[Effect]:
    """Yield the new problems that lower every team's share of the possible points, and that no team can solve."""
    for lane in after.problems.keys() - before.problems.keys():
        problem = after.problems[lane]
        part = after.timetable.part(problem.round_id)
        is_over = not part.is_cancelled and after.timetable.is_over(part, at=now)
        if is_over and after.contest.scoring in POINTS and after.contest.submissions.exists():
            text = f"{part.title} is over, so nobody can get the points of {PROBLEMS}. They are among the possible points all the same."
            yield Effect(text, problem.slug)


def _not_excused(before: Setup, after: Setup) -> Iterator[Effect]:
    """Yield the teams for which a new or moved problem counts, although others of its part do not."""
    if after.contest.scoring not in POINTS:
        return
    for lane, problem in after.problems.items():
        former = before.problems.get(lane)
        if former and former.round_id == problem.round_id:
            continue
        part = after.timetable.part(problem.round_id).title
        excused = after.contest.participants.filter(grades__assignment__round=problem.round_id, grades__points=None)
        for team in excused.exclude(grades__assignment=problem.id).distinct().order_by("name"):
            yield Effect(
                f"{team.name} has an excuse in {part}, which does not cover {PROBLEMS}. Excuse that too under Progress, if it should.",
                problem.slug,
                discreet_text=f"An excuse that was given earlier does not cover {PROBLEMS}.",
            )

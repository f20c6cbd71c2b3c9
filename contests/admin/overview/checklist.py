"""What is missing before the start, and what is left to do after the end. Each line leads to its cure."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import combinations
from typing import Any

from django.db.models import Q
from django.urls import reverse
from django.utils.html import format_html

from config.shared.admin import html
from contests.admin.overview.attention import serves
from contests.admin.problems.doubts import doubt_check
from contests.admin.problems.rows import DOUBTFUL, Row, tried, unused_points
from contests.admin.submissions.downloads import READ_SOURCE
from contests.matters import BUSY, DONE, TO_DO, WARNING, WRONG, Check
from contests.models import Activity, Participant, options_of
from contests.models.options import ContestKind, is_class, kind_of
from contests.problems.offered import offered
from contests.problems.statements import State
from contests.registry import FINAL_CHECKS
from contests.schedule.plan import parts_outside
from contests.schedule.store import schedule_of
from contests.site.languages import missing
from contests.site.viewer import Viewer
from contests.site.wording import worded
from contests.submissions.rejudgings import held_rejudgings
from contests.visibility.access import is_frozen, who_sees_the_scoreboard, window_of
from judging.capacity import readiness_of, squads
from judging.text import many
from runners.models import IS_FLEET, Runner, RunnerState, pools_of


def allowed(checks: Iterable[Check], user: Any) -> list[Check]:
    """Return the lines, without the buttons of what this account may not do."""
    return [check if not check.permission or user.has_perm(check.permission) else replace(check, button="") for check in checks]


def before_start(viewer: Viewer, rows: Sequence[Row], *, doubt: str = "") -> list[Check]:
    """Return everything that a contest needs before it starts. A `doubt` takes the runners' tick away."""
    machines = _machines(viewer.contest, rows)
    if doubt and machines.state == DONE:
        machines = Check(WARNING, doubt, "Show", "#judging")
    steps = reverse("jury_overview", args=[viewer.contest.slug])
    return [
        *_times(viewer.contest),
        *_problems(viewer.contest, rows, steps),
        *_scoring(viewer.contest, rows),
        *_solutions(viewer.contest, rows),
        *_teams(viewer.contest, steps),
        machines,
        *_languages(viewer.contest),
    ]


def _times(contest: Activity) -> Iterator[Check]:
    schedule = schedule_of(contest)
    change = ("Change the parts", reverse("jury_problems", args=[contest.slug], fragment="parts"))
    outside = ", ".join(part.title for part in parts_outside(schedule))
    if outside:
        yield Check(WRONG, f"Outside the contest's times: {outside}", *change)
    # A class's weeks may well overlap.
    if kind_of(contest) == ContestKind.OLYMPIAD:
        for day, later in combinations(schedule.parts, 2):
            shared = window_of(schedule, day, later)
            if shared.start is None or not shared.has_ended(shared.start):
                yield Check(WARNING, f"{day.title} and {later.title} overlap: the problems of both are open at once", *change)


def _problems(contest: Activity, rows: Sequence[Row], steps: str) -> Iterator[Check]:
    show = ("Show", f"{steps}?step=problems")
    for row in rows:
        is_measured = row.needs_limit and row.is_being_tried and not row.lacks_language
        if is_measured:
            yield Check(BUSY, f"Measuring the time limit of {row.balloon.letter}", *show)
        elif row.fault and row.fault != DOUBTFUL:
            yield Check(WRONG, f"Problem {row.balloon.letter} {row.fault}", *show)
        if row.open_findings:
            yield doubt_check(row)
        if row.needs_submission:
            yield Check(WARNING, f"{row.balloon.letter}: {row.untried_program}", *show)
        if row.readability.state is State.INCOMPLETE:
            yield Check(WARNING, f"The statement of {row.balloon.letter} is incomplete. {' '.join(row.readability.notes[:3])}", *show)
    if without := [row.balloon.letter for row in rows if row.readability.state is State.MISSING]:
        words = worded("No statement in the package of {}: $teams need it on paper", contest)
        yield Check(WARNING, words.format(", ".join(without)), *show)
    if not rows:
        yield Check(TO_DO, "No problems yet", *show)


def _scoring(contest: Activity, rows: Sequence[Row]) -> Iterator[Check]:
    if warning := unused_points(contest, rows):
        yield Check(WARNING, warning, "Settings", reverse("jury_settings", args=[contest.slug]))


def _solutions(contest: Activity, rows: Sequence[Row]) -> Iterator[Check]:
    """Say how the jury's own solutions fared; problems without any are named, since nothing proves them."""
    with_some = [row for row in rows if row.statement.solutions]
    untried = [row for row in with_some if row.tally is None]
    tally = tried(with_some)
    again = ("Try all", reverse("jury_try", args=[contest.slug]), "post", "judging.verify_problemversion")
    if tally.open:
        yield Check(BUSY, worded(f"$Jury solutions: {tally.over} of {tally.total} tried", contest))
    elif any(not row.is_being_tried for row in untried):
        yield Check(TO_DO, worded("$Jury solutions not tried yet", contest), *again)
    for row in with_some:
        yield from _surprises(contest, row)
    if with_some and not untried and tally.total and tally.kept == tally.total:
        which = f"All {tally.total} $jury solutions" if tally.total > 1 else "The $jury solution"
        yield Check(DONE, worded(f"{which} fared as expected", contest))
    without = [row.balloon.letter for row in rows if not row.statement.solutions]
    # A teacher often has only tests, so a class does not need solutions.
    if without and not is_class(contest):
        yield Check(TO_DO, f"No jury solution in the package of {', '.join(without)}")


def _surprises(contest: Activity, row: Row) -> Iterator[Check]:
    if row.trial is None or row.tally is None or row.tally.open:
        return
    show = ("Show", reverse("admin:judging_verification_change", args=[row.trial.id]))
    kinds = ((WRONG, row.surprises, "got another verdict than expected"), (WARNING, row.tally.unjudged, "could not be judged"))
    for state, count, words in kinds:
        if count:
            yield Check(state, f"{row.balloon.letter}: {count} of {row.tally.total} {worded('$jury solutions', contest)} {words}", *show)


def _teams(contest: Activity, steps: str) -> Iterator[Check]:
    """Teams that join by themselves chose their own passwords, which printing would replace."""
    count, address = Participant.objects.filter(activity=contest).count(), f"{steps}?step=teams"
    teams = many(count, worded("$team", contest))
    if options_of(contest).joining_code:
        yield Check(DONE, worded(f"$Teams so far: {count}. More can join with a code", contest), "Show the code", address)
        return
    if contest.enrolment_open:
        yield Check(DONE, f"Anyone may join: {teams} so far", "Show", address)
        return
    if not count:
        yield Check(TO_DO, worded("No $teams yet", contest), worded("Add $teams", contest), address)
    if count and contest.sheet_made_at is None:
        address = reverse("admin:contests_activity_print_passwords", args=[contest.id])
        yield Check(TO_DO, "Passwords not printed", "Print", address, "dialog", "contests.reset_team_password")


def _machines(contest: Activity, rows: Sequence[Row]) -> Check:
    """Return how many machines are free for every problem, or which problem no machine can judge."""
    machines = reverse("admin:runners_runner_changelist")
    readiness = readiness_of([row.task.lane_id for row in rows])
    able = {row.balloon.letter: readiness[row.task.lane_id] for row in rows if row.task.lane_id in readiness}
    if not able:
        return _answering(contest, machines)

    lacking = [letter for letter, found in able.items() if not found.has_own_runner]
    if lacking:
        unjudged = [letter for letter in lacking if not able[letter].is_helped]
        who, letters = ("No runner that answers", unjudged) if unjudged else ("Only the fallback pool", lacking)
        what = worded("this $contest", contest) if len(letters) == len(able) else ", ".join(letters)
        return Check(WRONG, f"{who} can judge {what}", "Runners", machines)
    connected = min(found.connected for found in able.values())
    if not connected:
        return _at_zero(serves(contest), machines)
    return Check(DONE, f"{many(connected, 'runner')} can judge every problem", "", machines)


def _answering(contest: Activity, address: str) -> Check:
    """Return the line for a contest that has no problem yet."""
    in_pools = [squad for squad in squads() if not squad.pools.isdisjoint(pools_of(contest.pools))]
    connected = sum(squad.connected for squad in in_pools)
    if not connected and any(squad.at_zero for squad in in_pools):
        return _at_zero(Q(), address)
    words = f"{many(connected, 'runner')} {'answers' if connected == 1 else 'answer'}"
    return Check(DONE if connected else WRONG, words, "" if connected else "Runners", address)


def _at_zero(in_its_pools: Q, address: str) -> Check:
    """Return the line for a contest that relies on fleets without members. Only a member proves that token and machines work."""
    fleets = Runner.objects.filter(in_its_pools, IS_FLEET, state=RunnerState.APPROVED, paused_at=None)
    if fleets.exclude(joined_at=None).exists():
        return Check(DONE, "A fleet starts runners when there is work", "", address)
    return Check(WARNING, "No runner has joined the fleet yet: send a submission to try it", "Runners", address)


def _languages(contest: Activity) -> Iterator[Check]:
    lacking = missing(contest)
    usable = offered(contest) if lacking else []
    if usable and not options_of(contest).languages:
        # The director has asked for no language, so none is missing.
        names = ", ".join(language.title for language in usable)
        address = reverse("jury_settings", args=[contest.slug])
        yield Check(DONE, f"Languages: {names}", "Settings", address)
    elif lacking:
        names = ", ".join(language.title for language in lacking)
        words = worded(f"No runner can judge {names}: $teams cannot choose {'it' if len(lacking) == 1 else 'them'}", contest)
        yield Check(WARNING, words, "Runners", reverse("admin:runners_runner_changelist"))


def _hidden(contest: Activity) -> str:
    """Return what the freeze hides, with the time at which it ends if the contest has one."""
    until = format_html(" until {}, then the scoreboard shows them", html.minute(contest.thaw_at)) if contest.thaw_at else ""
    return format_html("The results of the freeze are hidden{}", until)


def after_end(viewer: Viewer) -> list[Check]:
    """Return everything that is left to do once the contest is over, in its order."""
    contest = viewer.contest
    checks = [_verdicts(contest), _rejudgings(contest), _scoreboard(viewer), _download(contest)]
    checks += [check for find in FINAL_CHECKS for check in find(viewer)]
    return sorted(checks, key=lambda check: check.order)


def _verdicts(contest: Activity) -> Check:
    unjudged = contest.submissions.counting().filter(verdict=None, team__disqualification=None).count()
    if not unjudged:
        return Check(DONE, "Every submission has a verdict", order=10)
    address = reverse("jury_submissions", args=[contest.slug], query={"kind": "open"})
    return Check(WRONG, f"{many(unjudged, 'submission')} without a verdict", "Show", address, order=10)


def _rejudgings(contest: Activity) -> Check:
    on_hold = held_rejudgings(contest).count()
    if not on_hold:
        return Check(DONE, "No rejudging is on hold", order=20)
    address = reverse("jury_rejudgings", args=[contest.slug])
    return Check(TO_DO, f"{many(on_hold, 'rejudging')} on hold", "Show", address, order=20)


def _scoreboard(viewer: Viewer) -> Check:
    contest = viewer.contest
    if not is_frozen(contest, at=viewer.now):
        words = f"{who_sees_the_scoreboard(contest, at=viewer.now)} the final scoreboard"
        return _with_public_link(contest, Check(DONE, worded(words, contest), order=50))
    reveal = reverse("admin:contests_activity_reveal", args=[contest.id])
    return Check(TO_DO, _hidden(contest), "Reveal the scoreboard", reveal, "dialog", "contests.change_activity", order=50)


def _with_public_link(contest: Activity, check: Check) -> Check:
    if contest.scoreboard_hidden or is_class(contest):
        return check
    if contest.public:
        address = reverse("scoreboard", args=[contest.slug])
        return replace(check, button="Public link", address=address)
    return replace(
        check,
        button="Make it public",
        address=reverse("admin:contests_activity_make_public", args=[contest.id]),
        kind="dialog",
        permission="contests.change_activity",
    )


def _download(contest: Activity) -> Check:
    everything = reverse("jury_everything", args=[contest.slug], query={"background": "start"})
    words = worded("Sources, results, $teams and $clarifications as one ZIP", contest)
    return Check(DONE, words, "Download everything", everything, permission=READ_SOURCE, order=70)

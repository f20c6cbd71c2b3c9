"""What is missing before the start, and what is left to do after the end. Each line leads to its cure."""

from collections.abc import Iterator, Sequence
from itertools import combinations

from django.db.models import Q
from django.urls import reverse, reverse_lazy
from django.utils.html import format_html

from config.shared.admin import html
from contests.admin.overview.attention import rejudging_notices, serves
from contests.admin.problems.readiness import faults_of, show_problems, warnings_of
from contests.admin.problems.rows import Row, tried, unused_points
from contests.admin.submissions.downloads import READ_SOURCE
from contests.models import Activity, Participant, options_of
from contests.models.options import ContestKind, is_class, kind_of
from contests.notices import BUSY, DONE, TO_DO, WARNING, WRONG, Button, Notice
from contests.problems.offered import offered
from contests.problems.statements import State
from contests.registry import FINAL_CHECKS
from contests.schedule.plan import parts_outside
from contests.schedule.store import schedule_of
from contests.site.languages import missing
from contests.site.viewer import Viewer
from contests.site.wording import worded
from contests.visibility.access import is_frozen, who_sees_the_scoreboard, window_of
from judging.capacity import readiness_of, squads
from judging.text import many
from runners.models import IS_FLEET, Runner, RunnerState, pools_of

RUNNERS = Button("Runners", reverse_lazy("admin:runners_runner_changelist"))


def before_start(viewer: Viewer, rows: Sequence[Row], *, doubt: str = "") -> list[Notice]:
    """Return everything that a contest needs before it starts. A `doubt` takes the runners' tick away."""
    machines = _machines(viewer.contest, rows)
    if doubt and machines.level == DONE:
        machines = Notice(WARNING, doubt, button=Button("Show", "#judging"))
    steps = reverse("jury_overview", args=[viewer.contest.slug])
    return [
        *_times(viewer.contest),
        *_problems(viewer.contest, rows),
        *_scoring(viewer.contest, rows),
        *_solutions(viewer.contest, rows),
        *_teams(viewer.contest, steps),
        machines,
        *_languages(viewer.contest),
    ]


def _times(contest: Activity) -> Iterator[Notice]:
    schedule = schedule_of(contest)
    change = Button("Change the parts", reverse("jury_problems", args=[contest.slug], fragment="parts"))
    outside = ", ".join(part.title for part in parts_outside(schedule))
    if outside:
        yield Notice(WRONG, f"Outside the contest's times: {outside}", button=change)
    # A class's weeks may well overlap.
    if kind_of(contest) == ContestKind.OLYMPIAD:
        for day, later in combinations(schedule.parts, 2):
            shared = window_of(schedule, day, later)
            if shared.start is None or not shared.has_ended(shared.start):
                title = f"{day.title} and {later.title} overlap: the problems of both are open at once"
                yield Notice(WARNING, title, button=change)


def _problems(contest: Activity, rows: Sequence[Row]) -> Iterator[Notice]:
    show = show_problems(contest)
    for row in rows:
        yield from (notice for notice in (*faults_of(row), *warnings_of(row)) if notice.title)
    if without := [row.balloon.letter for row in rows if row.readability.state is State.MISSING]:
        words = worded("No statement in the package of {}: $teams need it on paper", contest)
        yield Notice(WARNING, words.format(", ".join(without)), button=show)
    if not rows:
        yield Notice(TO_DO, "No problems yet", button=show)


def _scoring(contest: Activity, rows: Sequence[Row]) -> Iterator[Notice]:
    if warning := unused_points(contest, rows):
        address = reverse("jury_settings", args=[contest.slug])
        yield Notice(WARNING, warning, button=Button("Settings", address))


def _solutions(contest: Activity, rows: Sequence[Row]) -> Iterator[Notice]:
    """Say how the jury's own solutions fared; problems without any are named, since nothing proves them."""
    with_some = [row for row in rows if row.statement.solutions]
    untried = [row for row in with_some if row.tally is None]
    tally = tried(with_some)
    address = reverse("jury_try", args=[contest.slug])
    again = Button("Try all", address, "judging.verify_problemversion", "post")
    if tally.open:
        title = worded(f"$Jury solutions: {tally.over} of {tally.total} tried", contest)
        yield Notice(BUSY, title)
    elif any(not row.progress.is_running for row in untried):
        yield Notice(TO_DO, worded("$Jury solutions not tried yet", contest), button=again)
    if with_some and not untried and tally.total and tally.kept == tally.total:
        which = f"All {tally.total} $jury solutions" if tally.total > 1 else "The $jury solution"
        yield Notice(DONE, worded(f"{which} fared as expected", contest))
    without = [row.balloon.letter for row in rows if not row.statement.solutions]
    # A teacher often has only tests, so a class does not need solutions.
    if without and not is_class(contest):
        yield Notice(TO_DO, f"No jury solution in the package of {', '.join(without)}")


def _teams(contest: Activity, steps: str) -> Iterator[Notice]:
    """Teams that join by themselves chose their own passwords, which printing would replace."""
    count, address = Participant.objects.filter(activity=contest).count(), f"{steps}?step=teams"
    if options_of(contest).joining_code:
        title = worded(f"$Teams so far: {count}. More can join with a code", contest)
        yield Notice(DONE, title, button=Button("Show the code", address))
    elif contest.enrolment_open:
        teams = many(count, worded("$team", contest))
        yield Notice(DONE, f"Anyone may join: {teams} so far", button=Button("Show", address))
    elif not count:
        button = Button(worded("Add $teams", contest), address)
        yield Notice(TO_DO, worded("No $teams yet", contest), button=button)
    elif contest.sheet_made_at is None:
        address = reverse("admin:contests_activity_print_passwords", args=[contest.id])
        button = Button.dialog("Print", address, "contests.reset_team_password")
        yield Notice(TO_DO, "Passwords not printed", button=button)


def _machines(contest: Activity, rows: Sequence[Row]) -> Notice:
    """Return how many machines are free for every problem, or which problem no machine can judge."""
    readiness = readiness_of([row.task.lane_id for row in rows])
    able = {row.balloon.letter: readiness[row.task.lane_id] for row in rows if row.task.lane_id in readiness}
    if not able:
        return _answering(contest)

    lacking = [letter for letter, found in able.items() if not found.has_own_runner]
    if lacking:
        unjudged = [letter for letter in lacking if not able[letter].is_helped]
        who, letters = ("No runner that answers", unjudged) if unjudged else ("Only the fallback pool", lacking)
        what = worded("this $contest", contest) if len(letters) == len(able) else ", ".join(letters)
        return Notice(WRONG, f"{who} can judge {what}", button=RUNNERS)
    connected = min(found.connected for found in able.values())
    if not connected:
        return _at_zero(serves(contest))
    return Notice(DONE, f"{many(connected, 'runner')} can judge every problem")


def _answering(contest: Activity) -> Notice:
    """Return the line for a contest that has no problem yet."""
    in_pools = [squad for squad in squads() if not squad.pools.isdisjoint(pools_of(contest.pools))]
    connected = sum(squad.connected for squad in in_pools)
    if not connected and any(squad.at_zero for squad in in_pools):
        return _at_zero(Q())
    words = f"{many(connected, 'runner')} {'answers' if connected == 1 else 'answer'}"
    return Notice(DONE, words) if connected else Notice(WRONG, words, button=RUNNERS)


def _at_zero(in_its_pools: Q) -> Notice:
    """Return the line for a contest that relies on fleets without members. Only a member proves that token and machines work."""
    fleets = Runner.objects.filter(in_its_pools, IS_FLEET, state=RunnerState.APPROVED, paused_at=None)
    if fleets.exclude(joined_at=None).exists():
        return Notice(DONE, "A fleet starts runners when there is work")
    title = "No runner has joined the fleet yet: send a submission to try it"
    return Notice(WARNING, title, button=RUNNERS)


def _languages(contest: Activity) -> Iterator[Notice]:
    lacking = missing(contest)
    usable = offered(contest) if lacking else []
    if usable and not options_of(contest).languages:
        # The director has asked for no language, so none is missing.
        names = ", ".join(language.title for language in usable)
        address = reverse("jury_settings", args=[contest.slug])
        yield Notice(DONE, f"Languages: {names}", button=Button("Settings", address))
    elif lacking:
        names = ", ".join(language.title for language in lacking)
        words = worded(f"No runner can judge {names}: $teams cannot choose {'it' if len(lacking) == 1 else 'them'}", contest)
        yield Notice(WARNING, words, button=RUNNERS)


def _hidden(contest: Activity) -> str:
    """Return what the freeze hides, with the time at which it ends if the contest has one."""
    until = format_html(" until {}, then the scoreboard shows them", html.minute(contest.thaw_at)) if contest.thaw_at else ""
    return format_html("The results of the freeze are hidden{}", until)


def after_end(viewer: Viewer) -> list[Notice]:
    """Return everything that is left to do once the contest is over, in its order."""
    contest = viewer.contest
    checks = [_verdicts(contest), _scoreboard(viewer), _download(contest)]
    checks += list(rejudging_notices(contest)) or [Notice(DONE, "No rejudging is on hold", order=20)]
    checks += [check for find in FINAL_CHECKS for check in find(viewer)]
    return sorted(checks, key=lambda check: check.order)


def _verdicts(contest: Activity) -> Notice:
    unjudged = contest.submissions.counting().filter(verdict=None, team__disqualification=None).count()
    if not unjudged:
        return Notice(DONE, "Every submission has a verdict", order=10)
    address = reverse("jury_submissions", args=[contest.slug], query={"kind": "open"})
    title = f"{many(unjudged, 'submission')} without a verdict"
    return Notice(WRONG, title, button=Button("Show", address), order=10)


def _scoreboard(viewer: Viewer) -> Notice:
    contest = viewer.contest
    if not is_frozen(contest, at=viewer.now):
        words = f"{who_sees_the_scoreboard(contest, at=viewer.now)} the final scoreboard"
        return Notice(DONE, worded(words, contest), button=_public_link(contest), order=50)
    reveal = reverse("admin:contests_activity_reveal", args=[contest.id])
    button = Button.dialog("Reveal the scoreboard", reveal, "contests.change_activity")
    return Notice(TO_DO, _hidden(contest), button=button, order=50)


def _public_link(contest: Activity) -> Button | None:
    if contest.scoreboard_hidden or is_class(contest):
        return None
    if contest.public:
        return Button("Public link", reverse("scoreboard", args=[contest.slug]))
    address = reverse("admin:contests_activity_make_public", args=[contest.id])
    return Button.dialog("Make it public", address, "contests.change_activity")


def _download(contest: Activity) -> Notice:
    everything = reverse("jury_everything", args=[contest.slug], query={"background": "start"})
    words = worded("Sources, results, $teams and $clarifications as one ZIP", contest)
    button = Button("Download everything", everything, READ_SOURCE)
    return Notice(DONE, words, button=button, order=70)

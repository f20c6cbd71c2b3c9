"""How places are decided, in sentences for teams, from the contest's own settings."""

from collections.abc import Iterator

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, ngettext

from contests.models import Activity
from contests.site.wording import translated
from contests.standings.compute import MINUTE, REJECTION, Scoring


def ranking_rules(contest: Activity) -> list[str]:
    """Return the rules that `contests.standings` follows for this contest."""
    scoring = Scoring(contest.scoring)
    if scoring is Scoring.ICPC:
        ahead = gettext_noop(
            "The $team that solved more problems is ahead. If that is equal, the lower time decides, then the earlier last solved problem."
        )
        time = _("The time adds up the minutes at which each problem was solved, plus the penalty.")
        return [translated(ahead, contest), time, *_penalty(contest, contest.penalty_minutes)]
    if scoring is Scoring.POINTS_AND_TIME:
        ahead = gettext_noop(
            "The $team with more points is ahead. If that is equal, the lower time decides. Only solved problems give points."
        )
        time = _("The time is that of the last solved problem, plus the penalty.")
        return [translated(ahead, contest), time, *_penalty(contest, REJECTION // MINUTE)]
    counting = {
        Scoring.BEST: _("Each problem counts with its best submission."),
        Scoring.SUBTASKS: _("Each subtask counts with its best result in any submission."),
        Scoring.LAST: _("Each problem counts with its last submission, even if an earlier one was better."),
    }
    ahead = gettext_noop("The $team with more points is ahead. $Teams with equal points share a place: time does not matter.")
    return [translated(ahead, contest), counting[scoring]]


def _penalty(contest: Activity, minutes: int) -> Iterator[str]:
    """Yield what a wrong try costs, and what is free."""
    if not minutes:
        yield _("Wrong tries cost nothing.")
        return
    words = ngettext(
        "Penalty: %(minutes)d minute for each wrong try at a problem that is solved later.",
        "Penalty: %(minutes)d minutes for each wrong try at a problem that is solved later.",
        minutes,
    )
    yield words % {"minutes": minutes}
    yield _("A compilation error counts as a wrong try.") if contest.compile_errors_cost else _("Compilation errors cost nothing.")

"""Digests of what a feed's objects are built from. When a stamp changes, its objects are rebuilt.

If you add a field to a document, add whatever it is read from to that document's stamp.
Time is in the stamps too, because a freeze, an end or a thaw writes no row.
"""

from collections import defaultdict
from dataclasses import replace
from enum import StrEnum

from django.db import connection
from django.db.models import TextField
from django.db.models.functions import Cast, Length

from contests.features.contest_api.documents import contest
from contests.features.contest_api.formats import digest
from contests.features.contest_api.view import View
from judging.models import LeaseToken
from runners.agent import VERSION

MINUTE_FORMAT = "%F %R"
# A row's xmin is the transaction that last wrote it, so this sum changes with every edit.
_CLARIFICATIONS = "SELECT sum(xmin::text::bigint) FROM contests_clarification WHERE activity_id = %s"


class Source(StrEnum):
    """A group of objects with one stamp. Feeds store these names."""

    SUBMISSIONS = "submissions"
    """All submissions at once, with their judgements. The ledger tells of single ones."""
    RUNS = "runs"
    """The submissions that are being judged, whose runs are not in the ledger."""
    SETUP = "setup"
    """The contest, its judgement types, groups, organizations and teams."""
    LANGUAGES = "languages"
    CLARIFICATIONS = "clarifications"
    RANKING = "ranking"
    """The contest's state, its problems and the awards."""


def stamps_of(view: View, epoch: int, running: dict[int, int]) -> dict[str, str]:
    """Return the present stamp of each source."""
    setup = view.setup
    problems = [(problem.id, view.worth[lane]) for lane, problem in view.problems.items()]
    # Personal times have a stamp for each team, so that one team's start rebuilds only its rows.
    clock = (setup.start, replace(setup.rules, personal={}))
    # This decides every submission's contest time and points, and whether the audience sees it.
    of_submissions = digest(
        VERSION,
        epoch,
        view.contest.slug,
        clock,
        problems,
        view.hidden_from,
        view.access.scoreboard,
        view.secrecy.version,
    )
    maxima = [problem.worth for problem in view.shown_worth.values()]
    of_all_others = (of_submissions, setup.stamp, sorted(view.access.sealed), maxima)
    # Some things have no stamp, such as the languages of runners. They are rebuilt each minute.
    minute = view.now.strftime(MINUTE_FORMAT)
    with connection.cursor() as cursor:
        cursor.execute(_CLARIFICATIONS, [view.contest.id])
        clarifications = cursor.fetchone()
    return {
        Source.SUBMISSIONS: of_submissions,
        Source.RUNS: digest(running),
        Source.SETUP: digest(of_all_others),
        Source.LANGUAGES: digest(of_all_others, minute),
        Source.CLARIFICATIONS: digest(of_all_others, clarifications),
        Source.RANKING: digest(of_all_others, minute, contest.passed_moments(view)),
    }


def row_stamps_of(view: View) -> dict[str, str]:
    """Return a stamp for each team's id and clock, and for each submission's verdict by hand."""
    clocks = defaultdict(list)
    for (team, problem), clock in sorted(view.setup.rules.personal.items()):
        clocks[team].append((problem, clock))
    teams = view.setup.team_ids.items()
    of_teams = {str(team): digest(code, clocks[str(team)]) for team, code in teams}
    ruled = view.contest.submissions.exclude(manual_verdict=None)
    rulings = ruled.values_list("id", "manual_verdict")
    return of_teams | {str(submission): str(ruling) for submission, ruling in rulings}


def runs_so_far(view: View) -> dict[int, int]:
    """Return the size of the runs, by the number of each submission that is being judged."""
    if not view.feedback.tests:
        return {}
    held = LeaseToken.objects.filter(ended_at=None, runs__isnull=False, job__lane__in=view.problems)
    size = Length(Cast("runs", TextField()))
    return dict(held.order_by("token").values_list("job__submission__number", size))

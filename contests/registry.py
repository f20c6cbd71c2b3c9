"""What a feature can add to contests, in its `hooks.py`. The core loops over these, and names no feature.

Panels, periodic work and the rest of the side bar are in config/shared/registry.py and config/shared/admin/side_bar.py.
"""

from collections.abc import Callable, Collection, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from enum import Enum
from typing import TYPE_CHECKING, Any, NamedTuple
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import OuterRef, QuerySet
from django.forms import Field, Form
from django.http import HttpRequest

from config.shared.admin.side_bar import Mark
from config.shared.hooks import Hook
from contests.lines import LineNotes
from contests.models import Activity, ContestSubmission, Participant, Publication
from contests.notices import Notice
from judging.models import ProblemVersion

if TYPE_CHECKING:
    from contests.problems.generating import Generating
    from contests.site.live.subscription import Subscription
    from contests.site.viewer import Viewer


# The jury's pages


@dataclass(frozen=True, slots=True)
class ContestPage:
    """An entry of a contest's menu. Its `route` takes the slug, and has a name that begins with `jury_`. Entries stand by their `order`."""

    order: int
    title: str
    icon: str
    route: str
    permission: str
    is_shown: Callable[[Activity], bool] = lambda _contest: True
    mark: Callable[[HttpRequest, Activity, datetime], Mark] | None = None
    needs_teams: bool = False
    """The side bar leaves it out until the contest has a team."""


CONTEST_MENU = Hook[ContestPage]()

NOTICES = Hook[Callable[[Activity, datetime], Iterable[Notice]]]()
"""The facts that need a person, for a contest's overview."""

FINAL_CHECKS: Hook[Callable[[Viewer], Iterable[Notice]]] = Hook()
"""What is left to do after the end."""

BEFORE_PUBLISHING = Hook[Callable[[HttpRequest, Activity], Iterable[str]]]()
"""Further lines for the dialog that publishes the results."""


class SettingsGroup(Enum):
    """The headings of a contest's settings, in their order."""

    JOINING = "Who joins"
    SEEING = "What $teams see"
    COUNTING = "How points count"


SETTINGS = Hook[type[Form]]()
"""Subclasses of `OptionsForm` with further fields for a contest's settings. Each names a `SettingsGroup` as its `group`."""

EXPORTED = Hook[Callable[[Activity], Mapping[str, str | bytes]]]()
"""Further files for Download everything, by their names."""


class Gradebook(NamedTuple):
    """Routes for Progress. The `dialog` of a cell takes the slug, the team and the lane. A class's exports take the slug."""

    dialog: str
    excel: str
    csv: str


GRADEBOOK = Hook[Gradebook]()


class IncomingProblems(NamedTuple):
    """Problems on their way into a contest. `facts` are variables for the panels that tell of them."""

    facts: Mapping[str, Any]
    checks: Sequence[Notice]
    is_busy: bool


INCOMING: Hook[Callable[[HttpRequest, Viewer, UUID | None], IncomingProblems]] = Hook()
"""Those of a contest or, with an id, the new packages of that problem."""

GENERATING: Hook[Callable[[Collection[ProblemVersion]], Mapping[UUID, Generating]]] = Hook()
"""How far the tests are of those of these versions that lack them."""


# The pages of teams and the jury


TEAM_LINE_NOTES = Hook[Callable[[HttpRequest, ContestSubmission], LineNotes]]()
JURY_LINE_NOTES = Hook[Callable[[HttpRequest, ContestSubmission], LineNotes]]()


@dataclass(frozen=True, slots=True)
class FinalResults:
    """`confirmed` returns the publication that a board with these facts agrees with. `winners` names those of past contests."""

    confirmed: Callable[[Activity, str], Publication | None]
    winners: Callable[[Sequence[Activity], datetime], Mapping[UUID, str]]
    medals: Callable[[Activity], Mapping[str, str]] = lambda _contest: {}
    """Returns the medal by the id of each team that has one in the publication that counts."""


FINAL_RESULTS = Hook[FinalResults]()


@dataclass(frozen=True, slots=True)
class LateJoining:
    """`contests` returns those that have ended and whose joining codes still work.

    `enter` takes one of them, an account and its name. It returns another contest, in which it gave the account a place.
    """

    contests: Callable[[], QuerySet[Activity]]
    enter: Callable[[Activity, User, str], Activity]


LATE_JOINING = Hook[LateJoining]()


# What makes a team's page personal or stale

PERSONAL = Hook[Callable[[OuterRef], QuerySet[Any]]]()
"""Rows of the team with this id that show on its contest's or a problem's page. Teams without any share one rendering."""

STALE = Hook[str]()
"""SQL for one value about `team.id`. When it changes, the team's open page fetches its parts with `data-live` again."""


class LivePart(NamedTuple):
    """An element of an open page that its stream carries. `key` changes with all that it shows."""

    id: str
    template: str
    key: Hashable
    facts: dict[str, Any]


@dataclass(frozen=True, slots=True)
class News:
    """Parts that must reach thousands of open pages at once, without each fetching them. For anything less, STALE is simpler.

    `versions` returns a text for each team that changes with its own news, and under "" one for the news to all.
    `read` gets the ids of some teams and those versions, and returns what makes each page's parts.
    `shown` returns what changes with the news on a reader's page, for its ETag.
    """

    versions: Callable[[Activity], Mapping[str, str]]
    read: Callable[[Activity, Collection[str], Mapping[str, str]], Callable[[Subscription, Viewer, Participant], Iterable[LivePart]]]
    shown: Callable[[Viewer], Hashable]


NEWS = Hook[News]()


# Erasing


def _nothing(*_given: object, **_named: object) -> Any:
    return ()


@dataclass(frozen=True, slots=True)
class Erasing:
    """A feature's part in erasing teams, and in resetting a trial run. Rows with a foreign key to a team go with the team anyway."""

    what: str = ""
    """What the dialog names among the things that are deleted, in the plural."""
    with_teams: Callable[[Collection[Participant]], object] = field(default=_nothing)
    """Called in the transaction that deletes these teams, before it does."""
    with_reset: Callable[[UUID], object] = field(default=_nothing)
    """Called in the transaction that ends the reset of this contest."""
    withdraw: Callable[..., object] = field(default=_nothing)
    """`withdraw(teams, by=, reason=)` takes the ids of teams, and removes their work from the queue. It can be called twice."""
    before_reset: Callable[..., object] = field(default=_nothing)
    """`before_reset(contest, by=, reason=)` is called outside any transaction, before the submissions go."""
    threads: Callable[[UUID], Iterable[UUID]] = field(default=_nothing)
    """Returns a team's threads in the ledger besides those of its submissions."""
    stays: Callable[[Collection[Participant]], Iterable[str]] = field(default=_nothing)
    """Returns what stays of these teams, for the dialog."""
    asks: Callable[[Collection[Participant], Any], Iterable[tuple[str, Field]]] = field(default=_nothing)
    """`asks(teams, operator)` returns further fields of the dialog, each with its name."""
    with_answers: Callable[[Mapping[str, Any]], object] = field(default=_nothing)
    """Gets the dialog's values in the transaction that deletes the teams, after it has."""


ERASING = Hook[Erasing]()

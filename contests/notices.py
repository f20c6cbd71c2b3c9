"""A fact that needs attention, in the words that all pages and the alerts use for it."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import KW_ONLY, dataclass
from datetime import datetime
from typing import TYPE_CHECKING, Literal, Self

from config.shared.hooks import StartupHook
from contests.models import Activity, Assignment
from judging.alerts import NO_PROOF, Alert, FixPage, Kind, Link, source
from judging.capacity import Survey
from judging.models import AlertFacts
from judging.models.present import lanes_without_tests

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

DONE, TO_DO, WRONG, BUSY, WARNING = "done", "to do", "wrong", "busy", "warning"
ICONS = {WARNING: "warning", DONE: "check_circle", TO_DO: "radio_button_unchecked", WRONG: "error", BUSY: "sync"}
LONGEST_KEY = 100


@dataclass(frozen=True, slots=True)
class Button:
    """The way to the remedy. Only accounts with the `permission` see it."""

    label: str
    address: StrOrPromise
    permission: str = ""
    kind: Literal["link", "dialog", "post"] = "link"

    @classmethod
    def dialog(cls, label: str, address: StrOrPromise, permission: str) -> Self:
        return cls(label, address, permission, "dialog")


@dataclass(frozen=True, slots=True)
class Notice:
    """One fact. Its `level` is WRONG if it stops a team, or soon will."""

    level: str
    title: str
    detail: str = ""
    button: Button | None = None
    _: KW_ONLY
    key: str = ""
    """Tells it from other notices. It needs one if its title can change while the fact lasts."""
    icon: str = ""
    since: datetime | None = None
    badge: str = ""
    """The short form for a problem's row. A notice without a title shows only there."""
    order: int = 0
    """Its place in the checklist after the end."""
    for_setup: bool = False
    """True if the overview shows it before the start too."""

    contest: Activity | None = None
    problem: Assignment | None = None
    """An alert that is made from it concerns these."""

    alert_kind: Kind | None = None
    names_runners: bool = False
    site_detail: str = ""
    """For a notice that shows an alert. Only readers who see the whole site may learn of runners."""

    @property
    def is_red(self) -> bool:
        return self.level == WRONG

    @property
    def symbol(self) -> str:
        return self.icon or ICONS[self.level]

    @property
    def matter(self) -> str:
        """Return the name under which a member of the jury takes it over."""
        return (self.key or self.title)[:LONGEST_KEY]


ALERTED = StartupHook[Callable[[Activity | None, datetime], Iterable[Notice]]]()
"""Each finds the notices that are alerts too, in one contest or in all.

`reap` reads the alerts. So add to it in `startup.py`, with lazy addresses.
"""


def alerted_notices(contest: Activity | None, now: datetime) -> list[Notice]:
    return [notice for find in ALERTED for notice in find(contest, now)]


def _still_without_tests(ended: AlertFacts, _survey: Survey) -> str:
    """Only an alert that names a problem has a proof."""
    if not ended.row:
        return NO_PROOF
    named = Assignment.objects.filter(id=ended.row)
    return "" if named.exclude(lane__in=lanes_without_tests()).exists() else NO_PROOF


TROUBLE = Kind("trouble", FixPage.CONTEST, "a-problem-cannot-be-judged-or-run", _still_without_tests)


@source("the contests' problems", TROUBLE)
def alerts_of_contests(survey: Survey) -> Iterator[Alert]:
    for notice in alerted_notices(None, survey.now):
        contest, button = notice.contest, notice.button or Button("", "")
        is_dialog = button.kind == "dialog"
        yield Alert(
            TROUBLE,
            f"{contest}: {notice.title}" if contest else notice.title,
            notice.detail,
            subject=f"{notice.key} {contest.id}" if contest else notice.key,
            page=None if is_dialog else Link(button.label.removeprefix("Open ")),
            red=notice.is_red,
            address=button.address,
            button=button.label if is_dialog else "",
            dialog=button.address if is_dialog else "",
            permission=button.permission,
            row=str(notice.problem.id) if notice.problem else "",
            concerns=frozenset([contest.id] if contest else []),
        )

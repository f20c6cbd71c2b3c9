"""Printing: teams send texts, and who brings balloons prints them and brings them to the seats."""

from uuid import UUID

from django.db.models import F, QuerySet
from django.db.models.functions import Coalesce

from config.shared.database import Clock
from contests.errors import NotPrintable, TooManyPrintouts
from contests.models import Activity, Participant, Printout
from judging.errors import NotFound
from judging.text import storable
from judging.transactions import one_transaction
from runners.agent.rules.source_text import decode

LINES_OF_A_PAGE, CHARACTERS_OF_A_LINE = 60, 95
MOST_PAGES = 12
MOST_OPEN = 4
"""One team can have this many printouts that were not brought to it yet."""


def send(team: Participant, content: bytes, *, name: str) -> Printout:
    """Keep a team's text to be printed. Raises NotFound where teams cannot print, NotPrintable, TooManyPrintouts."""
    text = _readable(content)
    with one_transaction():
        Participant.objects.select_for_update(no_key=True).get(id=team.id)
        if not Activity.objects.filter(id=team.activity_id, printing=True).exists():
            raise NotFound
        if Printout.objects.filter(team=team, delivered_at=None).count() >= MOST_OPEN:
            raise TooManyPrintouts
        return Printout.objects.create(team=team, text=text, name=storable(name)[:255])


def _readable(content: bytes) -> str:
    """Return the text of a file, if it is one and short enough."""
    text = decode(content)[0]
    if "\x00" in text or content.startswith(b"%PDF-"):
        raise NotPrintable("Only text can be printed, such as a program. This file is of another kind.")
    text = storable(text).replace("\r\n", "\n").strip("\n\f")
    if not text.strip():
        raise NotPrintable("There is nothing to print: the text is empty.")
    if (pages := pages_of(text)) > MOST_PAGES:
        raise NotPrintable(f"This takes {pages} pages; {MOST_PAGES} can be printed at once.")
    return text


def pages_of(text: str) -> int:
    """Return how many pages a text takes, about: long lines are broken."""
    lines = sum(max(1, -(-len(line) // CHARACTERS_OF_A_LINE)) for line in text.splitlines())
    return -(-lines // LINES_OF_A_PAGE)


def printouts_of(contest: Activity) -> QuerySet[Printout]:
    """Return what the teams of a contest sent, the first first."""
    return Printout.objects.filter(team__activity=contest).select_related("team").order_by("sent_at")


def take_to_print(contest: Activity, printout: UUID) -> None:
    """Note that a helper prints a text, so that no other prints it too. Raises NotFound."""
    _change(contest, printout, printed_at=Coalesce(F("printed_at"), Clock()))


def deliver(contest: Activity, printout: UUID, *, by: str) -> None:
    """Note that a printout was brought. Saying it again changes nothing. Raises NotFound."""
    _change(contest, printout, delivered_at=Coalesce(F("delivered_at"), Clock()), by=by)


def take_back(contest: Activity, printout: UUID) -> None:
    """Note that a printout was not brought after all. Raises NotFound."""
    _change(contest, printout, delivered_at=None, by="")


def _change(contest: Activity, printout: UUID, **values: object) -> None:
    with one_transaction():
        if not Printout.objects.filter(id=printout, team__activity=contest).update(**values):
            raise NotFound

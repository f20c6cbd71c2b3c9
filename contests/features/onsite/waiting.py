"""Tell the jury what still has to be brought to the seats."""

from collections.abc import Iterator
from datetime import datetime, timedelta

from django.http import HttpRequest
from django.urls import reverse

from config.shared.admin.side_bar import Mark
from contests.admin.submissions.verdicts import length
from contests.features.onsite import balloons, printing
from contests.models import Activity, Participant
from contests.notices import WARNING, Button, Notice
from contests.scoreboard.board import board_of
from contests.visibility.access import EVERYTHING, has_ended
from judging.text import many

LONG = timedelta(minutes=10)
"""A balloon or a printout that waits for so long was forgotten."""


def notices(contest: Activity, now: datetime) -> Iterator[Notice]:
    """Yield the balloons and printouts that teams wait for. In a contest without seats there are no balloons."""
    if has_ended(contest, at=now):
        return
    address = reverse("jury_balloons", args=[contest.slug])
    has_seats = Participant.objects.filter(activity=contest).exclude(seat="").exists()
    won = balloons.waiting(contest, now=now) if has_seats else []
    waits = board_of(contest, EVERYTHING, now=now).played(now) - min(won) if won else timedelta()
    if waits >= LONG:
        title, detail = _oldest(len(won), "balloon", waits)
        button = Button("Open balloons", address)
        yield Notice(WARNING, title, detail, button, key="balloons", icon="celebration")
    paper = printing.printouts_of(contest).filter(delivered_at=None)
    if (first := paper.first()) and now - first.sent_at >= LONG:
        title, detail = _oldest(paper.count(), "printout", now - first.sent_at)
        yield Notice(
            WARNING,
            title,
            detail,
            Button("Open printing", address),
            key="printouts",
            since=first.sent_at,
            icon="print",
        )


def _oldest(count: int, what: str, waits: timedelta) -> tuple[str, str]:
    """Return the two halves of a sentence about things that were not brought."""
    return f"{many(count, what)} {'was' if count == 1 else 'were'} not brought yet,", f"the first for {length(waits)}."


def mark(_request: HttpRequest, contest: Activity, now: datetime) -> Mark:
    """Return how many balloons and printouts a helper must still bring."""
    waiting = balloons.count_waiting(contest, now=now) + printing.printouts_of(contest).filter(delivered_at=None).count()
    return Mark(str(waiting or ""), "info")

"""The dialog that adds a class's next week, with its name and dates filled in."""

import re
from datetime import UTC, datetime, timedelta
from typing import Any

from django import forms
from django.utils import timezone

from config.shared.database import database_now
from contests.admin.contest.rounds import PartForm
from contests.models import Activity, Round
from contests.schedule.prepare import ONLY_PART

WEEK = timedelta(days=7)
NUMBERED = re.compile(r"(.*\D|)([0-9]{1,4})")


class WeekForm(PartForm):
    """A class is made with one part that has no name. That becomes the first week, so it keeps the problems that are there."""

    def __init__(self, *given: Any, obj: Activity | Round, **about: Any) -> None:
        # A preview makes the form again, from the obj that is chosen here.
        contest = obj.activity if isinstance(obj, Round) else obj
        weeks = list(contest.rounds.order_by("position"))
        is_first = [week.title for week in weeks] == [ONLY_PART]
        super().__init__(*given, obj=weeks[0] if is_first else contest, **about)
        self.shows_stored_values = False
        self.fields["title"].widget.attrs.pop("placeholder")
        self.fields["length"].widget = forms.HiddenInput()
        self.fields.pop("late_in_all_parts", None)
        self.initial["title"] = _next_title([] if is_first else weeks)
        if not is_first:
            self.initial.update(_times_after(weeks[-1] if weeks else None, contest))
        elif weeks[0].closes_at is None:
            self.initial["closes_at"] = _first_deadline(weeks[0].opens_at, contest)

    def clean_title(self) -> str:
        """Refuse the second of two dialogs that were opened for the same week."""
        title: str = self.cleaned_data["title"]
        if self.contest.rounds.exclude(id=self.part.id).filter(title=title).exists():
            raise forms.ValidationError("The class has a week of this name already.")
        return title


def _next_title(weeks: list[Round]) -> str:
    """Count on from the last name, in the teacher's own word: "Woche 3" after "Woche 2"."""
    numbered = NUMBERED.fullmatch(weeks[-1].title) if weeks else None
    if numbered:
        return f"{numbered[1]}{int(numbered[2]) + 1}"
    return f"Week {len(weeks) + 1}"


def _times_after(last: Round | None, contest: Activity) -> dict[str, datetime | None]:
    """Return the last week's times, a week later. After one without a start of its own, the next begins at its deadline."""
    if last is None or last.closes_at is None:
        start = _week_later(last.opens_at) if last and last.opens_at else None
        return {"opens_at": start, "closes_at": _first_deadline(start, contest)}
    start = _week_later(last.opens_at) if last.opens_at else last.closes_at
    deadline, now = _week_later(last.closes_at), database_now()
    # After holidays, that week is over already.
    while deadline <= now and _within(contest, deadline) != contest.closes_at:
        start, deadline = _week_later(start), _week_later(deadline)
    return {"opens_at": start, "closes_at": _within(contest, deadline)}


def _first_deadline(start: datetime | None, contest: Activity) -> datetime:
    """Return the end of the day a week after the start, or after today if that is later."""
    begins = max(filter(None, (start, contest.opens_at, database_now())))
    evening = timezone.localtime(begins).replace(hour=23, minute=59, second=0, microsecond=0)
    return _within(contest, _week_later(evening))


def _week_later(moment: datetime) -> datetime:
    """Add by the wall clock, so that a deadline keeps its time of day when clocks change."""
    return (timezone.localtime(moment) + WEEK).astimezone(UTC)


def _within(contest: Activity, deadline: datetime) -> datetime:
    return min(deadline, contest.closes_at or deadline)

"""Tell the jury of the questions that wait for an answer."""

from collections.abc import Iterator
from datetime import datetime
from typing import Any

from django.db.models import QuerySet
from django.http import HttpRequest
from django.template import Context
from django.urls import reverse

from config.shared.admin.side_bar import Mark
from contests.admin.shared.taken import takers
from contests.admin.submissions.verdicts import length
from contests.models import Activity, Clarification
from contests.notices import DONE, TO_DO, Button, Notice
from contests.site.viewer import Viewer
from contests.site.wording import worded

MOST_QUESTIONS = 5
ANSWER = "contests.answer_clarification"


def matter_of(question: Clarification) -> str:
    """Return the name under which a question is taken."""
    return f"question {question.id}"


def _open_in(contest: Activity) -> QuerySet[Clarification]:
    return Clarification.objects.filter(activity=contest, answered_at=None).order_by("asked_at")


def mark(_request: HttpRequest, contest: Activity, _now: datetime) -> Mark:
    return Mark(str(_open_in(contest).count() or ""), "warn")


def panel_facts(page: Context) -> dict[str, Any]:
    """Return the oldest questions, each with the member of the jury who has taken it."""
    viewer: Viewer = page["viewer"]
    questions = _open_in(viewer.contest)
    oldest = list(questions.select_related("team", "about")[:MOST_QUESTIONS])
    taken = takers(viewer.contest, now=viewer.now) if oldest else {}
    return {
        "open_questions": questions.count() if oldest else 0,
        "questions": [(one, matter_of(one), taken.get(matter_of(one))) for one in oldest],
    }


def notices(contest: Activity, now: datetime) -> Iterator[Notice]:
    questions = _open_in(contest)
    oldest = questions.first()
    if oldest is None:
        return
    count = questions.count()
    waiting = "1 $clarification waits" if count == 1 else f"{count} $clarifications wait"
    address = reverse("admin:contests_clarification_answer", args=[oldest.id])
    yield Notice(
        TO_DO,
        worded(f"{waiting} for an answer,", contest),
        f"the oldest for {length(now - oldest.asked_at)}.",
        Button.dialog("Answer", address, ANSWER),
        key="questions",
        since=oldest.asked_at,
        icon="forum",
        order=30,
    )


def final_checks(viewer: Viewer) -> list[Notice]:
    done = Notice(DONE, worded("No $clarification is open", viewer.contest), order=30)
    return list(notices(viewer.contest, viewer.now)) or [done]

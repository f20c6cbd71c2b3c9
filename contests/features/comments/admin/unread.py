"""Tell the jury of the answers that it has not read."""

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse

from contests.features.comments.threads import unread_answers
from contests.models import Activity, ContestSubmission
from contests.notices import WARNING, Button, Notice
from judging.text import many


def answer_notices(contest: Activity, _now: datetime) -> Iterator[Notice]:
    """Yield a line that leads to the answer to a comment that has waited longest."""
    unread = unread_answers(contest)
    if unread:
        title = f"{many(len(unread), 'program')} with unread answers to comments."
        address = reverse("jury_submission", args=[contest.slug, unread[0].submission])
        button = Button("Read the oldest", address)
        yield Notice(WARNING, title, button=button, key="unread answers", icon="comment")


def with_unread_answers(contest: Activity) -> list[ContestSubmission]:
    """Return the submissions whose authors have answered a comment, until the teacher reads that."""
    found = contest.submissions.filter(id__in=[one.submission for one in unread_answers(contest)])
    return list(found.select_related("team", "assignment").only("contest", "team", "assignment").order_by("created_at"))

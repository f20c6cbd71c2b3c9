"""Tell the jury of the answers that it has not read."""

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse

from contests.features.comments.threads import unread_answers
from contests.matters import Matter
from contests.models import Activity, ContestSubmission
from judging.text import many


def answer_matters(contest: Activity, _now: datetime) -> Iterator[Matter]:
    """Yield a line that leads to the answer to a comment that has waited longest."""
    unread = unread_answers(contest)
    if unread:
        bold = f"{many(len(unread), 'program')} with unread answers to comments."
        address = reverse("jury_submission", args=[contest.slug, unread[0].submission])
        yield Matter("unread answers", bold, "", "Read the oldest", address, red=False, icon="comment")


def with_unread_answers(contest: Activity) -> list[ContestSubmission]:
    """Return the submissions whose authors have answered a comment, until the teacher reads that."""
    found = contest.submissions.filter(id__in=[one.submission for one in unread_answers(contest)])
    return list(found.select_related("team", "assignment").only("contest", "team", "assignment").order_by("created_at"))

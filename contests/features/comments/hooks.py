"""What the feature adds to the site and to contests."""

from typing import Any

from django.http import HttpRequest
from django.template import Context

from config.shared.registry import PANELS, Panel
from contests.features.comments import changes
from contests.features.comments.admin import views as jury
from contests.features.comments.admin.unread import answer_notices, with_unread_answers
from contests.features.comments.site.notices import comment_notices
from contests.features.comments.threads import discussion_of
from contests.lines import LineNotes
from contests.models import ContestSubmission
from contests.models.comments import LineComment
from contests.registry import (
    ERASING,
    JURY_LINE_NOTES,
    NOTICES,
    STALE,
    TEAM_LINE_NOTES,
    Erasing,
)


def _thread(page: Context) -> dict[str, Any]:
    """Another feature can have notes at lines without a comment."""
    return {"thread": page["discussion"].thread_at(page["place"])}


@TEAM_LINE_NOTES.add
def _line_notes(_request: HttpRequest, sent: ContestSubmission) -> LineNotes:
    discussion = discussion_of(sent.id)
    return LineNotes(discussion.places, {"discussion": discussion, "most": changes.MAX_CHARACTERS})


PANELS.add(Panel("site/own news", "comments/site/notices.html", lambda page: {"notices": comment_notices(page["viewer"])}))
PANELS.add(Panel("site/submission head", "comments/site/assets.html"))
PANELS.add(Panel("site/above programs", "comments/site/unread.html"))
PANELS.add(Panel("site/below line", "comments/site/thread.html", _thread))

JURY_LINE_NOTES.add(jury.line_notes)
NOTICES.add(answer_notices)
PANELS.add(Panel("operators/submission head", "comments/operators/assets.html"))
PANELS.add(Panel("operators/submission", "comments/operators/answered.html"))
PANELS.add(Panel("operators/below line", "comments/operators/thread.html", _thread))
PANELS.add(Panel("operators/below program", "comments/operators/new.html"))
PANELS.add(
    Panel("operators/progress", "comments/operators/on_progress.html", lambda page: {"answered": with_unread_answers(page["contest"])})
)

# A comment needs a submission, so its team's pages are personal already.
STALE.add("""
    SELECT concat_ws('/', count(*), max(c.id), count(*) FILTER (WHERE c.is_read AND c."by" <> ''))
    FROM contests_linecomment c WHERE c.team_id = team.id
""")
ERASING.add(Erasing("comments", with_reset=lambda contest: LineComment.objects.filter(team__activity=contest).delete()))

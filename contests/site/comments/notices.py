"""Tell a team of the comments that it has not read."""

from dataclasses import dataclass
from uuid import UUID

from contests.comments.threads import Place, unread_comments
from contests.models import Assignment
from contests.site.viewer import Viewer


@dataclass(frozen=True, slots=True)
class CommentNotice:
    """A submission with unread comments. `place` and `comment` are those of the oldest."""

    submission: UUID
    letter: str
    place: Place
    comment: int


def comment_notices(viewer: Viewer) -> list[CommentNotice]:
    """Return one notice for each such submission whose page the team can open now."""
    if viewer.team is None:
        return []
    unread = list(unread_comments(viewer.team).values_list("id", "submission", "submission__lane", "file", "line"))
    if not unread:
        return []
    assignments = Assignment.objects.filter(round__activity=viewer.contest).select_related("round")
    letters = {one.lane_id: one.slug for one in assignments if viewer.access.shows(one.round, at=viewer.now)}
    notices: dict[UUID, CommentNotice] = {}
    for comment, submission, lane, file, line in unread:
        if lane in letters:
            notices.setdefault(submission, CommentNotice(submission, letters[lane], Place(file, line), comment))
    return list(notices.values())

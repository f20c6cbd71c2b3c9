"""Tell a team of the comments that it has not read."""

from dataclasses import dataclass
from uuid import UUID

from contests.features.comments.threads import unread_comments
from contests.lines import Place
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
    unread = unread_comments(viewer.team.id)
    if not unread:
        return []
    problems = {one.lane_id: one for one in viewer.problem_set.assignments}
    notices: dict[UUID, CommentNotice] = {}
    for comment in unread:
        problem = problems.get(comment.lane)  # type: ignore[attr-defined]
        if problem and viewer.access.shows_problem(problem, at=viewer.now):
            notice = CommentNotice(comment.submission_id, problem.slug, Place(comment.file, comment.line), comment.id)
            notices.setdefault(comment.submission_id, notice)
    return list(notices.values())

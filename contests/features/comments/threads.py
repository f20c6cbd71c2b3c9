"""Read comments: the threads of one submission, and what each side has not read yet."""

from dataclasses import dataclass, field
from uuid import UUID

from django.db.models import Count, F, Min, Q, QuerySet

from config.shared.prepared import Parameter, prepared
from contests.lines import Place
from contests.models import Activity
from contests.models.comments import LineComment

BY_TEAM = Q(by="")
BY_JURY = ~BY_TEAM
_UNREAD = Q(is_read=False, submission__deleted_at=None)


@dataclass(frozen=True, slots=True)
class Thread:
    """The comments at one line, oldest first."""

    place: Place
    comments: list[LineComment] = field(default_factory=list)

    def has_unread(self, *, answers: bool) -> bool:
        """Return True if one of the team's answers, or else of the jury's comments, is unread."""
        return any(comment.is_answer == answers and not comment.is_read for comment in self.comments)


@dataclass(frozen=True, slots=True)
class Discussion:
    """All threads of a submission. `newest` is the id of its last comment: a form tells with it what its reader has seen."""

    threads: list[Thread]
    newest: int

    def thread_at(self, place: Place) -> Thread | None:
        return next((thread for thread in self.threads if thread.place == place), None)

    @property
    def places(self) -> list[Place]:
        return [thread.place for thread in self.threads]

    @property
    def unread_by_team(self) -> list[Place]:
        """Return the lines with a comment that the team has not read."""
        return [thread.place for thread in self.threads if thread.has_unread(answers=False)]

    @property
    def unread_by_jury(self) -> list[Place]:
        """Return the lines with an answer that the jury has not read."""
        return [thread.place for thread in self.threads if thread.has_unread(answers=True)]


@dataclass(frozen=True, slots=True)
class UnreadAnswers:
    """A submission at which the team has answered, and how many of its answers the jury has not read."""

    team: UUID
    lane: UUID
    submission: UUID
    count: int


def discussion_of(submission: UUID) -> Discussion:
    """Return a submission's threads in the order of their lines."""
    threads: dict[Place, Thread] = {}
    newest = 0
    for comment in LineComment.objects.filter(submission=submission).order_by("file", "line", "id"):
        place = Place(comment.file, comment.line)
        threads.setdefault(place, Thread(place)).comments.append(comment)
        newest = max(newest, comment.id)
    return Discussion(list(threads.values()), newest)


@prepared
def unread_comments(team: Parameter) -> QuerySet[LineComment]:
    """Return the jury's comments that the team of this id has not read, oldest first. Each of its pages asks."""
    return LineComment.objects.filter(BY_JURY, _UNREAD, team=team).annotate(lane=F("submission__lane"))


def unread_answers(contest: Activity) -> list[UnreadAnswers]:
    """Return the submissions with answers that the jury has not read, the longest waiting first. One query."""
    answers = LineComment.objects.filter(BY_TEAM, _UNREAD, team__activity=contest)
    grouped = answers.values("team", "submission__lane", "submission").annotate(count=Count("id"), first=Min("id"))
    return [UnreadAnswers(row["team"], row["submission__lane"], row["submission"], row["count"]) for row in grouped.order_by("first")]

"""Write, answer and remove comments, and mark them as read. Every change takes the team's lock."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from uuid import UUID

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from config.shared.database import database_now, recent
from contests.errors import NothingSaid
from contests.features.comments.threads import BY_JURY, BY_TEAM
from contests.lines import Place, sharing
from contests.models import ContestSubmission, Participant
from contests.models.comments import LineComment
from judging.errors import NotFound, PayloadTooLarge, RateLimited, Unprocessable
from judging.files.file_responses import shown
from judging.models import Submission
from judging.notify import Concerns, announce
from judging.text import trimmed
from judging.transactions import one_transaction

MAX_CHARACTERS = 2000
MAX_AT_A_SUBMISSION = 100
"""For each side, so that a team cannot use up the jury's share."""
MAX_A_MINUTE = 20
"""For each side, at the submissions of one team."""


def comment(sent: ContestSubmission, place: Place, text: str, *, by: str, seen: int = 0) -> None:
    """Write the jury's comment at a line. The answers there, up to the id `seen`, are then read. Raises a Refusal."""
    _require_line(sent.submission, place)
    with _locked(sent) as team:
        _add(sent, team, place, text, by=by)
        _thread(sent, place).filter(BY_TEAM, id__lte=seen).update(is_read=True)


def answer(sent: ContestSubmission, place: Place, text: str, *, seen: int = 0) -> None:
    """Write the team's answer at a line that has a comment. The comments there, up to the id `seen`, are then read. Raises a Refusal."""
    with _locked(sent) as team:
        comments = _thread(sent, place).filter(BY_JURY)
        if not comments.exists():
            raise Unprocessable(_("There is no comment at this line. It may have been removed."))
        _add(sent, team, place, text, by="")
        comments.filter(id__lte=seen).update(is_read=True)


def mark_comments_read(sent: ContestSubmission, *, seen: int) -> None:
    """Remember that the team has read the jury's comments up to this id. Later ones were not on its page."""
    with _locked(sent):
        LineComment.objects.filter(BY_JURY, submission=sent.id, id__lte=seen).update(is_read=True)


def mark_answers_read(sent: ContestSubmission, *, seen: int) -> None:
    """Remember that the jury has read the team's answers up to this id."""
    with _locked(sent):
        LineComment.objects.filter(BY_TEAM, submission=sent.id, id__lte=seen).update(is_read=True)


def remove(sent: ContestSubmission, comment_id: int) -> Place:
    """Remove a comment or an answer, and return where it was. Answers go with the last comment at their line. Raises NotFound."""
    with _locked(sent):
        found = LineComment.objects.filter(submission=sent.id, id=comment_id).first()
        if found is None:
            raise NotFound
        place = Place(found.file, found.line)
        found.delete()
        thread = _thread(sent, place)
        if not thread.filter(BY_JURY).exists():
            thread.delete()
    return place


@contextmanager
def _locked(sent: ContestSubmission) -> Iterator[UUID]:
    """Lock the team in a transaction, and tell its open pages at the commit. Raises NotFound if it or the submission is gone."""
    with one_transaction():
        team = Participant.objects.select_for_update(no_key=True).filter(id__in=[sent.team_id]).first()  # type: ignore[misc]
        if team is None or not Submission.objects.filter(id=sent.id, deleted_at=None).exists():
            raise NotFound
        yield team.id
        announce(Concerns(team.id))


def _thread(sent: ContestSubmission, place: Place) -> QuerySet[LineComment]:
    return LineComment.objects.filter(submission=sent.id, file=place.file, line=place.line)


def _require_line(submission: Submission, place: Place) -> None:
    """Refuse a line that the jury's page does not show: the jury could not read the thread there."""
    files = list(submission.files.select_related("file"))
    if not 1 <= place.file <= len(files):
        raise Unprocessable("This submission has no such file.")
    source = shown(files[place.file - 1].file, sharing(place.file, len(files)))
    lines = len(source.text.lines) if source.text else 0
    if not 1 <= place.line <= lines:
        raise Unprocessable(f"There is no line {place.line}. The page shows {lines} of this file.")


def _add(sent: ContestSubmission, team: UUID, place: Place, typed: str, *, by: str) -> None:
    text = trimmed(typed)
    if not text:
        raise NothingSaid(_("The text is empty."))
    if len(text) > MAX_CHARACTERS:
        raise PayloadTooLarge(_("The text is too long. The limit is %(most)d characters.") % {"most": MAX_CHARACTERS})
    last = _thread(sent, place).last()
    if last and (last.by, last.text) == (by, text):
        return  # a double click, or a form that was sent again

    now = database_now()
    of_this_side = LineComment.objects.filter(BY_JURY if by else BY_TEAM, team=team)
    if of_this_side.filter(submission=sent.id).count() >= MAX_AT_A_SUBMISSION:
        raise Unprocessable(_("You cannot write more than %(most)d times at one submission.") % {"most": MAX_AT_A_SUBMISSION})
    if of_this_side.filter(recent("written_at", timedelta(minutes=1), now=now)).count() >= MAX_A_MINUTE:
        raise RateLimited(_("You have written too often. Wait a minute, then send this once more."))
    LineComment.objects.create(submission_id=sent.id, team_id=team, file=place.file, line=place.line, text=text, by=by, written_at=now)

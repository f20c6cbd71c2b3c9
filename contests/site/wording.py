"""The words of a class and of an olympiad. A text names them by placeholders: "No $teams yet." reads "No pupils yet." in a class.

Only texts of our own source come here, before any name is filled in. The result is then translated as a whole sentence.
"""

from collections.abc import Mapping

from django.utils.translation import gettext

from config.shared.words import USUAL_WORDS, filled, with_capitals
from contests.models import Activity
from contests.models.options import ContestKind, kind_of

CLASS_WORDS = {
    "team": "pupil",
    "teams": "pupils",
    "jury": "teacher",
    "organisers": "teacher",
    "contest": "class",
    "contests": "classes",
    "part": "week",
    "parts": "weeks",
    "clarification": "question",
    "clarifications": "questions",
    "your_team": "you",
    "team_name": "name",
    "team_or_affiliation": "name",
}
OLYMPIAD_WORDS = {
    "team": "contestant",
    "teams": "contestants",
    "your_team": "you",
    "team_name": "name",
    "team_or_affiliation": "name or affiliation",
}
WORDS: Mapping[str, Mapping[str, str]] = {
    ContestKind.UNSTATED: USUAL_WORDS,
    ContestKind.ICPC: USUAL_WORDS,
    ContestKind.OLYMPIAD: USUAL_WORDS | with_capitals(OLYMPIAD_WORDS),
    ContestKind.CLASS: USUAL_WORDS | with_capitals(CLASS_WORDS),
}
"""By the kind of a contest."""


def worded(text: str, contest: Activity | None) -> str:
    """Return an operators' text in this contest's words. The text must hold nothing that a user typed."""
    if "$" not in text:
        return text  # The kind can cost a query.
    return filled(text, WORDS[kind_of(contest)])


def translated(text: str, contest: Activity | None) -> str:
    """Return a text that is marked with `gettext_noop`, in the words of this contest and in the reader's language."""
    return gettext(worded(text, contest))

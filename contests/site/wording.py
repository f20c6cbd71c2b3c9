"""The words of a class. Every text is written once, for a contest, and a class reads it with pupils and a teacher.

Only texts of our own source come here, before any name is filled in. A class's text is then translated as a whole sentence.
"""

import re
from functools import lru_cache

from django.utils.translation import gettext

from contests.models import Activity
from contests.models.options import is_class

CLASS_WORDS = {
    "team": "pupil",
    "teams": "pupils",
    "jury": "teacher",
    "contest": "class",
    "clarification": "question",
    "clarifications": "questions",
    # Phrases that would be wrong word by word.
    "your team": "you",
    "all contests": "all classes",
    "team name": "name",
    "team or affiliation": "name",
    "import contest package": "import class package",
    # Names that mean the same in a class.
    "contest api": "contest API",
    "contest package": "contest package",
    "contest system": "contest system",
    "contest systems": "contest systems",
}
_LONGEST_FIRST = "|".join(sorted(CLASS_WORDS, key=len, reverse=True))
# Not the name of a placeholder, as in %(team)s or {team}, nor that of a file, as in contest.yaml.
_WORD = re.compile(rf"(?<!%\()(?<!\{{)\b(?:{_LONGEST_FIRST})\b(?!\.\w)", re.IGNORECASE)
# Neither "takes part" nor "a part of a program", nor a placeholder.
_PART = re.compile(r"(?<!take )(?<!takes )(?<!taking )(?<!took )(?<!took no )(?<![({])\b[Pp]art(?=s?\b(?! of\b))")
_WEEK = {"part": "week", "Part": "Week"}


@lru_cache(maxsize=2000)
def class_text(text: str) -> str:
    """Return an English text of our source as a class reads it."""
    return _WORD.sub(_class_word, text)


def _class_word(found: re.Match[str]) -> str:
    word = CLASS_WORDS[found[0].lower()]
    if found[0][0].isupper():
        return word[0].upper() + word[1:]
    return word


def worded(text: str, contest: Activity | None) -> str:
    """Return an operators' text in this contest's words. A class's parts are weeks. The text must hold nothing that a user typed."""
    return _by_kind(text, _with_weeks(class_text(text)), contest)


def _with_weeks(text: str) -> str:
    return _PART.sub(lambda found: _WEEK[found[0]], text)


def _by_kind(text: str, in_a_class: str, contest: Activity | None) -> str:
    # The comparison comes first, because the kind can cost a query.
    if in_a_class != text and is_class(contest):
        return in_a_class
    return text


def translated(text: str, contest: Activity | None) -> str:
    """Return a text that is marked with `gettext_noop`, in the words of this contest and in the reader's language."""
    return gettext(_by_kind(text, class_text(text), contest))

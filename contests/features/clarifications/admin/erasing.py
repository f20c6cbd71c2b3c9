"""When a team is erased, the others go on reading what the jury answered to all. The jury decides which question stands above it."""

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from django import forms
from django.contrib.auth.models import User
from django.db.models import QuerySet
from django.utils.html import format_html
from django.utils.text import Truncator

from contests.features.clarifications.admin.answering import TypedText
from contests.features.clarifications.admin.overview import ANSWER
from contests.models import Clarification, Participant
from judging.text import many

FIELD_PREFIX = "question_"
NAME_PART = re.compile(r"[^\W\d_]{3,}")
"""Shorter words and numbers, as in "Team A 2", stand in many questions without naming anybody."""
NO_NAMES = {"and", "team", "the"}


def _answers_to_all(teams: Collection[Participant]) -> QuerySet[Clarification]:
    return Clarification.objects.filter(team__in=teams, to_all=True)


def what_stays(teams: Collection[Participant]) -> Iterator[str]:
    if answers := _answers_to_all(teams).count():
        yield f"{many(answers, 'answer')} to everybody. A question stays only if it stands in a field below"


def question_fields(teams: Collection[Participant], operator: User) -> Iterator[tuple[str, forms.Field]]:
    """Yield a field for each question that all teams read. It offers the question, unless that names the team."""
    if not operator.has_perm(ANSWER):
        return
    for row in _answers_to_all(teams).select_related("team__user").order_by("asked_at"):
        field = TypedText(required=False, label=f"Question for the answer “{Truncator(row.answer).chars(80)}”")
        del field.widget.attrs["autofocus"]
        if _names_asker(row):
            field.help_text = format_html("This question may name who asked, so word it anew: {}", row.question)
        else:
            field.initial = row.question
            field.help_text = "Everybody goes on reading this. Take out what is personal, or empty the field."
        yield f"{FIELD_PREFIX}{row.id}", field


def _names_asker(row: Clarification) -> bool:
    assert row.team is not None
    names = f"{row.team.name} {row.team.user.get_username()} {row.team.user.get_full_name()}"
    parts = set(NAME_PART.findall(names.casefold())) - NO_NAMES
    if len(row.team.name) > 1:
        parts.add(row.team.name.casefold())
    # A name can have an ending, and some scripts put no space before it.
    return any(re.search(f"(?<![a-z]){re.escape(part)}", row.question.casefold()) for part in parts)


def keep_answers_to_all(teams: Collection[Participant]) -> None:
    _answers_to_all(teams).update(team=None, question="")


def reword_questions(values: Mapping[str, Any]) -> None:
    for name, question in values.items():
        if name.startswith(FIELD_PREFIX):
            Clarification.objects.filter(id=name.removeprefix(FIELD_PREFIX), team=None).update(question=question)

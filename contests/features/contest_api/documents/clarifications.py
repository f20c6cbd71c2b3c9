"""Clarifications. A row is up to two objects: the question, and the answer with an `a` after the same id."""

from collections.abc import Iterator
from datetime import datetime

from contests.features.clarifications.questions import for_all
from contests.features.contest_api.formats import Document, abstime, without_nulls
from contests.features.contest_api.view import ANY_TEAM, Item, View
from contests.models import Clarification

TYPE = "clarifications"


def clarification_items(view: View) -> Iterator[Item]:
    rows = Clarification.objects.filter(activity=view.contest).order_by("id")
    shared = rows.filter(to_all=True) if view.audience.is_jury else rows.filter(for_all(view.timetable, ANY_TEAM))
    # An announcement can give a problem away.
    readable = set() if view.access.is_outside else set(shared.values_list("id", flat=True))
    for row in rows:
        is_known = row.team_id in view.setup.team_ids
        if is_known:
            readers = (None, False) if view.audience.is_jury else (row.team_id, True)
            yield from (Item(TYPE, data, *readers) for data in conversation(view, row))
        is_shared = row.id in readable and (row.about_id is None or _problem_id(view, row))
        if is_shared and row.answered_at and not (is_known and view.audience.is_jury):
            quote = "".join(f"> {line}\n" for line in row.question.splitlines())
            yield Item(TYPE, _message(view, row, "a", f"{quote}\n{row.answer}".lstrip(), row.answered_at), row.team_id)


def conversation(view: View, row: Clarification) -> Iterator[Document]:
    """Yield the question and the answer as the jury and the team see them."""
    team = view.setup.team_ids.get(row.team_id) if row.team_id else None
    if row.question:
        yield _message(view, row, "", row.question, row.asked_at, from_team_id=team)
    if row.answered_at:
        receivers, question = None if row.to_all else [team], row.id.hex if row.question else None
        yield _message(view, row, "a", row.answer, row.answered_at, to_team_ids=receivers, reply_to_id=question)


def _problem_id(view: View, row: Clarification) -> str | None:
    return next((problem.id for problem in view.problems.values() if problem.task.id == row.about_id), None)


def _message(view: View, row: Clarification, suffix: str, text: str, at: datetime, **members: object) -> Document:
    times = {"time": abstime(at), "contest_time": view.setup.contest_time(at)}
    return without_nulls(id=f"{row.id.hex}{suffix}", text=text, problem_id=_problem_id(view, row), **times, **members)

"""POST of a submission, as the standard's JSON or as the form of DOMjudge's submit client."""

import base64
import json
from dataclasses import dataclass
from pathlib import PurePath
from typing import Any, Literal

from django.conf import settings
from msgspec import Struct
from rest_framework.request import Request

from contests.api.multipart import boundary_of
from contests.api.new_submission import checked_sources, form_of, text_of
from contests.features.contest_api.archives import unzipped
from contests.features.contest_api.base import MAX_BODY_BYTES, read_json
from contests.features.contest_api.documents.submissions import submission
from contests.features.contest_api.formats import Document
from contests.features.contest_api.readers import Reader
from contests.features.contest_api.view import View
from contests.models import ContestSubmission, Participant
from contests.problems.offered import ANSWERS, offered
from contests.scoreboard.board import assignments_of
from contests.submissions.sources import Source, require_answers, require_readable, store_sources
from contests.submissions.submit import admit, admit_language, arrival, submit
from judging.api.base import note_commit
from judging.errors import MalformedRequest, NotAllowed


class Archive(Struct):
    """A ZIP in base64."""

    data: str
    mime: Literal["application/zip"] | None = None


class NewSubmission(Struct, forbid_unknown_fields=True):
    """The JSON body. The server decides the id and the time."""

    problem_id: str
    language_id: str
    files: tuple[Archive]
    team_id: str | None = None
    entry_point: str | None = None
    reaction: Any = None


@dataclass(frozen=True, slots=True)
class Program:
    """A submitted program, read from the JSON or the multipart request."""

    problem: str
    language: str
    entry_point: str
    team: str
    sources: list[Source]


def max_body_bytes() -> int:
    """Return the size of the largest program in base64, with line breaks and the rest of the body."""
    return int(settings.LIMITS.submission_bytes * 1.4) + MAX_BODY_BYTES


def post_submission(view: View, reader: Reader, request: Request) -> Document:
    """Return the new object. Raises a Refusal."""
    assert reader.team is not None
    at, team = arrival(request.META), Participant.objects.select_related("activity").get(id=reader.team)
    program = _from_form(request) if boundary_of(request.META.get("CONTENT_TYPE", "")) else _from_json(request)
    if program.team not in ("", view.setup.team_ids[team.id]):
        raise NotAllowed("team_id: This login is not that team's.")
    if not view.access.problems:
        raise NotAllowed("The contest has not started for this team.")
    task = assignments_of(view.contest).get(id=view.problem(program.problem).task.id)
    languages = [language.id for language in offered(view.contest)]
    if program.language not in (*languages, ANSWERS.id):
        raise MalformedRequest(f"language_id: The contest takes {', '.join(languages)}.")
    sources = _entry_point_first(checked_sources(program.sources), program.entry_point)
    require_readable(sources, problem_type=task.problem.problem_type)
    require_answers(sources, task)
    props = json.dumps({"type": task.problem.problem_type, "language": program.language}, separators=(",", ":"))
    admit(team, task, key=None, at=at)
    admit_language(team, task, props=props, key=None)
    receipt = submit(team, task, files=store_sources(sources, team=team.id), props=props, key=None, at=at)
    note_commit(request)
    return submission(view, ContestSubmission.objects.get(id=receipt.submission))


def _from_json(request: Request) -> Program:
    new = read_json(request, NewSubmission, most_bytes=max_body_bytes())
    try:
        content = base64.b64decode("".join(new.files[0].data.split()), validate=True)
    except ValueError:
        raise MalformedRequest("files: The data is not base64.") from None
    sources = [Source("answers.zip", content)] if new.language_id == ANSWERS.id else unzipped(content)
    return Program(new.problem_id, new.language_id, new.entry_point or "", new.team_id or "", sources)


def _from_form(request: Request) -> Program:
    form = form_of(request)
    problem, language = (text_of(form, name) or text_of(form, f"{name}_id") for name in ("problem", "language"))
    sources = [Source(part.file_name or "", part.content) for part in form if part.name in ("code[]", "code")]
    return Program(problem, language, text_of(form, "entry_point"), text_of(form, "team_id"), sources)


def _entry_point_first(sources: list[Source], entry_point: str) -> list[Source]:
    """The runner starts the first file. An entry point names it, or a class such as `pkg.Main` or `MainKt`."""
    stem = entry_point.rpartition(".")[2].removesuffix("Kt").lower()
    return sorted(sources, key=lambda source: (source.name != entry_point, PurePath(source.name).stem.lower() != stem))

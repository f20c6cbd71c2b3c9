"""The views of the Contest API."""

from typing import Any

from django.contrib.auth.models import User
from django.core.files.storage import default_storage
from django.http import FileResponse, HttpResponse, HttpResponseBase, StreamingHttpResponse
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.registry import HELD_ANSWER
from contests.features.contest_api import queries
from contests.features.contest_api.archives import zipped
from contests.features.contest_api.base import ContestApiView, read_json
from contests.features.contest_api.documents import access, contest, ranking, submissions, teams
from contests.features.contest_api.feed.open_feeds import HeldFeed
from contests.features.contest_api.feed.pages import Cursor, cursor_of, read_all
from contests.features.contest_api.feed.update import feed_of, update
from contests.features.contest_api.formats import Document
from contests.features.contest_api.readers import contests_of, operated_with
from contests.features.contest_api.setup import ProblemEntry
from contests.features.contest_api.writing.clarifications import NewClarification, post_clarification
from contests.features.contest_api.writing.submissions import post_submission
from contests.features.contest_api.writing.times import ContestPatch, patch_contest
from contests.models import ApiKey, KeyRole
from contests.problems.statements.cache import ROOT, Download
from contests.problems.statements.contents import extract_again
from contests.scoreboard.board import rules_of
from contests.site.confinement import is_submit_client
from contests.visibility.access import clock_start
from judging.api.base import note_commit
from judging.errors import MalformedRequest, NotFound
from judging.files import open_file
from judging.models import ApiToken
from judging.transactions import joint_transaction

NDJSON = "application/x-ndjson"


class Contests(ContestApiView):
    """The API itself and its contests."""

    def information(self, request: Request) -> HttpResponse:
        return Response(self.version.information)

    def list(self, request: Request) -> HttpResponse:
        found = []
        is_jury = isinstance(self.login, ApiKey) and self.login.role != KeyRole.PUBLIC
        operated = set(operated_with(self.login)) if isinstance(self.login, ApiToken) else set()
        for row in contests_of(self.login):
            sees_teams = is_jury or row in operated or not row.scoreboard_hidden
            has_guests = sees_teams and row.participants.filter(ranked=False, disqualification=None).exists()
            data = contest.contest_document(row, rules_of(row, clock_start(row)), has_guests=has_guests)
            data = self.version.translated("contest", data)
            found.append(_with_short_name(data) if isinstance(self.login, User) else data)
        return Response(found)

    def retrieve(self, request: Request, slug: str) -> HttpResponse:
        return self.answer("contest", contest.contest(self.view))

    def partial_update(self, request: Request, slug: str) -> HttpResponse:
        self.reader.require("contest_start")
        is_told = patch_contest(self.reader, slug, read_json(request, ContestPatch))
        note_commit(request)
        return self.retrieve(request, slug) if is_told else Response(status=204)

    def access(self, request: Request, slug: str) -> HttpResponse:
        return Response(access.access(self.view, self.reader, self.version))

    def account(self, request: Request, slug: str) -> HttpResponse:
        return Response(access.account(self.view, self.reader))

    def state(self, request: Request, slug: str) -> HttpResponse:
        return Response(contest.state(self.view))

    def scoreboard(self, request: Request, slug: str) -> HttpResponse:
        return self.answer("scoreboard", ranking.scoreboard(self.view, request.query_params.get("group_id", "")))

    def unknown(self, request: Request, **_: Any) -> HttpResponse:
        raise NotFound("There is nothing at this address.")


def _with_short_name(data: Document) -> Document:
    """DOMjudge's submit client needs this member, which the standard does not have."""
    return data | {"shortname": data["id"]}


class Collections(ContestApiView):
    """Teams, problems, submissions and all other lists."""

    def list(self, request: Request, slug: str, kind: str) -> HttpResponse:
        filters = {name: value for name, value in request.query_params.dict().items() if name.endswith("_id")}
        view = self.view
        if is_submit_client(request._request):
            return Response(queries.for_submit_client(view, self.reader, kind, filters, version=self.version))
        return Response(queries.collection(view, self.reader, kind, filters, version=self.version))

    def retrieve(self, request: Request, slug: str, kind: str, code: str) -> HttpResponse:
        view = self.view
        if not is_submit_client(request._request):
            return self.answer(kind, queries.element(view, self.reader, kind, code))
        for found in queries.for_submit_client(view, self.reader, kind, {"id": code}, version=self.version):
            return Response(found)
        raise NotFound

    def create(self, request: Request, slug: str, kind: str) -> HttpResponse:
        if kind == "submissions":
            self.reader.require("team_submit")
            return self.created(kind, post_submission(self.view, self.reader, request))
        self.reader.require("post_clar")
        new, view = read_json(request, NewClarification), self.view
        with joint_transaction():
            return self.created(kind, post_clarification(view, self.reader, new))


class Files(ContestApiView):
    """The files that documents refer to."""

    def sources(self, request: Request, slug: str, code: str) -> HttpResponse:
        found = submissions.submissions_in(self.view).filter(number=int(code), team__isnull=False).only("team").first()
        if found is None or not (self.reader.audience.is_jury or found.team_id == self.reader.team):
            raise NotFound
        return HttpResponse(zipped(found.id), content_type="application/zip")

    def statement(self, request: Request, slug: str, code: str, name: str) -> FileResponse:
        problem = self._problem(code)
        return _download(problem, problem.pdfs.get(name), name, "application/pdf")

    def attachment(self, request: Request, slug: str, code: str, name: str) -> FileResponse:
        problem = self._problem(code)
        file = next((file for file in problem.statement.attachments if file.name == name), None)
        return _download(problem, file, name, "application/octet-stream")

    def logo(self, request: Request, slug: str, code: str) -> FileResponse:
        file = teams.logos(self.view).get(code)
        if file is None:
            raise NotFound
        return FileResponse(open_file(file), content_type="image/png")

    def _problem(self, code: str) -> ProblemEntry:
        for problem in self.view.problems.values():
            if problem.id == code:
                return problem
        raise NotFound


def _download(problem: ProblemEntry, file: Download | None, name: str, mime: str) -> FileResponse:
    """A file that the storage has lost is taken from the package again. Raises NotFound."""
    try:
        if file and file.path.startswith(ROOT) and not default_storage.exists(file.path):
            extract_again(problem.statement)
        if file:
            return FileResponse(default_storage.open(file.path), content_type=mime, as_attachment=True, filename=name)
    except FileNotFoundError:
        pass
    raise NotFound


class Feed(ContestApiView):
    """The event feed. Under a server that cannot keep it open, it ends after what there is."""

    def retrieve(self, request: Request, slug: str) -> HttpResponseBase:
        reader, query = self.reader, request.query_params
        # DOMjudge sends its token under both names.
        if "since_id" in query and not query.get("since_token"):
            raise MalformedRequest("since_id belongs to an older version of the standard. Use since_token.")
        feed = feed_of(reader.contest, reader.audience)
        cursor = cursor_of(query["since_token"], feed, reader.team) if query.get("since_token") else Cursor()
        subscriptions = request.META.get("asgi.scope", {}).get(HELD_ANSWER)
        if subscriptions is None or request.method != "GET":
            lines = read_all(update(feed.id, reader.audience), cursor, reader.team, self.version)
            return StreamingHttpResponse(lines, content_type=NDJSON)
        stays_open = query.get("stream", "").lower() not in ("false", "0")
        subscriptions.append(HeldFeed(feed.id, reader, cursor, stays_open=stays_open, version=self.version))
        return HttpResponse(content_type=NDJSON, headers={"X-Accel-Buffering": "no"})

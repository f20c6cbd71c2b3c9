"""A tiny site behind the real front: a queue of one table, served by gunicorn in a process of its own."""

import io
import json
import math
import os
import sys
import time
from datetime import timedelta
from uuid import UUID, uuid4

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import connection, transaction
from django.http import (
    FileResponse,
    HttpRequest,
    HttpResponse,
    HttpResponseBase,
    HttpResponseNotModified,
    JsonResponse,
    StreamingHttpResponse,
)
from django.urls import path
from psycopg.conninfo import conninfo_to_dict

from config.operations.server.app import Application
from config.operations.server.transfers import Client
from config.operations.server.uvicorn_http import Connection
from config.operations.server.wsgi_stream import send_whole
from config.shared.registry import SERVICES
from contests.serving.shared_pages import SharedPages
from judging.notify import Everyone, Fits, Judged, Poll, Work, announce

given = conninfo_to_dict(os.environ["DATABASE_URL"])
settings.configure(
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    SECRET_KEY="of a test",
    DATABASES={
        "default": {
            "ENGINE": "django.db.backends.postgresql",
            "NAME": given.pop("dbname"),
            "OPTIONS": {"pool": {"min_size": 1, "max_size": 16, "num_workers": 1}, **given, "application_name": "site"},
        }
    },
    DATA_UPLOAD_MAX_MEMORY_SIZE=2**20,
    TICKER_SECONDS=0.3,
    FOR_RUNNERS=False,
    WORKER_DELAY_SECONDS=None,
    PROXIES=0,
    HTTPS_PORT=0,
    SERVER_THREADS={"calls": 7, "again": 3, "files": 2, "pages": 3, "logins": 1},
)

# Whoever stands still is cut off sooner than in an installation.
Connection.patience_seconds = 1.5

TAG = '"of the page"'

TAKE = """
DELETE FROM fake_job WHERE id = (SELECT id FROM fake_job WHERE kind = ANY(%s) ORDER BY at LIMIT 1 FOR UPDATE SKIP LOCKED)
RETURNING id
"""


def client_of(environ) -> Client | None:
    """Whoever names itself is believed."""
    name = environ.get("HTTP_AUTHORIZATION")
    return Client(name, 128 * 2**20) if name else None


def newcomers(contest, sessions) -> list[str | None]:
    """Nobody is one here: tests/contests/site/test_newcomers.py has real teams."""
    return [None for _ in sessions]


def _rows(sql, *values):
    with connection.cursor() as cursor:
        cursor.execute(sql, values)
        return cursor.fetchall() if cursor.description else []


def _count(name):
    _rows("INSERT INTO fake_count VALUES (%s, 1) ON CONFLICT (name) DO UPDATE SET value = fake_count.value + 1", name)


def _hold() -> None:
    """Keep the thread until the test lets go."""
    while not _rows("SELECT 1 FROM fake_count WHERE name = 'let go'"):
        time.sleep(0.01)


def claim(request: HttpRequest) -> HttpResponse:
    """A claim: `kinds`, `waitSeconds`, and what the tests steer: `held` in the poll, `ends_at` for the token."""
    asked = json.loads(request.body or b"{}")
    poll = Poll.of(request.META)
    _count("polls")
    if _rows("SELECT 1 FROM fake_count WHERE name = 'closed'"):
        return HttpResponse(status=403)
    if asked.get("ends_at", math.inf) <= time.time():
        return HttpResponse(status=401)
    taken = _rows(TAKE, asked.get("kinds", ["a"]))
    if asked.get("held"):
        _hold()
    poll.wait_seconds = asked.get("waitSeconds")
    poll.until = asked["ends_at"] - time.time() if "ends_at" in asked else None
    if not taken:
        poll.fits = Fits(frozenset(asked.get("kinds", ["a"])), external=False, pools=frozenset({"default"}))
        return HttpResponse(status=204)
    poll.delivery = (taken[0][0], uuid4())
    return JsonResponse({"job": str(taken[0][0]), "note": asked.get("note")})


def enqueue(request: HttpRequest, kind: str) -> HttpResponse:
    """Add jobs: `?n=` of them in one transaction, announced once; `?quiet` not at all."""
    with transaction.atomic():
        for _ in range(int(request.GET.get("n", 1))):
            _rows("INSERT INTO fake_job (id, kind) VALUES (%s, %s)", uuid4(), kind)
        if "quiet" not in request.GET:
            announce(Work(kind, False, frozenset({"default"})))
    return HttpResponse(status=201)


def submission(request: HttpRequest, pk: UUID) -> HttpResponse:
    """A submission's document, which may be awaited."""
    poll = Poll.of(request.META)
    judged = _rows("SELECT judged FROM fake_submission WHERE id = %s", pk)[0][0]
    if not judged:
        poll.awaiting = pk
        poll.wait_seconds = float(request.GET.get("waitSeconds", 0))
    return JsonResponse({"judged": judged, "at": time.time()})


def judge(request: HttpRequest, pk: UUID) -> HttpResponse:
    """Give the verdict."""
    with transaction.atomic():
        _rows("UPDATE fake_submission SET judged = true WHERE id = %s", pk)
        announce(Judged(pk))
    return HttpResponse(status=204)


def close(request: HttpRequest) -> HttpResponse:
    """From now on every claim is refused."""
    with transaction.atomic():
        _count("closed")
        announce(Everyone())
    return HttpResponse(status=204)


def upload(request: HttpRequest) -> HttpResponse:
    """Count the bytes that come, a block at a time."""
    _count("uploads")
    size = 0
    while block := request.read(2**16):
        size += len(block)
    return JsonResponse({"size": size})


def refuse(request: HttpRequest) -> HttpResponse:
    """Answer without reading."""
    return HttpResponse(status=401)


def endless(request: HttpRequest) -> HttpResponseBase:
    """A stream that ends only with its reader."""

    def blocks():
        sent = 0
        try:
            while True:
                yield bytes(2**16)
                sent += 1
        finally:
            _count("ended")
            _rows("INSERT INTO fake_count VALUES ('blocks', %s) ON CONFLICT (name) DO UPDATE SET value = excluded.value", sent)

    return StreamingHttpResponse(blocks())


def echo(request: HttpRequest) -> HttpResponse:
    """Answer with the body and with what became of the request line."""
    return JsonResponse({"body": request.body.decode(), "path": request.path, "spoofed": request.META.get("HTTP_X_ROLE")})


def waiting(request: HttpRequest) -> HttpResponse:
    """Return how many requests wait in this process. This address has threads of its own, which no test holds."""
    process = application._process
    assert process is not None
    return JsonResponse({"process": os.getpid(), "waiting": len(process.hub.index)})


def patience(request: HttpRequest) -> HttpResponse:
    """Set how long a new connection may stand still."""
    Connection.patience_seconds = float(request.GET["seconds"])
    return HttpResponse()


def address(request: HttpRequest) -> HttpResponse:
    """Answer whose request this is, and from now on expect so many proxies."""
    settings.PROXIES = int(request.GET.get("proxies", settings.PROXIES))
    return JsonResponse({"client": request.META.get("REMOTE_ADDR")})


def download(request: HttpRequest) -> HttpResponseBase:
    """As many zero bytes as asked, streamed."""
    return FileResponse(io.BytesIO(bytes(int(request.GET["size"]))), content_type="application/octet-stream")


def pieces(request: HttpRequest) -> HttpResponseBase:
    """A stream that asks the database for each of its pieces."""
    return StreamingHttpResponse(_rows("SELECT %s::text", number)[0][0] for number in range(int(request.GET["n"])))


def slow(request: HttpRequest) -> HttpResponse:
    """A page that takes its time, or as long as the test holds it, and counts its visitors."""
    _count("slow")
    if "held" in request.GET:
        _hold()
    time.sleep(float(request.GET.get("seconds", 0)))
    return HttpResponse("done")


def login(request: HttpRequest) -> HttpResponse:
    """A login, which takes as long as hashing a password."""
    _count("logins")
    return slow(request)


def page(request: HttpRequest, rest: str) -> HttpResponse:
    """A page of a contest: it says what it was told of the request, and is long."""
    _count("pages")
    until = time.thread_time() + float(request.GET.get("seconds", 0))
    while time.thread_time() < until:
        pass
    if request.headers.get("If-None-Match") == TAG:
        return HttpResponseNotModified(headers={"ETag": TAG})
    hidden = "hidden" if _rows("SELECT 1 FROM fake_count WHERE name = 'hidden'") else "visible"
    response = HttpResponse(f"{hidden} {dict(request.headers)}" + " " * 5000, headers={"ETag": TAG})
    if rest == "new":
        response.set_cookie("number", str(uuid4()))
    return response


def turn(request: HttpRequest) -> HttpResponse:
    """Return the longest time that one thread may keep the interpreter from the others."""
    return JsonResponse({"seconds": sys.getswitchinterval()})


def sweep_if_due(every: timedelta) -> None:
    """The ticker's verb."""
    _count("sweeps")
    if _rows("SELECT 1 FROM fake_count WHERE name = 'failing'"):
        raise RuntimeError("a sweep that fails, as the test wants")


def undo_delivery(job: UUID, *, token: UUID) -> None:
    """Put the job back as its first, and wake."""
    with transaction.atomic():
        _rows("INSERT INTO fake_job VALUES (%s, 'a', now() - interval '1 hour')", job)
        _count("undone")
        announce(Work("a", False, frozenset({"default"})))


urlpatterns = [
    path("api/v1/runner/jobs/claim", claim),
    path("api/v1/runner/files", upload),
    path("api/v1/runner/files/refuse", refuse),
    path("api/v1/runner/files/zeros", download),
    path("api/v1/runner/files/endless", endless),
    path("api/v1/runner/echo", echo),
    path("api/v1/submissions/<uuid:pk>", submission),
    path("api/v1/submissions/<uuid:pk>/judge", judge),
    path("enqueue/<kind>", enqueue),
    path("close", close),
    path("address", address),
    path("patience", patience),
    path("api/v1/health/waiting", waiting),
    path("echo/<path:rest>", lambda request, rest: echo(request)),
    path("pieces", pieces),
    path("slow", slow),
    path("login", login),
    path("turn", turn),
    path("contests/cup/submit", slow),
    path("contests/cup/<rest>", page),
]


@SERVICES.add
def shared_pages(process):
    pages = SharedPages(process.app, process.pools.shared, newcomers=newcomers, updates=process.updates)

    async def serve(scope, receive, send):
        page = None if process.admission.refuses_at_once(scope) else await pages.answer(scope)
        if page:
            await send_whole(page, send)
        return page is not None

    return serve


application = Application(
    get_wsgi_application(),
    client_of="tests.config.server.site.client_of",
    sweep="tests.config.server.site.sweep_if_due",
    undo="tests.config.server.site.undo_delivery",
)

"""A foreign organization cannot tell an id, a key or a lease that exists from a made-up one.

Every address with an id in it stands here, except for the admin site's, which are in tests/contests/admin/test_foreign.py.
"""

import hashlib
import itertools
import json
from uuid import uuid4

import pytest
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext

from contests.models import Drop
from judging import queue, rejudging
from judging.channel import tokens
from judging.models import Toolchain
from judging.notify import Poll
from tests import factories
from tests.factories import UserFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.pages.routes import routes_below
from tests.support.scenes import houses
from tests.support.scenes.contests import program
from tests.support.scenes.houses import ROLES, House
from tests.support.services.webhooks import some_message

pytestmark = pytest.mark.django_db(transaction=True)

# Each address with what may be asked there. {ours:…} is known to the caller, the others are theirs or made up.
DOORS = {
    "api/v1/activities/<slug:slug>": ["GET {slug}", "PATCH {slug}", "DELETE {slug}"],
    "api/v1/activities/<slug:slug>/end": ["POST {slug}/end"],
    "api/v1/activities/<slug:slug>/judging": ["GET {slug}/judging"],
    "api/v1/activities/<slug:slug>/languages": ["GET {slug}/languages"],
    "api/v1/activities/<slug:slug>/ranking": ["GET {slug}/ranking"],
    "api/v1/activities/<slug:slug>/problems": ["GET {slug}/problems"],
    "api/v1/activities/<slug:slug>/problems/<slug:problem>": [
        "GET {slug}/problems/A",
        "PATCH {slug}/problems/A",
        "GET ours-cup/problems/{problem}",
    ],
    "api/v1/activities/<slug:slug>/problems/<slug:problem>/check": ["POST {slug}/problems/A/check"],
    "api/v1/activities/<slug:slug>/rejudgings": ["POST {slug}/rejudgings"],
    "api/v1/activities/<slug:slug>/rejudgings/<uuid:batch>": ["GET {slug}/rejudgings/{batch}", "GET ours-cup/rejudgings/{batch}"],
    "api/v1/activities/<slug:slug>/rejudgings/<uuid:batch>/apply": ["POST ours-cup/rejudgings/{batch}/apply"],
    "api/v1/activities/<slug:slug>/rejudgings/<uuid:batch>/discard": ["POST ours-cup/rejudgings/{batch}/discard"],
    "api/v1/activities/<slug:slug>/runs": ["POST {slug}/runs"],
    "api/v1/activities/<slug:slug>/runs/<uuid:run>": ["GET {slug}/runs/{submission}", "GET ours-cup/runs/{submission}"],
    "api/v1/activities/<slug:slug>/teams/<uuid:team>/runs": ["POST {slug}/teams/{team}/runs", "POST ours-cup/teams/{team}/runs"],
    "api/v1/activities/<slug:slug>/teams/<uuid:team>/runs/<uuid:run>": ["GET ours-cup/teams/{team}/runs/{submission}"],
    "api/v1/activities/<slug:slug>/admissions": ["GET {slug}/admissions", "POST {slug}/admissions"],
    "api/v1/activities/<slug:slug>/language-versions": ["GET {slug}/language-versions", "POST {slug}/language-versions"],
    "api/v1/activities/<slug:slug>/enrolment": ["POST {slug}/enrolment"],
    "api/v1/activities/<slug:slug>/enrollment": ["POST {slug}/enrollment"],
    "api/v1/activities/<slug:slug>/tags": ["POST {slug}/tags"],
    "api/v1/activities/<slug:slug>/problems/<slug:problem>/submissions": [
        "POST {slug}/problems/A/submissions",
        "POST {slug}/problems/{problem}/submissions",
        "POST ours-cup/problems/{problem}/submissions",
    ],
    "api/v1/activities/<slug:slug>/submissions": [
        "GET {slug}/submissions",
        "GET {slug}/submissions?before={submission}",
        "GET ours-cup/submissions?before={submission}",
    ],
    "api/v1/activities/<slug:slug>/submissions/<uuid:submission>": [
        "GET {slug}/submissions/{submission}",
        "GET {slug}/submissions/{submission}?waitSeconds=20",
        "GET ours-cup/submissions/{submission}",
        "GET ours-cup/submissions/{submission}?waitSeconds=20",
        "GET ours-cup/submissions/{job}",
    ],
    "api/v1/activities/<slug:slug>/rounds/<int:number>/start": ["POST {slug}/rounds/1/start"],
    "api/v1/activities/<slug:slug>/publications": ["GET {slug}/publications"],
    "api/v1/activities/<slug:slug>/publications/<int:number>": ["GET {slug}/publications/1"],
    "contests/<slug:slug>": ["GET /contests/{slug}"],
    "contests/<slug:slug>/join": ["GET /contests/{slug}/join", "POST /contests/{slug}/join"],
    "team/submission/<int:number>": ["GET /team/submission/{number}"],
    "contests/<slug:slug>/scoreboard": ["GET /contests/{slug}/scoreboard"],
    "contests/<slug:slug>/results": ["GET /contests/{slug}/results"],
    "contests/<slug:slug>/results/results.json": ["GET /contests/{slug}/results/results.json"],
    "contests/<slug:slug>/results/ledger.jsonl": ["GET /contests/{slug}/results/ledger.jsonl"],
    "contests/<slug:slug>/results/check.pyz": ["GET /contests/{slug}/results/check.pyz"],
    "contests/<slug:slug>/hall": ["GET /contests/{slug}/hall"],
    "contests/<slug:slug>/parts/<int:number>/start": ["POST /contests/{slug}/parts/1/start"],
    "contests/<slug:slug>/computer": ["POST /contests/{slug}/computer"],
    "contests/<slug:slug>/logos/<uuid:file>.png": ["GET /contests/{slug}/logos/{submission}.png"],
    "contests/<slug:slug>/colors.css": ["GET /contests/{slug}/colors.css"],
    "contests/<slug:slug>/problems": ["GET /contests/{slug}/problems"],
    "contests/<slug:slug>/problems/<slug:letter>": ["GET /contests/{slug}/problems/A", "GET /contests/ours-cup/problems/{problem}"],
    "contests/<slug:slug>/problems/<slug:letter>/statement.pdf": ["GET /contests/{slug}/problems/A/statement.pdf"],
    "contests/<slug:slug>/problems/<slug:letter>/samples.zip": ["GET /contests/{slug}/problems/A/samples.zip"],
    "contests/<slug:slug>/problems/<slug:letter>/pictures/<str:name>": ["GET /contests/{slug}/problems/A/pictures/a.png"],
    "contests/<slug:slug>/problems/<slug:letter>/attachments/<path:name>": ["GET /contests/{slug}/problems/A/attachments/a.py"],
    "contests/<slug:slug>/problems/<slug:letter>/solution": ["GET /contests/{slug}/problems/A/solution"],
    "contests/<slug:slug>/problems/<slug:letter>/practise": [
        "GET /contests/{slug}/problems/A/practise",
        "POST /contests/{slug}/problems/A/practise",
    ],
    "contests/<slug:slug>/statements": ["GET /contests/{slug}/statements"],
    "contests/<slug:slug>/clarifications": ["GET /contests/{slug}/clarifications", "POST /contests/{slug}/clarifications"],
    "contests/<slug:slug>/clarifications/<uuid:clarification>/read": ["POST /contests/{slug}/clarifications/{submission}/read"],
    "contests/<slug:slug>/languages": ["GET /contests/{slug}/languages"],
    "contests/<slug:slug>/printing": ["GET /contests/{slug}/printing", "POST /contests/{slug}/printing"],
    "contests/<slug:slug>/practice": ["POST /contests/{slug}/practice"],
    "contests/<slug:slug>/submit": ["POST /contests/{slug}/submit"],
    "contests/<slug:slug>/submissions": ["GET /contests/{slug}/submissions", "GET /contests/ours-cup/submissions?before={submission}"],
    "contests/<slug:slug>/submissions/<uuid:submission>": [
        "GET /contests/{slug}/submissions/{submission}",
        "GET /contests/ours-cup/submissions/{submission}",
    ],
    "contests/<slug:slug>/submissions/<uuid:submission>/source": [
        "GET /contests/{slug}/submissions/{submission}/source",
        "GET /contests/ours-cup/submissions/{submission}/source",
    ],
    "contests/<slug:slug>/submissions/<uuid:submission>/comments": [
        "POST /contests/{slug}/submissions/{submission}/comments",
        "POST /contests/ours-cup/submissions/{submission}/comments",
    ],
    "contests/<slug:slug>/submissions/<uuid:submission>/comments/read": [
        "POST /contests/{slug}/submissions/{submission}/comments/read",
        "POST /contests/ours-cup/submissions/{submission}/comments/read",
    ],
    "contests/<slug:slug>/submissions/<uuid:submission>/read": [
        "POST /contests/{slug}/submissions/{submission}/read",
        "POST /contests/ours-cup/submissions/{submission}/read",
    ],
    "contests/<slug:slug>/draft": ["POST /contests/{slug}/draft"],
    "contests/<slug:slug>/draft-key": ["GET /contests/{slug}/draft-key"],
    "contests/<slug:slug>/events": ["GET /contests/{slug}/events"],
    "contests/<slug:slug>/runs": ["POST /contests/{slug}/runs"],
    "contests/<slug:slug>/runs/<uuid:run>": ["GET /contests/{slug}/runs/{submission}", "GET /contests/ours-cup/runs/{submission}"],
    "api/v1/submissions/<uuid:submission>/rejudge": ["POST /api/v1/submissions/{submission}/rejudge"],
    "api/v1/submissions/<uuid:submission>/attempts/<uuid:job>/cancel": [
        "POST /api/v1/submissions/{submission}/attempts/{job}/cancel",
        "POST /api/v1/submissions/{own}/attempts/{job}/cancel",
    ],
    "api/v1/runners/<uuid:runner>/approve": ["POST /api/v1/runners/{runner}/approve"],
    "api/v1/runners/<uuid:runner>/revoke": ["POST /api/v1/runners/{runner}/revoke"],
    "api/v1/runners/<uuid:runner>/tags": ["POST /api/v1/runners/{runner}/tags"],
    "api/v1/activities/<slug:slug>/teams/<uuid:team>/scores": [
        "GET {slug}/teams/{team}/scores",
        "GET ours-cup/teams/{team}/scores",
    ],
    "api/v1/toolchains/<slug:toolchain>": ["GET /api/v1/toolchains/{toolchain}", "DELETE /api/v1/toolchains/{toolchain}"],
    "api/v1/webhooks/<uuid:webhook>": ["DELETE /api/v1/webhooks/{webhook}"],
    **{f"api/v1/runners/<uuid:runner>/{act}": [f"POST /api/v1/runners/{{runner}}/{act}"] for act in ("pause", "resume")},
    **{f"api/v1/fleets/<uuid:runner>/{act}": [f"POST /api/v1/fleets/{{runner}}/{act}"] for act in ("pause", "resume", "revoke", "tags")},
    "api/v1/pools/<uuid:pool>": ["PATCH /api/v1/pools/{runner}"],
    **{f"api/v1/pools/<uuid:pool>/{act}": [f"POST /api/v1/pools/{{runner}}/{act}"] for act in ("pause", "resume")},
    "api/v1/pools/<uuid:pool>/runners": ["POST /api/v1/pools/{runner}/runners"],
    "api/v1/jobs/<uuid:job>": ["GET /api/v1/jobs/{job}"],
    "api/v1/jobs/<uuid:job>/return": ["POST /api/v1/jobs/{job}/return"],
    "api/v1/jobs/<uuid:job>/cancel": ["POST /api/v1/jobs/{job}/cancel"],
    "api/v1/activities/<slug:slug>/teams": ["GET {slug}/teams", "POST {slug}/teams"],
    "api/v1/activities/<slug:slug>/teams/<uuid:team>/problems/<slug:problem>/submissions": [
        "POST {slug}/teams/{team}/problems/A/submissions",
        "POST ours-cup/teams/{team}/problems/A/submissions",
    ],
    "api/v1/activities/<slug:slug>/drops": ["GET {slug}/drops", "POST {slug}/drops"],
    "api/v1/activities/<slug:slug>/drops/<uuid:drop>": ["GET {slug}/drops/{drop}", "GET ours-cup/drops/{drop}"],
    "api/v1/activities/<slug:slug>/drops/<uuid:drop>/confirm": ["POST {slug}/drops/{drop}/confirm", "POST ours-cup/drops/{drop}/confirm"],
    "api/v1/activities/<slug:slug>/drops/<uuid:drop>/cancel": ["POST {slug}/drops/{drop}/cancel", "POST ours-cup/drops/{drop}/cancel"],
    "v0/projects/<str:named>/jobs/<str:job>": ["GET /v0/projects/{library}/jobs/{job}"],
}
# Tested one by one below: a machine belongs to no organization.
OF_MACHINES = {
    "api/v1/runner/jobs/<str:job>/lease",
    "api/v1/runner/jobs/<str:job>/progress",
    "api/v1/runner/jobs/<str:job>/give-way",
    "api/v1/runner/jobs/<str:job>/release",
    "api/v1/runner/jobs/<str:job>/report",
    "api/v1/runner/jobs/<str:job>/files",
    "api/v1/runner/files/<str:file>",
    "api/v1/runner/packages/<str:file>",
    "api/v1/runner/toolchains/<slug:sha256>",
    # In tests/contests/features/opinions/test_asking.py.
    "api/v1/runner/opinions/<str:result>/files/<str:file>",
    "api/v1/runner/opinions/<str:result>/report",
    "v2/<str:problem>/manifests/<reference:reference>",
    "v2/<str:problem>/blobs/<reference:digest>",
    "v2/<str:problem>/blobs/uploads/",
    "v2/<str:problem>/blobs/uploads/<str:upload>",
}
BODY = {"reason": "because", "urgent": False, "tags": ["hall"]}
CALLERS = [*ROLES, "nobody", "visitor", "pupil"]


def test_every_address_with_an_id_in_it_is_tested_here():
    # No session opens the Contest API: tests/contests/features/contest_api/test_reading.py asks it with the logins of another contest.
    # The links of a password's reset and of an invitation are themselves secrets. The manual belongs to no organization.
    elsewhere = ("admin/", "api/ccs/", "api/contests/", "account/reset/", "invitation/", "manual/")
    with_id = {place for place in routes_below("") if "<" in place and not place.startswith(elsewhere)}

    assert with_id == DOORS.keys() | OF_MACHINES


@pytest.fixture
def both(transactional_db) -> tuple[House, House]:
    return houses.houses()


def caller(kind: str, ours: House) -> Client:
    if kind == "nobody":
        return Client()
    if kind == "visitor":
        return logged_in(UserFactory())
    if kind == "pupil":
        return logged_in(ours.participant.user)
    return ours.account(kind)


def ask(client: Client, door: str, ids: dict[str, object]):
    """The answer at a door and how many queries it took."""
    method, _, place = door.format(**ids).partition(" ")
    place = place if place.startswith("/") else f"/api/v1/activities/{place}"
    with CaptureQueriesContext(connection) as asked:
        if method == "POST" and "problems" in place:
            answer = client.post(place, **program())
        elif method == "POST":
            answer = client.post(place, BODY, content_type="application/json")
        else:
            answer = client.generic(method, place)
    return answer, len(asked)


@first_in_gate("kind", CALLERS)
def test_theirs_and_a_made_up_one_are_one_answer(both, kind):
    ours, theirs = both
    exists = {
        "slug": theirs.activity.slug,
        "problem": theirs.problem.slug,
        "submission": theirs.submission.id,
        "job": theirs.job.id,
        "runner": factories.box().id,
        "library": theirs.problem.id,
        "webhook": some_message(theirs.participant).webhook_id,
        "toolchain": Toolchain.objects.create(title="Python 3.15").key,
        "team": theirs.participant.id,
        "batch": rejudging.begin([theirs.submission.id], by="user:1", wanted=rejudging.Wanted("Why not", aside=True)),
        "drop": Drop.objects.create(contest=theirs.activity, purpose="problems", state="asking", created_at=theirs.activity.created_at).id,
    }
    made_up = {name: "madeup-cup" if isinstance(value, str) else uuid4() for name, value in exists.items()}
    exists["number"], made_up["number"] = theirs.submission.number, 987_654

    for door in itertools.chain(*DOORS.values()):
        client = caller(kind, ours)  # anew: what the last door left in the session would be read at this one
        # What is asked once a session is asked by now. What is asked once for each contest's name is not.
        ask(client, door, made_up | {"own": ours.submission.id, "slug": "another-cup"})

        of_theirs, queries = ask(client, door, exists | {"own": ours.submission.id})
        of_nothing, others = ask(client, door, made_up | {"own": ours.submission.id})

        leads_away = kind == "nobody" or door.endswith("/join")
        assert of_theirs.status_code >= (300 if leads_away else 400), f"{door}: at most the page that asks for a login or a code"
        assert houses.said(of_theirs, *exists.values()) == houses.said(of_nothing, *made_up.values()), door
        assert queries == others, door


@pytest.mark.parametrize("named", ["theirs", "made up"])
def test_nobody_is_kept_waiting_for_theirs(both, named):
    ours, theirs = both
    open_one = queue.rejudge(theirs.submission.id, by="user:1", reason="", urgent=False)
    assert open_one
    wanted, poll = theirs.submission.id if named == "theirs" else uuid4(), Poll()

    place = f"/api/v1/activities/ours-cup/submissions/{wanted}?waitSeconds=20"
    answer = caller("pupil", ours).get(place, **{"asgi.scope": {"assize.poll": poll}})  # type: ignore[arg-type]

    assert (answer.status_code, poll.awaiting, poll.found_nothing) == (404, None, False)


def test_a_key_that_they_used_is_as_new_as_any(both):
    ours, theirs = both
    pupil = caller("pupil", ours)
    sending = "/api/v1/activities/{}-cup/problems/A/submissions"
    used = logged_in(theirs.participant.user).post(sending.format("theirs"), **program(b"print(1)"), headers={"Idempotency-Key": "k"})
    assert used.status_code == 201

    answers = [pupil.post(sending.format("ours"), **program(b"print(2)"), headers={"Idempotency-Key": key}) for key in ("k", "made up")]

    assert [answer.status_code for answer in answers] == [201, 201]
    one, other = (answer.json() for answer in answers)
    own = {"id", "createdAt", "attempts", "queuePlace"}
    assert {name: value for name, value in one.items() if name not in own} == {k: v for k, v in other.items() if k not in own}
    assert answers[0].headers.keys() == answers[1].headers.keys()


# Machines. An approved one serves every organization; it learns only that an id names a job.

VERBS = {
    "lease": {},
    "progress": {},
    "release": {"reason": "because"},
    "report": {"verdict": "Accepted"},
    "files": {"fileId": str(uuid4()), "name": "log"},
}


@pytest.mark.parametrize("verb", VERBS)
def test_a_machine_hears_of_every_job_it_does_not_hold_the_same(both, verb):
    ours, theirs = both
    factories.submission()
    box, other = factories.box(), factories.box()
    held = factories.claimed(other).row.id
    waiting = factories.submission().job

    def call(job):
        body = {"leaseToken": str(uuid4()), **VERBS[verb]}
        return Client().post(f"/api/v1/runner/jobs/{job}/{verb}", body, content_type="application/json", headers=box.bearer)

    told = {houses.said(call(job), job) for job in (ours.job.id, theirs.job.id, held, waiting)}
    nothing = {houses.said(call(job), job) for job in (uuid4(), uuid4())}

    assert {status for status, *_ in told} == {403}
    assert len(told) == len(nothing) == 1


def test_files_of_theirs_and_none_are_one_answer_to_a_machine(both):
    ours, theirs = both
    factories.submission()
    box = factories.box()
    job = factories.claimed(box).row
    mine = {"leaseToken": str(job.token), "name": "log"}

    def read(file, place="files", **headers):
        return houses.said(Client().get(f"/api/v1/runner/{place}/{file}", headers={**box.bearer, **headers}), file)

    def attach(place, file, **body):
        answer = Client().post(f"/api/v1/runner/{place}", {"fileId": file, **body}, content_type="application/json", headers=box.bearer)
        return houses.said(answer, file)

    for file in (theirs.source.id, theirs.version.package_id, ours.source.id):
        for headers in ({}, {"Range": "bytes=0-1"}, {"If-None-Match": f'"{theirs.source.sha256}"'}):
            assert read(file, **headers) == read(uuid4(), **headers)
            assert read(file, **headers)[0] == 404
        for place, body in ((f"jobs/{job.id}/files", mine), ("files/attach", {"name": "log"})):
            assert attach(place, file, **body) == attach(place, uuid4(), **body)
            assert attach(place, file, **body)[0] == 422
    for source in (theirs.source.id, ours.source.id):
        assert read(source, "packages") == read(uuid4(), "packages")
        assert read(source, "packages")[0] == 404


@pytest.mark.parametrize("kind", ["manifests", "blobs"])
def test_a_package_of_theirs_and_none_are_one_answer_to_who_pulls_another(both, kind):
    _, theirs = both
    into = factories.work(package=factories.package(b"PK ours"))
    factories.submission(into)
    box = factories.box()
    job = queue.claim_on_channel(box.id)
    assert isinstance(job, queue.ClaimedJob)
    bearer = {"Authorization": f"Bearer {tokens.mint(job.row, problem=into.problem.id)}"}
    digest, nothing = f"sha256:{theirs.version.package.sha256}", f"sha256:{hashlib.sha256(b'none').hexdigest()}"

    def pull(problem, digest):
        return houses.said(Client().get(f"/v2/{problem}/{kind}/{digest}", headers=bearer), problem, digest)

    assert pull(theirs.problem.id, digest) == pull(uuid4(), digest) == pull(uuid4(), nothing)
    assert pull(into.problem.id, digest) == pull(into.problem.id, nothing)
    assert json.loads(Client().get("/v2/", headers=bearer).content) == {}

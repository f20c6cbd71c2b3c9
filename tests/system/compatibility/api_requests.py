"""Right and wrong requests to /api/v1, in groups. `answers.txt` has what the last release answered to them."""

import base64
import hashlib
import json

from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from judging import queue
from judging.models import Maintenance
from tests import factories
from tests.support.jobs.protocol import AN_ID, Api

ABSENT = None
VALUES = [
    ABSENT,
    *("null", "true", "0", "-1.5", "1e999", "9" * 5000),
    *('""', '" "', '"5"', '"\\u0000\\ud800"', f'"{"x" * 3000}"'),
    *("[]", "[null, 1]", '["x"]', "{}", f'{{"a": "{"x" * 3000}"}}'),
]
"""What each member is tried with, as JSON text."""

BODIES = [
    *(b"", b" ", b"{}", b"[]", b"null", b"5", b"{", b'{"a": NaN}', b"{} x"),
    *(b'{"a": "\xff"}', b"\xef\xbb\xbf{}", b"[" * 200 + b"]" * 200, b" " * 300_000 + b"{}"),
    b" " * 5_000_000,
]
CONTENT_TYPES = [
    *("", "text/plain", "application/json; charset=latin-1", "nonsense"),
    *("application/x-www-form-urlencoded", "multipart/form-data; boundary=x"),
]
METHODS = ["GET", "HEAD", "POST", "PUT", "OPTIONS"]

REPORT = "leaseToken verdict score maxScore infrastructureFailure unjudgeable failureReason runnerVersion extra props files"
MEMBERS = {
    "runner/register": "name product version publicKey problemTypes external tags machine nonce signature fleetToken channel",
    "runner/auth/challenge": "fingerprint",
    "runner/auth/token": "fingerprint nonce signature",
    "runner/jobs/claim": "leaseSeconds waitSeconds unknown",
    "runner/jobs/leases": "jobs leaseSeconds",
    "runner/jobs/releases": "jobs",
    "runner/jobs/{job}/lease": "leaseToken leaseSeconds",
    "runner/jobs/{job}/progress": "leaseToken outsideId testsDone tests runs",
    "runner/jobs/{job}/give-way": "leaseToken leaseSeconds pausedSeconds",
    "runner/jobs/{job}/release": "leaseToken",
    "runner/jobs/{job}/report": REPORT,
    "runner/jobs/{job}/files": "leaseToken fileId name",
    "runner/files/attach": "fileId name",
    "identity/login": "email password otp",
    "runners/{runner}/tags": "tags",
    "runners/{other}/revoke": "reason",
    "submissions/{submission}/rejudge": "reason urgent",
    "maintenance": "level reason",
}
OF_RUNNERS = [
    *("register", "auth/challenge", "auth/token", "jobs/claim", "jobs/leases", "jobs/releases"),
    *(f"jobs/{{id}}/{verb}" for verb in ("lease", "progress", "give-way", "release", "report", "files")),
    *("files", "files/attach", "files/{id}", "packages", "packages/{id}", "heartbeat", "leave", "trials/claim"),
]
OF_PEOPLE = [
    *("identity/me", "runners", "runners/{other}/approve", "runners/{runner}/tags", "maintenance"),
    *("submissions/{submission}/rejudge", "submissions/{submission}/attempts/{job}/cancel"),
    *("activities", "activities/SPRING", "activities/SPRING/enrolment", "activities/SPRING/enrollment", "activities/SPRING/tags"),
    *("activities/SPRING/rounds/1/start", "activities/SPRING/submissions", "activities/SPRING/submissions/{submission}"),
    *("activities/SPRING/problems/A/submissions", "activities/SPRING/publications", "activities/SPRING/publications/1"),
]


class Scene:
    """A runner that holds a job, and an administrator."""

    def __init__(self):
        self.work = factories.work(config='{"limit": 1e999}')
        self.box = factories.box()
        self.other = factories.box()
        self.api = Api(self.box)
        self.admin = factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))
        self.keys = 0
        self.hold()

    def hold(self):
        factories.submission(self.work)
        self.job = self.api.claim()

    def right_body(self):
        """Return one body that suits every call: each ignores the members of the others."""
        self.keys += 1
        key = hashlib.sha256(str(self.keys).encode()).digest()
        held = {name: self.job[name] for name in ("jobId", "leaseToken")}
        return {
            "name": "log",
            "publicKey": base64.b64encode(key).decode(),
            "problemTypes": [],
            "fingerprint": self.box.fingerprint,
            "jobs": [held, held, {"jobId": "x", "leaseToken": "x"}, {"jobId": AN_ID}, 5],
            "leaseToken": self.job["leaseToken"],
            "verdict": "Accepted",
            "fileId": AN_ID,
            "email": f"nobody-{self.keys}",
            "password": "wrong",
            "tags": [],
            "level": "open",
        }

    def body(self, path, **written):
        """Return the right body, with some members as this JSON text."""
        right = self.right_body()
        if path.endswith("auth/token"):
            right |= {"nonce": "x", "signature": "x"}
        members = {name: json.dumps(value) for name, value in right.items()} | written
        listed = ", ".join(f'"{name}": {text}' for name, text in members.items() if text is not ABSENT)
        return f"{{{listed}}}".encode()

    def send(self, path, body, *, method="POST", content_type="application/json", client=None, **headers):
        """Send a request. If it may have ended the lease, the runner gets a new one."""
        ids = {"job": self.job["jobId"], "submission": self.job["submissionId"], "runner": self.other.id, "other": self.other.id}
        if client is None and path.startswith("runner/"):
            client, headers = self.api.client, self.box.bearer
        address = f"/api/v1/{path.format(**ids)}"
        answer = (client or self.admin).generic(method, address, body, content_type=content_type, headers=headers)
        if answer.status_code < 300 and path.endswith(("report", "release", "releases", "cancel", "progress")):
            self.hold()
        return answer


def of_members(scene, path):
    for member in MEMBERS[path].split():
        yield f"{path} {member}", [scene.send(path, scene.body(path, **{member: value})) for value in VALUES]
    yield f"{path} (bodies)", [scene.send(path, body) for body in BODIES]
    yield f"{path} (types)", [scene.send(path, scene.body(path), content_type=kind) for kind in CONTENT_TYPES]


def of_lost_leases(scene):
    """Of two faults, the same one must be told."""
    faults = [{}, {"verdict": "5"}, {"verdict": '""'}, {"extra": "[]"}, {"extra": "[]", "score": '"1"'}, {"name": '""', "outsideId": "5"}]
    leases = {"stale": ("{job}", f'"{AN_ID}"'), "no token": ("{job}", '"x"'), "unknown": (AN_ID, '"x"'), "no id": ("x", "5")}
    for verb in ("lease", "progress", "give-way", "release", "report", "files"):
        for name, (job, token) in leases.items():
            path = f"runner/jobs/{job}/{verb}"
            yield f"{verb} ({name})", [scene.send(path, scene.body(path, leaseToken=token, **fault)) for fault in faults]
    scene.api.about(scene.job, "report", verdict="Accepted")
    path = f"runner/jobs/{scene.job['jobId']}/report"
    yield "report (repeated)", [scene.api.send("POST", path, scene.body(path, **fault)) for fault in faults]


def of_callers(scene):
    callers = {
        "nobody": (Client(), {}),
        "runner": (Client(), scene.box.bearer),
        "account": (factories.logged_in(factories.UserFactory()), {}),
        "admin": (scene.admin, {}),
        "another site": (scene.admin, {"Origin": "https://elsewhere.example"}),
    }
    paths = [*(f"runner/{path}".format(id=AN_ID) for path in OF_RUNNERS), "health", "health/ready", *OF_PEOPLE]
    for path in paths:
        names = ("nobody", "runner") if path.startswith(("runner/", "health")) else ("nobody", "account", "admin", "another site")
        asked = [(method, *callers[name]) for name in names for method in METHODS]
        yield f"{path} (callers)", [scene.send(path, b"", method=method, client=client, **headers) for method, client, headers in asked]
    for level in (Maintenance.DRAINING, Maintenance.CLOSED):
        queue.switch_maintenance(level)
        for name in ("nobody", "another site"):
            client, headers = callers[name]
            yield f"{level} ({name})", [scene.send(path, b"", client=client, **headers) for path in paths]


def of_forms(scene, student):
    def file(content=b"print(1)", name="a.py"):
        return SimpleUploadedFile(name, content)

    def forms():
        right = hashlib.sha256(b"print(1)").hexdigest()
        return [
            *({}, {"file": file()}, {"sha256": right}, {"other": file(), "sha256": right}, {"file": "text", "sha256": right}),
            *({"file": file(), "sha256": digest} for digest in (right, right.upper(), "", "x", "z" * 64, "0" * 64)),
            *({"file": file(b""), "sha256": right}, {"file": [file(), file(name="b.py")]}, {"file": [file(), file()]}),
            *({"code": "x"}, {"code": "x", "fileName": "a.py"}, {"code": "x", "fileName": "../a"}, {"code": "x", "file": file()}),
            *({"file": file(), "props": props} for props in ("", "{}", "[]", "{", '{"a": 1e999}')),
            *({"props": "{"}, {"file": file(), "fileName": file(b"\xff")}, {"file": file(), "props": "{", "sha256": "x"}),
        ]

    doors = {"runner/files": (Client(), scene.box.bearer), "activities/SPRING/problems/A/submissions": (student, {})}
    for path, (client, headers) in doors.items():
        yield f"{path} (forms)", [client.post(f"/api/v1/{path}", form, headers=headers) for form in forms()]
        odd = [(body, kind) for body in (b"", b"x") for kind in CONTENT_TYPES]
        yield f"{path} (types)", [scene.send(path, body, content_type=kind, client=client, **headers) for body, kind in odd]


def answers(student):
    """Yield the name of each group of requests, and its answers."""
    scene = Scene()
    yield from of_forms(scene, student)
    for path in MEMBERS:
        yield from of_members(scene, path)
    yield from of_lost_leases(Scene())
    yield from of_callers(Scene())

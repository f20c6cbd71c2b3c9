"""Whatever is sent to people's addresses, the answer is one that was foreseen."""

import pytest

from tests.factories import UserFactory, logged_in

BODIES = {
    "nothing": b"",
    "no json": b"<xml/>",
    "invalid utf-8": b'{"reason":"\xff\xfe\xc3("}',
    "nul": b'{"reason":"a\x00b","tags":["\\u0000"]}',
    "half a character": b'{"reason":"\\ud800","tags":["\\ud800"],"level":"\\ud800"}',
    "deep": b'{"tags":' + b"[" * 100_000 + b"]" * 100_000 + b"}",
    "huge number": b'{"reason":' + b"9" * 100_000 + b',"urgent":1e999}',
    "wrong types": b'{"reason":[],"tags":{"a":1},"level":5,"urgent":[],"email":{},"password":[]}',
    "ten megabytes": b'{"reason":"' + b"x" * 10_000_000 + b'"}',
}
TYPES = ["application/json; charset=utf-16", "multipart/form-data; boundary=\x7f", "x", ""]


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", BODIES)
def test_no_body_is_an_error_of_ours(contest, admin, name):
    admin.raise_request_exception = False
    paths = [
        "identity/login",
        "maintenance",
        "activities",
        "activities/SPRING/teams",
        "activities/SPRING/drops",
        "activities/SPRING/tags",
        "activities/SPRING/end",
        "activities/SPRING/rejudgings",
        "activities/SPRING/problems/A/check",
        "activities/SPRING/problems/A/submissions",
        "runners/0199b1b2-0000-7000-8000-000000000000/revoke",
        "submissions/0199b1b2-0000-7000-8000-000000000000/rejudge",
    ]

    calls = [("POST", path) for path in paths] + [("PATCH", "activities/SPRING"), ("PATCH", "activities/SPRING/problems/A")]

    answers = {
        (path, kind, key): admin.generic(
            method, f"/api/v1/{path}", BODIES[name], content_type=kind, headers={"Idempotency-Key": key}
        ).status_code
        for method, path in calls
        for kind, key in [*((kind, "") for kind in TYPES), ("application/json", "a key")]
    }

    assert {call: status for call, status in answers.items() if status >= 500} == {}


@pytest.mark.quick
@pytest.mark.parametrize(
    "path", ["activities/\x00", "activities/%ff", "activities/" + "x" * 5000, "activities/SPRING/submissions/..", "identity/login/"]
)
def test_no_path_is_an_error_of_ours(contest, path):
    client = logged_in(UserFactory())
    client.raise_request_exception = False

    assert client.get(f"/api/v1/{path}").status_code in (400, 404)

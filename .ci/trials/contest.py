"""Make a contest for both trials, send its submissions, and check that none went wrong."""

import json
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from uuid import uuid4

import httpx
import psycopg

CHECKOUT = Path(__file__).resolve().parents[2]
HOST = "judge.example.org"
TEAMS = 4
BEGAN = time.monotonic()

MAKE_CONTEST = f"""
from pathlib import Path
import contests.demo
from django.contrib.auth.models import User
from django.core.management import call_command
from contests.models import Activity, Organization, Participant, Round

organization = Organization.objects.create(slug="trial", name="Trial")
contest = Activity.objects.create(slug="trial", title="Trial", organization=organization)
Round.objects.create(activity=contest, position=1, title="Contest")
call_command("import_problems", contest.slug, Path(contests.demo.__file__).parent / "problems" / "A")
for number in range({TEAMS}):
    user = User.objects.create_user(f"team{{number}}", password="only in this trial")
    Participant.objects.create(activity=contest, user=user, name=user.username)
"""
"""For `assize shell`."""

VERDICTS = {
    "patient.py": "Accepted",
    "sum.py": "Accepted",
    "sum.cpp": "Accepted",
    "first_two.py": "Wrong answer",
    "overflow.cpp": "Wrong answer",
    "forever.py": "Time limit exceeded",
    "hoard.py": "Memory limit exceeded",
    "flood.py": "Output limit exceeded",
    "crash.py": "Runtime error",
    "typo.cpp": "Compilation error",
}
"""Programs of the demo for its problem A. The first takes eight seconds."""


def say(text: str) -> None:
    sys.stdout.write(f"{time.monotonic() - BEGAN:4.0f} s  {text}\n")


def require(condition: object, failure: str) -> None:
    if not condition:
        sys.exit(f"FAILED: {failure}")


def wait_for[T](what: str, find: Callable[[], T | None], *, seconds: int = 400) -> T:
    """Return the first true value that `find` returns."""
    deadline = time.monotonic() + seconds
    while not (found := find()):
        require(time.monotonic() < deadline, f"Waited {seconds} s for {what}.")
        time.sleep(0.5)
    return found


def query(database: str, statement: str, *values: object) -> list[tuple[Any, ...]]:
    with psycopg.connect(database) as connection:
        return connection.execute(statement, values).fetchall()


@dataclass(frozen=True, slots=True)
class Accepted:
    """A submission that the site has confirmed, and how long that took."""

    id: str
    program: str
    seconds: float


class Team:
    """Sends what a proxy would add, because a site in production expects HTTPS."""

    def __init__(self, site: str, number: int) -> None:
        headers = {"Host": HOST, "X-Forwarded-Proto": "https"}
        self._client = httpx.Client(base_url=f"{site}/api/v1", headers=headers, timeout=60, trust_env=False)
        login = {"email": f"team{number}", "password": "only in this trial"}
        answer = self._call("POST", "/identity/login", json=login)
        self._client.headers["Cookie"] = f"sessionid={answer.headers['Set-Cookie'].partition('sessionid=')[2].partition(';')[0]}"

    def submit(self, program: str) -> Accepted:
        began = time.monotonic()
        source = (CHECKOUT / "contests/demo/solutions/A" / f"{program}.txt").read_bytes()
        language = "cpp17" if program.endswith(".cpp") else "python3"
        answer = self._call(
            "POST",
            "/activities/trial/problems/A/submissions",
            headers={"Idempotency-Key": uuid4().hex},
            data={"props": json.dumps({"type": "standard-io@1", "language": language})},
            files={"file": (program, source)},
        )
        return Accepted(answer.json()["id"], program, time.monotonic() - began)

    def _call(self, method: str, path: str, **options: Any) -> httpx.Response:
        """Repeat the same request while the site is away or answers 503. Any other error ends the trial."""

        def attempt() -> httpx.Response | None:
            try:
                answer = self._client.request(method, path, **options)
            except httpx.TransportError:
                return None
            require(answer.is_success or answer.status_code == 503, f"{path}: {answer.status_code} {answer.text}")
            return answer if answer.is_success else None

        return wait_for(f"an answer to {path}", attempt)


def unfinished(database: str) -> int:
    return query(database, "SELECT count(*) FROM judging_job WHERE finished_at IS NULL")[0][0]


def prove(database: str, accepted: list[Accepted]) -> None:
    """Require that exactly these submissions are stored, each with one right result, and that no two leases of a job overlap."""
    stored = query(
        database,
        """
        SELECT submission.id::text, array_agg(result.verdict)
        FROM judging_submission submission LEFT JOIN judging_result result ON result.submission_id = submission.id
        GROUP BY submission.id
        """,
    )
    found = dict(stored)
    expected = {one.id: [VERDICTS[one.program]] for one in accepted}
    require(len(expected) == len(accepted), "Two submissions got the same id.")
    wrong = [f"{key}: {found.get(key)}, not {expected.get(key)}" for key in found | expected if found.get(key) != expected.get(key)]
    require(not wrong, "\n".join(wrong))

    overlaps = query(
        database,
        """
        SELECT later.job_id FROM judging_delivery earlier JOIN judging_delivery later USING (job_id)
        WHERE earlier.fence < later.fence AND (earlier.ended_at IS NULL OR earlier.ended_at > later.claimed_at)
        """,
    )
    require(not overlaps, f"Two runners held these jobs at once: {overlaps}")
    endings = dict(query(database, "SELECT ending, count(*) FROM judging_delivery GROUP BY ending"))
    say(f"All {len(accepted)} submissions have one result, and it is right. Their leases ended so: {endings}")

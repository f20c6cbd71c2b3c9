"""Approve the runner, and have it give every kind of verdict. .ci/images runs this in `assize shell`, in the server's container."""
# ruff: noqa: INP001

import json
import logging
import sys
import time
from pathlib import Path

import httpx
from django.contrib.auth.models import User
from django.core.management import call_command
from django.templatetags.static import static

import contests.demo
from contests.demo.solutions import SOLUTIONS
from contests.models import Activity, Organization, Participant, Round
from judging import queue
from runners.models import Runner

SITE = "http://127.0.0.1:8000"
PASSWORD = "only inside this container"
WAIT_SECONDS = 180

# Prints the right answer only if the runner's folder, which holds its key, cannot be seen.
IN_SANDBOX = b"""
import os
n, k = map(int, input().split())
print("outside" if os.path.exists("/state") else (n + k - 1) // k)
"""


def make_contest() -> None:
    organization = Organization.objects.create(slug="images", name="Images")
    contest = Activity.objects.create(slug="images", title="Images", organization=organization)
    Round.objects.create(activity=contest, position=1, title="Contest")
    call_command("import_problems", contest.slug, Path(contests.demo.__file__).parent / "problems" / "lakes" / "A")
    Participant.objects.create(activity=contest, user=User.objects.create_user("team", password=PASSWORD), name="Team")


def approve_runner() -> None:
    """The runner has registered only if the server answers."""
    deadline = time.monotonic() + WAIT_SECONDS
    while not Runner.objects.exists():
        if time.monotonic() > deadline:
            sys.exit("No runner has registered.")
        time.sleep(1)
    queue.approve(Runner.objects.get().id)


def log_in() -> httpx.Client:
    """Return the team's client, which sends what the proxy would: the site's cookies are for HTTPS only."""
    answer = httpx.post(f"{SITE}/api/v1/identity/login", json={"email": "team", "password": PASSWORD}, timeout=WAIT_SECONDS)
    cookies = dict(answer.raise_for_status().cookies)
    return httpx.Client(base_url=SITE, cookies=cookies, headers={"X-Forwarded-Proto": "https"}, timeout=2 * WAIT_SECONDS)


def verdict_of(team: httpx.Client, name: str, language: str, source: bytes) -> str:
    props = json.dumps({"type": "standard-io@1", "language": language})
    sent = team.post("/api/v1/activities/images/problems/A/submissions", data={"props": props}, files={"file": (name, source)})
    address = f"/api/v1/activities/images/submissions/{sent.raise_for_status().json()['id']}"
    submission = team.get(address, params={"waitSeconds": WAIT_SECONDS}).raise_for_status().json()
    return submission.get("verdict") or f"no verdict: {submission}"


def main() -> None:
    logging.getLogger("httpx").setLevel(logging.WARNING)
    make_contest()
    approve_runner()
    team = log_in()
    team.get(static("admin/css/base.css")).raise_for_status()

    programs = [(one.file, one.language, one.source, one.verdict) for one in SOLUTIONS]
    programs.append(("in_sandbox.py", "python3", IN_SANDBOX, "Accepted"))
    wrong = []
    for name, language, source, expected in programs:
        verdict = verdict_of(team, name, language, source)
        sys.stdout.write(f"{name}: {verdict}\n")
        if verdict != expected:
            wrong.append(f"{name} must get {expected}.")
    if wrong:
        sys.exit("\n".join(wrong))


main()

"""Tokens for the registry. Runners get one at a claim, authors make one on the problem's page. None is stored."""

import hmac
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID

import jwt
from django.conf import settings
from django.contrib import admin
from django.contrib.auth.models import User
from django.db import connection

from config.shared.database import Clock
from judging.models import Job, Problem
from judging.rules.job import JobRow
from judging.rules.states import JobState

LIFE = timedelta(seconds=600)
AUDIENCE = "oci_runner"
PUSH_LIFE = timedelta(hours=24)
PUSH_AUDIENCE = "oci_push"
ALGORITHM = "HS256"


@dataclass(frozen=True, slots=True)
class Pull:
    """A runner may pull the images that its job needs, from the repository of the job's problem. `runner` holds the job."""

    runner: UUID
    repository: UUID
    job: Job


@dataclass(frozen=True, slots=True)
class Push:
    """An author may push and pull the images of one problem. `account` is as the ledger has it."""

    account: str
    repository: UUID


def mint(row: JobRow, *, problem: UUID) -> str:
    """A token for the package of a job that was just handed out; its time is the database's."""
    assert row.claimed_at is not None
    claims = {
        "aud": AUDIENCE,
        "sub": str(row.runner),
        "jti": str(row.token),
        "iat": int(row.claimed_at.timestamp()),
        "exp": int((row.claimed_at + LIFE).timestamp()),
        "oci": {"repository": str(problem), "actions": ["pull"]},
    }
    return jwt.encode(claims, _key(), algorithm=ALGORITHM)


def pull_of(text: str) -> Pull | None:
    """Return the rights that a token gives now; None when it is forged or expired, or its job is no longer held."""
    try:
        claims = jwt.decode(
            text,
            _key(),
            algorithms=[ALGORITHM],
            audience=AUDIENCE,
            # The time is compared with the database's clock, which also said when the token begins.
            options={"require": ["exp", "sub", "jti"], "verify_exp": False, "verify_iat": False},
        )
        runner, lease, repository = UUID(claims["sub"]), UUID(claims["jti"]), UUID(claims["oci"]["repository"])
        expires = datetime.fromtimestamp(claims["exp"], UTC)
        allowed = "pull" in claims["oci"]["actions"]
    except jwt.InvalidTokenError, ValueError, KeyError, TypeError, AttributeError:
        return None
    held = Job.objects.filter(token=lease, runner=runner, state=JobState.RUNNING, lease_until__gt=Clock())
    row = held.annotate(now=Clock()).select_related("version__package", "submission").first()
    if row is None or not allowed or row.now >= expires:
        return None
    return Pull(runner, repository, row)


def mint_push(account: str, *, problem: UUID) -> str:
    """A key with which this account, such as `user:7`, may push images for one problem until tomorrow."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT judge_now()")
        now: datetime = cursor.fetchone()[0]
    claims = {"aud": PUSH_AUDIENCE, "sub": account, "exp": int((now + PUSH_LIFE).timestamp()), "problem": str(problem)}
    return jwt.encode(claims, _key(), algorithm=ALGORITHM)


def push_of(text: str) -> Push | None:
    """Return what an author's key opens now; None when it expired, or its account may no longer give this problem a version."""
    try:
        # As above, the database's clock decides.
        options: Any = {"require": ["exp", "sub"], "verify_exp": False}
        claims = jwt.decode(text, _key(), algorithms=[ALGORITHM], audience=PUSH_AUDIENCE, options=options)
        account, problem, expires = (
            int(claims["sub"].removeprefix("user:")),
            UUID(claims["problem"]),
            datetime.fromtimestamp(claims["exp"], UTC),
        )
    except jwt.InvalidTokenError, ValueError, KeyError, TypeError, AttributeError:
        return None
    user = User.objects.filter(id=account, is_active=True, is_staff=True).first()
    row = Problem.objects.annotate(now=Clock()).filter(id=problem, now__lt=expires).first()
    if user is None or row is None or not user.has_perm("judging.add_problemversion"):
        return None
    site: Any = admin.site
    return Push(f"user:{account}", problem) if site.organization_of(user) in {None, row.organization} else None


def _key() -> jwt.Key:
    """A key of its own, so that no signature of another kind passes for one of these."""
    secret = hmac.digest(settings.SECRET_KEY.encode(), b"assize channel package pull", "sha256")
    return jwt.Key.from_secret(secret, ALGORITHM)

"""The contest that existing clients of this protocol expect, with its published passwords. Never in production."""

import hashlib
from dataclasses import dataclass

from django.conf import settings
from django.contrib.auth.models import User
from django.db import transaction

from config.shared.accounts import demo_passwords
from contests.demo.packages import package
from contests.models import Activity, Assignment, Organization, Participant, Round
from contests.pools.routing import assign
from contests.problems.packages import is_judged_by, library_problem
from judging.files import store
from judging.models import Lane, Problem

ACTIVITY = "DEV-2026"
OPERATOR = ("admin", demo_passwords.OPERATOR)
TEAM = "demo-team"
"""How the accounts of the twenty teams begin."""
STUDENTS = (("student", demo_passwords.STUDENT), ("student2", demo_passwords.STUDENT))


class NotHere(Exception):
    """The demo publishes passwords and must not run on this installation; the message says why."""


@dataclass(frozen=True, slots=True)
class Part:
    """A problem in its round."""

    letter: str
    slug: str
    title: str
    round: int


ROUNDS = {1: "Warm-up", 2: "Compiled languages only"}
PARTS = (
    Part("A", "sum", "Sum", 1),
    Part("B", "change", "Change", 1),
    Part("C", "guess", "Guess", 2),
)
OUTDATED_CONFIG = '{"type":"standard-io@1","languages":["cpp","java"]}'
"""The first release's demo set this for C. The package says it now, so that a runner and not the server refuses Python."""


def seed() -> Activity:
    """Make what is missing of the demo's contest; saying it again changes nothing. Raises NotHere."""
    refuse_real_installations()
    organization, _ = Organization.objects.get_or_create(slug="demo", defaults={"name": "Demo"})
    activity = _activity(organization)
    rounds = {position: _round(activity, position, title) for position, title in ROUNDS.items()}
    for part in PARTS:
        problem = make_problem(organization, part)
        if not Assignment.objects.filter(round__activity=activity, slug=part.letter).exists():
            assign(rounds[part.round], problem, slug=part.letter)
    Lane.objects.filter(assignment__round__activity=activity, config=OUTDATED_CONFIG).update(config="")
    restore_account(*OPERATOR, is_staff=True, is_superuser=True)
    for name, password in STUDENTS:
        student = restore_account(name, password)
        Participant.objects.get_or_create(activity=activity, user=student, defaults={"name": name})
    return activity


def refuse_real_installations() -> None:
    """Raise NotHere where a published password would open something real.

    The word "demo" is not enough on a database that other people use: they did not ask for this account.
    """
    if not (settings.DEMO or settings.DEBUG or settings.TESTING):
        raise NotHere("These are production settings, and the demo publishes its passwords.")
    ours = [OPERATOR[0], *(name for name, _ in STUDENTS)]
    others = User.objects.exclude(username__in=ours).exclude(username__startswith=TEAM)
    if not settings.EMBEDDED and others.exists():
        raise NotHere(
            "This database has accounts that are not the demo's, and the demo publishes its passwords. "
            "Give it a folder of its own: --data DIR, without a DATABASE_URL."
        )


def _activity(organization: Organization) -> Activity:
    activity, _ = Activity.objects.get_or_create(
        slug=ACTIVITY,
        defaults={"organization": organization, "title": "Assize demo", "enrolment_open": True, "demo": True},
    )
    if not activity.demo:
        raise NotHere(f"There is an activity {ACTIVITY} that is no demo.")
    return activity


def _round(activity: Activity, position: int, title: str) -> Round:
    round_, _ = Round.objects.get_or_create(activity=activity, position=position, defaults={"title": title})
    return round_


def make_problem(organization: Organization | None, part: Part, *, folder: str = "") -> Problem:
    """Return the problem with the package as it is now."""
    assert organization is not None
    content = package(f"{folder}/{part.letter}" if folder else part.letter)
    known = Problem.objects.filter(organization=organization.id, slug=part.slug).first()
    if known is not None and is_judged_by(known, hashlib.sha256(content).hexdigest()):
        return known
    kept = store([content], name=f"{part.slug}.zip", mime_type="application/zip", most_bytes=len(content))
    with transaction.atomic():
        return library_problem(organization.id, kept, slug=part.slug, title=part.title)


def restore_account(name: str, password: str, **rights: bool) -> User:
    """Return the account, with its published password set again."""
    user, _ = User.objects.update_or_create(username=name, defaults={**rights, "is_active": True})
    if not user.check_password(password):
        user.set_password(password)
        user.save(update_fields=["password"])
    return user

"""A pool's name never changes what its alerts say, also across an upgrade."""

from importlib import import_module
from types import SimpleNamespace

import pytest
from django.apps import apps
from django.db import connection

from contests.models import Activity
from contests.pools.routing import retag_activity
from judging import queue
from judging.alerts.watch import watch
from judging.models import Incident, Installation, Receiver
from judging.queue.runners.fallbacks import name_fallback
from runners.models import Runner
from tests.support.jobs.machines import reference_runner

upgrade = import_module("judging.migrations.0039_alert_facts")
CONTEST = "0198a4d2-7c1e-7b32-9d55-0123456789ab"


@pytest.fixture
def outage(hall_1, lesson, still_clock, receiver, pool):
    """Return a function that runs the watch, and returns its messages.

    The contest's only runner can be away, and then the pool's fallback judges.
    """
    spare = reference_runner("spare-1", tags=["spare"])
    queue.retag(hall_1.box.id, tags=[pool])
    retag_activity(Activity.objects.get().id, pools=[pool])
    name_fallback(pool, "spare")

    def messages(*, is_away, watches=1):
        calling = [spare.box.id] if is_away else [spare.box.id, hall_1.box.id]
        receiver.messages.clear()
        for _ in range(watches):
            still_clock.forward(minutes=4)
            Runner.objects.filter(id__in=calling).update(last_seen_at=still_clock.now())
            Installation.objects.update(last_sweep_at=still_clock.now())
            watch()
        return list(receiver.messages)

    return messages


def upgrade_the_stored_alerts():
    """Take from the rows what 0.10.0 did not store, and let the migration fill it in."""
    Incident.objects.update(kind="", subject="", contest=None, pools=[], extent="", row="")
    Receiver.objects.update(facts={})
    upgrade.fill_facts(apps, SimpleNamespace(connection=connection))


@pytest.mark.parametrize("pool", ["a, b", "a helped"])
@pytest.mark.parametrize("upgrades", [False, True])
def test_an_outage_is_sent_once_and_then_resolved(outage, pool, upgrades):
    [short] = outage(is_away=True, watches=2)
    assert short.startswith(f"1 of 1 runner in {pool} is away.")
    if upgrades:
        upgrade_the_stored_alerts()
        assert Incident.objects.get(kind="too_few").pools == [pool]
        assert outage(is_away=True) == []

    assert outage(is_away=False) == [f"Resolved: The pool {pool} has enough runners again."]


@pytest.mark.parametrize(
    ("key", "facts"),
    [
        ("stuck a helped", {"pools": ["a helped"], "extent": ""}),
        ("stuck a helped helped", {"pools": ["a helped"], "extent": "helped"}),
        ("stuck a, b, lab in part", {"pools": ["a, b", "lab"], "extent": "in part"}),
        ("slow deleted, gone", {"pools": ["deleted", "gone"], "extent": ""}),
        (f"contest {CONTEST} in part", {"contest": CONTEST, "extent": "in part"}),
        ("behind deleted, gone", {"pools": ["deleted, gone"]}),
        (f"trouble doubt {CONTEST} 1", {"subject": f"doubt {CONTEST} 1", "row": CONTEST}),
        ("unchecked the runners", {"subject": "the runners"}),
    ],
)
def test_the_upgrade_reads_a_stored_key(key, facts):
    found = upgrade.facts_of(key, {"a, b", "a helped", "lab"})

    assert found == {"kind": key.split()[0], **facts}

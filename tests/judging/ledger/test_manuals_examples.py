"""The manual's examples for Reject and `claimable` run as printed."""

import re

from config.launcher.launch import PROJECT
from config.shared.database import database_now
from judging import queue
from tests import factories
from tests.support.harness.patience import until


def example(page, name):
    blocks = re.findall(r"(?s)```python\n(.*?)```", (PROJECT / "docs" / page).read_text())
    [code] = [block for block in blocks if f"def {name}" in block]
    names = {}
    exec(code, names)
    return names[name]


def test_a_thread_takes_the_next_text_only_when_it_is_idle(transactional_db):
    submit_if_idle, work = example("develop/queue.md", "submit_if_idle"), factories.work()

    job = submit_if_idle(work.lane, work.version, "one")

    assert submit_if_idle(work.lane, work.version, "two") is None
    queue.cancel(job, by="user:1", reason="Enough")
    assert submit_if_idle(work.lane, work.version, "two") is not None


def test_a_held_job_is_worth_claiming_from_the_end_of_its_lease(transactional_db):
    worth_claiming = example("reference/ledger.md", "worth_claiming")
    factories.submission()
    held = factories.claimed(factories.box()).row
    waiting = factories.submission().job

    # The feed waits for older transactions of other databases too.
    until(lambda: worth_claiming(database_now()) == [waiting], pause=0.5)

    assert set(worth_claiming(held.lease_until)) == {held.id, waiting}

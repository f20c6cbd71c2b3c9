"""Fill an empty database with the code of a release, and pack it. README.md says how to run this."""

import json
import re
import shutil
import subprocess
import sys
from datetime import UTC, datetime
from importlib import import_module
from pathlib import Path
from uuid import UUID

import django

django.setup()

# ruff: noqa: E402 - the models need Django set up
from django.conf import settings
from django.contrib.auth.models import Group
from django.core.management import call_command
from django.db import connection

from contests import publishing
from contests.models import Activity, Round
from judging import queue, rejudging
from judging.models import Lane, Problem, ProblemVersion
from runners.models import Pool
from tests import factories

people, verbs = import_module("tests.contests.conftest"), import_module("tests.queue.conftest")
FIRST = hasattr(queue, "undo_handout")
BY = {"by": "user:1", "reason": "the jury's decision"}
DECADES = settings.SESSION_COOKIE_AGE = int(settings.LIMITS.token.total_seconds())
cursor = connection.cursor()


def set_clock(day):
    behind = (datetime.now(UTC) - march(day)).total_seconds()
    cursor.execute(CLOCK.replace("clock_timestamp()", f"clock_timestamp() - make_interval(secs => {behind})"))


def march(day):
    return datetime(2024, 3, day, tzinfo=UTC)


def contest(slug, **fields):
    activity = Activity.objects.create(slug=slug, title=slug.title(), opens_at=march(1), **fields)
    part = Round.objects.create(activity=activity, title="First")
    problem = Problem.objects.create(slug=slug, title="Größte Summe", max_deliveries=2)
    ProblemVersion.objects.create(problem=problem, number=1, package=factories.package())
    return people.Contest(activity, part, people.assign(part, problem, slug="A"))


def judged(team, where, verdict):
    sent = UUID(people.send(team, where)["id"])
    verbs.report(verbs.claimed(box.id), verdict)
    return sent


call_command("migrate", verbosity=0)
cursor.execute("SELECT pg_get_functiondef('judge_now'::regproc)")
[CLOCK] = cursor.fetchone()
set_clock(1)
people.account("director", is_staff=True).groups.add(Group.objects.get(name="administrator"))
box = factories.box()
channel_runner, channel_key = queue.add_channel_runner("container", problem_types=["standard-io@1"], tags=["large"])
Pool.objects.update_or_create(name="large", defaults={"memory_bytes": 2**32} if FIRST else {"memory_mib": 4096})

# Outside contests: a pruned job, and one thread with every rule that the releases differ in.
work = factories.work(cap=1)
factories.submission(work, thread_key="one")
verbs.report(verbs.claimed(box.id))
set_clock(2)
assert queue.prune(before=march(2), lanes=[work.lane.id]) == 1
factories.submission(work, thread_key="one")
factories.submission(work, thread_key="one", urgent=True)
held = verbs.claimed(box.id)
factories.submission(work, thread_key="one", urgent=True)
verbs.release(held)
held = verbs.claimed(box.id)
(queue.undo_handout if FIRST else queue.undo_delivery)(held.row.id, token=held.row.token)
queue.give_back(verbs.claimed(box.id).row.id, **BY)
while isinstance(held := queue.claim(box.id), queue.ClaimedJob):
    verbs.report(held, verbs.BROKEN)

# A finished contest with published results.
final = contest("final", closes_at=march(3))
Lane.objects.filter(id=final.assignment.lane_id).update(config='{"limits":{"timeMs":2000}}')
red, blue = (people.participant(final, name) for name in ("red", "blue"))
rejudged = judged(red, final, verbs.WRONG)
queue.rejudge(rejudged, **BY)
verbs.report(verbs.claimed(box.id))
judged(blue, final, verbs.WRONG)
exclude = import_module("judging.exclusion" if FIRST else "judging.queue.exclude").exclude
exclude(judged(blue, final, verbs.ACCEPTED), **({"reason": BY["reason"]} if FIRST else BY))
queue.delete_submission(UUID(people.send(blue, final)["id"]), **BY)
set_clock(4)
call_command("audit")
published = publishing.publish(final.activity.id, **BY)

# A running contest: a rejudging on hold, a held job, and one that waits behind it.
running = contest("running", grain="contestant")
green = people.participant(running, "green")
on_hold = rejudging.begin([judged(green, running, verbs.WRONG)], by="user:1", wanted=rejudging.Wanted("new tests", aside=True))
queue.work_off()
verbs.report(verbs.claimed(box.id))
queue.work_off()
people.send(green, running)
held = verbs.claimed(box.id, lease_seconds=DECADES)
verbs.renew(held, DECADES)
waiting = green.post(running.sending, **people.program(b"print(4)\n"), headers={"Idempotency-Key": "once"}).json()["id"]

folder = settings.DATA_DIR
call_command("audit", export=folder / "ledger.jsonl", write_anchor=folder / "anchor.jsonl")
cursor.execute(CLOCK)
dump = subprocess.check_output(["pg_dump", "--no-owner", "--rows-per-insert=1000", settings.DATABASE_URL], text=True)
(folder / "database.sql").write_text(re.sub(r"(?m)^\\(un)?restrict .*\n", "", dump))
(folder / "results.json").write_text(published.document)
facts = {
    "password": people.PASSWORD,
    "secret_key": settings.SECRET_KEY,
    "session": green.cookies["sessionid"].value,
    "bearer": box.token,
    "private_key": box.key.private_bytes_raw().hex(),
    "fingerprint": box.fingerprint,
    "channel_runner": channel_runner,
    "channel_key": channel_key,
    "rejudged": rejudged,
    "on_hold": on_hold,
    "held": held.row.id,
    "lease_token": held.row.token,
    "waiting": waiting,
}
(folder / "facts.json").write_text(json.dumps(facts, default=str, indent=2))
shutil.make_archive(str(Path(__file__).with_name(sys.argv[1])), "zip", folder)

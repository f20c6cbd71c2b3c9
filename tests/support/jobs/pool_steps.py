"""Steps on a site of `ThreePools`."""

import json
from datetime import timedelta

from contests.models import Activity
from judging import queue
from judging.alerts.current import current_alerts
from judging.queue.runners.loans import record_borrowed
from runners.models import Runner
from tests.support.jobs.queue import claimed, report

UNSAFE = '{"isolated":false}'


def runners(prefix):
    return Runner.objects.filter(name__startswith=prefix)


def wait(site, **time):
    site.clock.forward(**time)
    Runner.objects.update(last_seen_at=site.clock.now())


def judge(site, pool, seconds, **props):
    sent = site.send(pool)
    job = claimed(runners(f"{pool}-2").get().id, lease_seconds=600)
    wait(site, seconds=seconds)
    report(job, queue.Report(verdict="Accepted", props=json.dumps(props)))
    return sent


def move(site, slug="juniors", *, days=1, hours=5):
    start = site.clock.now() + timedelta(days=days)
    Activity.objects.filter(slug=slug).update(opens_at=start, closes_at=start + timedelta(hours=hours))


def alerts(kind):
    return [alert for alert in current_alerts() if alert.kind.name == kind]


def lend(name, pool):
    runner = runners(name).get()
    queue.retag(runner.id, tags=[*runner.pools, pool])
    record_borrowed([runner], pool=pool)
    return runner.id

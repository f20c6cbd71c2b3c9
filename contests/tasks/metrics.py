"""The metrics of background tasks."""

from collections import Counter
from collections.abc import Iterator, Mapping
from datetime import timedelta

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from contests.tasks import status
from contests.tasks.definition import Queue


class TaskCollector(Collector):
    def collect(self) -> Iterator[GaugeMetricFamily]:
        backlogs = status.backlogs()
        waiting = {backlog.queue: backlog.tasks for backlog in backlogs}
        waits = {backlog.queue: max(backlog.longest_wait.total_seconds(), 0) for backlog in backlogs}
        failed = Counter(failure.queue for failure in status.failures(within=timedelta(hours=1)))
        yield GaugeMetricFamily("assize_task_workers", "Workers for background tasks that are alive.", value=status.live_workers())
        yield _by_queue("assize_tasks_waiting", "Background tasks that wait for a worker.", waiting)
        yield _by_queue("assize_task_oldest_wait_seconds", "How long the oldest of them has waited.", waits)
        yield _by_queue("assize_recent_failed_tasks", "Background tasks given up in the last hour.", failed)


def _by_queue(name: str, meaning: str, values: Mapping[str, float]) -> GaugeMetricFamily:
    family = GaugeMetricFamily(name, meaning, labels=["queue"])
    for queue in Queue:
        family.add_metric([queue.value], values.get(queue, 0))
    return family

"""Reference runners that say what is wrong with their machines, over the runners' API."""

from django.conf import settings

from config.shared.database import database_now
from judging import queue
from judging.alerts.current import current_alerts
from judging.models import present_version
from runners.agent import PRODUCT, VERSION
from runners.agent.packages.features import FEATURES
from runners.models import Runner
from tests import factories
from tests.support.jobs.protocol import Api
from tests.support.scenes.runs import ADD, connected

FULL = "The disk of /var/lib/assize-runner is full: 0 MB are free. Make room there."


def describe(runner: Api, *, languages=("python3", "cpp"), **condition) -> None:
    machine = {"languages": list(languages), "features": sorted(FEATURES), **condition}
    assert runner.post("runner/machine", {"machine": machine}).status_code == 204


def reference_runner(name: str, *, tags=(), **machine) -> Api:
    runner = connected(name=name, tags=tags)
    Runner.objects.filter(id=runner.box.id).update(product=PRODUCT, version=VERSION)
    describe(runner, **machine)
    return runner


def fall_silent(runner: Api) -> None:
    Runner.objects.filter(id=runner.box.id).update(last_seen_at=database_now() - 4 * settings.LIMITS.silent_after)


def send(task, language="python3", source=ADD, file_name="main.py"):
    work = factories.Work(task.problem, present_version(task), task.lane)
    props = f'{{"language":"{language}"}}'
    return factories.submission(work, source=factories.stored_file(source.encode()), file_name=file_name, props=props)


def alerts(*, red=True) -> list[str]:
    """Return the words of the red alerts or of the notes, on a site whose reaper runs."""
    queue.sweep()
    return [alert.words for alert in current_alerts() if alert.red is red]

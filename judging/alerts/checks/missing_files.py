"""The one alert about jobs and background tasks that wait for a missing or damaged file."""

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from django.db.models import OuterRef, Subquery
from django.urls import reverse_lazy

from config.shared.hooks import StartupHook
from judging.alerts.checks.servers import STORAGE
from judging.alerts.kinds import FRESH, Alert, FixPage, Kind, source
from judging.capacity import Obstacle, Survey
from judging.files import blob_name
from judging.models import AlertFacts, Job, StoredFile
from judging.queue.missing_files import misses
from judging.rules.failures import GIVEN_UP_FOR_LOST_FILE
from judging.text import listed, many

GIVE_UP = "judging.cancel_job"
MOST_NAMED = 3


class Miss(NamedTuple):
    """A job or task that waits for a file, and the server that cannot read that file."""

    id: str
    file: str
    server: str


class Tasks(NamedTuple):
    """How to find the background tasks that wait for a file, and how to give up those with some ids."""

    find: Callable[[], Sequence[Miss]]
    give_up: Callable[[Sequence[str]], int]


TASKS = StartupHook[Tasks]()


def waiting_jobs() -> list[Miss]:
    digest = Subquery(StoredFile.objects.filter(id=OuterRef("missing_file")).values("sha256"))
    rows = misses().order_by("job_id").values_list("job", digest, "missed_by")
    return [Miss(str(job), blob_name(sha256 or ""), server or "") for job, sha256, server in rows]


def waiting_tasks() -> list[Miss]:
    return [miss for tasks in TASKS for miss in tasks.find()]


def counted(jobs: int, tasks: int) -> str:
    parts = [many(number, noun) for number, noun in ((jobs, "job"), (tasks, "background task")) if number]
    return " and ".join(parts) or "nothing"


def _were_given_up(_ended: AlertFacts, survey: Survey) -> str:
    lately = Job.objects.filter(finished_at__gt=survey.now - FRESH, reason=GIVEN_UP_FOR_LOST_FILE)
    return "An operator has given jobs up." if lately.exists() else ""


MISSING = Kind("missing-files", FixPage.JOBS, "a-file-is-missing", _were_given_up)


@source("missing files", MISSING)
def of_missing_files(survey: Survey) -> Iterator[Alert]:
    heaps = [heap for heap in survey.heaps if Obstacle.MISSING_FILE in heap.wait.lasting]
    jobs, tasks = waiting_jobs() if heaps else [], waiting_tasks()
    waiting = [*jobs, *tasks]
    if not waiting:
        return
    servers = {miss.server for miss in waiting}
    red_keys = {key for key, incident in survey.incidents.items() if incident.red}
    files = sorted({miss.file for miss in waiting})
    more = f" and {len(files) - MOST_NAMED} more" if len(files) > MOST_NAMED else ""
    yield Alert(
        MISSING,
        f"{counted(len(jobs), len(tasks))} waiting for a missing or damaged file.",
        "Give every server the same storage, or copy the files from files/ of a backup. The work then goes on by itself.",
        cause=f"The server{'s' * (len(servers) > 1)} {listed(sorted(servers))} cannot read {', '.join(files[:MOST_NAMED])}{more}.",
        # A storage that is away has a red alert of its own.
        red=MISSING.key() in red_keys or any(STORAGE.key(server) not in red_keys for server in servers),
        # A background task has no lane, so its file concerns the whole site.
        concerns=frozenset(() if tasks else (heap.lane for heap in heaps)),
        filter="state__exact=queued",
        button="Give them up",
        dialog=reverse_lazy("admin:judging_job_give_up_missing"),
        permission=GIVE_UP,
    )

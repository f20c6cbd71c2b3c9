"""The actions, in the order of a contest's life.

Each function yields its actions by name, after preparing them. One must run before the next.
"""

import io
from base64 import b64encode
from collections.abc import Callable, Iterator
from datetime import timedelta
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest import mock

from django.contrib.auth.models import User
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command
from django.db import connection
from django.db.models import QuerySet
from structlog.testing import capture_logs

from config.shared.database import database_now
from contests.features.contest_api.keys import create_key
from contests.language_versions.changing import Choices
from contests.language_versions.follow import choose_for
from contests.models import Activity, Assignment, Grain, JoinRequest, MissedProblem
from contests.pools.routing import assign
from contests.problems.doubts import review_of
from contests.problems.holds import waive_trial
from contests.tasks import Queue, attempts, limits
from contests.tasks.library import app, result_of
from judging import queue
from judging.files import blob_name
from judging.files.problem_versions import add_version
from judging.models import Job, Lane, Rejudging, StoredFile, Submission, SubmissionFile
from judging.queue.missing_files import misses, resume_found, set_aside_if_missing
from judging.rules.states import OPEN, Priority
from judging.transactions import one_transaction
from runners.models import Pool
from tests.benchmarks.actions.trial_run import HOUR, PASSWORD, TrialRun

Actions = Iterator[tuple[str, Callable[[], object]]]
TRIES = 5
TEAMS_OF_A_PROBLEM = 20


def all_actions(trial: TrialRun) -> Actions:
    yield from importing(trial)
    yield from held_work(trial)
    trial.send(trial.size * (TRIES - 1), trial.problems)
    trial.judge_all("Accepted", "Wrong answer")
    for group in (exporting, rejudging, ending, changing_language, waiting_work, teams, deleting):
        # A site's PostgreSQL does this by itself from time to time.
        with connection.cursor() as cursor:
            cursor.execute("VACUUM ANALYZE")
        yield from group(trial)


def importing(trial: TrialRun) -> Actions:
    contest, problems = trial.contest, max(1, trial.size // TEAMS_OF_A_PROBLEM)
    table = "\n".join(["team", *(f"{trial.name} {number}" for number in range(trial.size))])
    address = f"/admin/contests/activity/{contest.id}/take-in/"
    typed = {"reason": "The list", "table": table, "sure": "on"}
    yield "Import the teams", partial(trial.client.post, address, typed)
    assert len(trial.teams) == trial.size

    package = SimpleUploadedFile("problems.zip", trial.packages(problems))

    def drop() -> None:
        address = f"/admin/contest/{contest.slug}/problems/add"
        trial.client.post(address, {"package": package, "background": "1"})
        _run_tasks()

    yield f"Import {problems} problems on the page", drop
    assert len(trial.problems) == problems

    later = trial.new_contest(f"{trial.name}-later", opens_in=24 * HOUR)
    with TemporaryDirectory() as folder:
        path = Path(folder, "problems.zip")
        path.write_bytes(trial.packages(problems))
        command = partial(call_command, "import_problems", later.slug, path, stdout=io.StringIO())
        yield f"Import {problems} problems with the command", command

    copy = trial.new_contest(f"{trial.name}-copy", opens_in=24 * HOUR)
    copying = partial(trial.dialog, "contests_activity_copy_problems", copy, source=later.id)
    yield f"Copy {problems} problems", copying
    assert Assignment.objects.filter(round__activity=copy).count() == problems


def held_work(trial: TrialRun) -> Actions:
    """Each team has submitted to a problem whose tests were replaced during its trial."""
    problem = trial.problems[0]
    choose_for(trial.contest.id)
    Choices(trial.contest).choose({"python3": "3.11"})
    # Each submission to a held problem would have it reviewed, which takes long.
    # The new version holds it again.
    Lane.objects.update(hold="")
    trial.send(trial.size, [problem])
    with one_transaction():
        add_version(problem.problem_id, package=problem.problem.versions.get().package)
    yield (
        "Release one held submission of each team",
        partial(trial.dialog, "contests_assignment_judge_without_trial", problem),
    )
    assert _open_jobs(trial).filter(attempt=2).count() == trial.size

    for other in trial.problems[1:]:
        waive_trial(review_of(other.id))
    while queue.verify() or trial.judge_all("Accepted"):
        pass


def exporting(trial: TrialRun) -> Actions:
    slug = trial.contest.slug
    addresses = {
        "Export grades": f"/admin/contest/{slug}/grades.csv",
        "Download everything": f"/admin/contest/{slug}/everything.zip",
        "Export a contest package": f"/admin/contest/{slug}/package.zip",
    }
    for name, address in addresses.items():
        yield name, partial(trial.download, address)

    key = create_key(trial.contest, name="resolver", role="analyst")
    login = {"Authorization": f"Basic {b64encode(f'resolver:{key}'.encode()).decode()}"}
    feed = f"/api/ccs/contests/{slug}/event-feed?stream=false"
    yield "Read the event feed", partial(trial.download, feed, headers=login)


def rejudging(trial: TrialRun) -> Actions:
    begin = partial(trial.form, f"/admin/contest/{trial.contest.slug}/rejudge/", aside="on")
    yield "Begin to rejudge everything", begin
    yield "Open the attempts of that rejudging", _work_off
    assert trial.judge_all("Wrong answer", "Accepted", "Accepted") == trial.size * TRIES
    judged = Rejudging.objects.latest("created_at")
    yield "Apply that rejudging", partial(trial.dialog, "judging_rejudging_apply", judged)


def changing_language(trial: TrialRun) -> Actions:
    yield (
        "Change a language's version, and begin to rejudge its verdicts",
        partial(
            trial.dialog,
            "contests_activity_change_versions",
            trial.contest,
            python3="3.15",
            rejudge="on",
        ),
    )
    _work_off()
    assert _open_jobs(trial).filter(attempt__gt=1).count() == trial.size * TRIES

    def discard() -> None:
        trial.dialog("judging_rejudging_cancel", Rejudging.objects.latest("created_at"))
        _work_off()

    yield "Discard that rejudging while its attempts wait", discard
    assert not _open_jobs(trial).filter(attempt__gt=1).exists()


def ending(trial: TrialRun) -> Actions:
    contest = trial.contest
    row = Activity.objects.filter(id=contest.id)

    def move_end() -> None:
        body = {"closesAt": (contest.closes_at + HOUR).isoformat()}
        answer = trial.client.patch(f"/api/v1/activities/{contest.slug}", body, "application/json")
        assert answer.status_code == 200, answer.content

    yield "Move the end", move_end

    row.update(closes_at=database_now())
    publish = partial(trial.dialog, "contests_activity_publish", contest, despite_open="on")
    yield "Publish results", publish
    trial.dialog("contests_publication_withdraw", contest.publications.get())

    trial.send(trial.size // 2, trial.problems, late=True)
    # This is the worst case, because counting then locks the teams.
    row.update(grain=Grain.CONTESTANT)
    yield (
        "Move the end, and count a late submission of every other team",
        partial(
            trial.dialog,
            "contests_activity_change_times",
            contest,
            length="5:00",
            count_late="on",
        ),
    )
    row.update(grain=contest.grain)
    assert not Submission.objects.filter(excluded_at__isnull=False).exists()


def waiting_work(trial: TrialRun) -> Actions:
    """Each team has a waiting job."""
    contest = trial.contest
    trial.send(trial.size - trial.size // 2, trial.problems)
    yield (
        "Change the priority of one waiting job of each team",
        partial(trial.dialog, "judging_job_prioritise_listed", priority=int(Priority.URGENT)),
    )
    assert not _open_jobs(trial).exclude(priority=Priority.URGENT).exists()

    contents = _lose_sources(trial)
    for name, content in contents.items():
        default_storage.save(name, io.BytesIO(content))
    yield "Resume those jobs when their files are back", resume_found
    assert not misses().exists()

    _lose_sources(trial)
    give_up = partial(trial.dialog, "judging_job_give_up_missing")
    yield "Give up those jobs when their files are lost", give_up
    assert not _open_jobs(trial).exists()

    trial.send(trial.size, trial.problems)
    pool, _ = Pool.objects.get_or_create(name="default")
    yield "Pause a pool", partial(trial.dialog, "runners_pool_pause", pool)
    trial.dialog("runners_pool_resume_pool", pool)
    half = trial.runners[: len(trial.runners) // 2]
    reserve = partial(trial.dialog, "contests_activity_reserve", contest, runners=half)
    yield "Reserve half of the runners", reserve


def teams(trial: TrialRun) -> Actions:
    contest, first = trial.contest, trial.problems[0]
    problem = assign(first.round, first.problem, slug="hidden")
    due_at = database_now() + timedelta(days=9)
    missed = [MissedProblem(team=team, assignment=problem, due_at=due_at) for team in trial.teams]
    MissedProblem.objects.bulk_create(missed)
    yield (
        "Let all teams' points stand at a problem that was hidden",
        partial(trial.dialog, "contests_assignment_let_points_stand", problem),
    )

    names = [f"{trial.name}-joined-{number}" for number in range(trial.size)]
    accounts = User.objects.bulk_create(User(username=name) for name in names)
    requests = [JoinRequest(activity=contest, user=one, name=one.username) for one in accounts]
    JoinRequest.objects.bulk_create(requests)
    yield "Let in as many teams again", partial(trial.dialog, "contests_activity_admit", contest)
    assert len(trial.teams) == 2 * trial.size


def deleting(trial: TrialRun) -> Actions:
    Activity.objects.filter(id=trial.contest.id).update(demo=True)
    yield (
        "Delete all submissions",
        partial(trial.dialog, "contests_activity_reset", trial.contest, password=PASSWORD),
    )
    assert not StoredFile.objects.filter(uploaded_by__isnull=False).exists()


def _open_jobs(trial: TrialRun) -> QuerySet[Job]:
    return Job.objects.filter(state__in=OPEN, lane__assignment__round__activity=trial.contest)


def _work_off() -> None:
    """Do what the reaper does for rejudgings in its next runs."""
    while queue.work_off():
        pass


def _lose_sources(trial: TrialRun) -> dict[str, bytes]:
    """Remove the sources of the waiting jobs, and let a runner miss each. Return them by name."""
    contents = {}
    sources = SubmissionFile.objects.filter(submission__jobs__in=_open_jobs(trial))
    for name in map(blob_name, sources.values_list("file__sha256", flat=True)):
        with default_storage.open(name) as source:
            contents[name] = source.read()
        default_storage.delete(name)
    with capture_logs():
        while job := trial.claim():
            # The jury's solutions are being tried again too.
            if not set_aside_if_missing(job.id, token=job.token, runner=job.runner):
                report = queue.Report(verdict="Accepted")
                queue.report(job.id, report, token=job.token, runner=job.runner)
    assert misses().count() == trial.size
    return contents


def _run_tasks() -> None:
    """Do the worker's tasks in this process, where their statements can be counted."""
    worker = result_of(app().job_manager.register_worker())
    with mock.patch.object(limits, "_run_apart", lambda function, _limits: function()):
        while task := attempts.take(list(Queue), worker=worker):
            attempts.perform(task)
            attempts.end(task, None)
    result_of(app().job_manager.unregister_worker(worker))

"""The data of 0.11.0 goes on working: doubts, a rejudging on hold, an exam's room, and jobs that wait for different causes."""

import json

import pytest
from django.contrib.auth.models import User
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.urls import reverse

from contests.models import Activity, Assignment, ContestSubmission, Publication
from contests.site.confinement import COOKIE
from judging import queue, rejudging
from judging.files import blob_name
from judging.models import Job, Rejudging, Submission, present_version
from judging.queue.missing_files import misses, resume_found
from judging.queue.runners.pools import resume_pool
from runners.models import Pool
from tests.factories import logged_in
from tests.support.jobs import queue as verbs
from tests.support.jobs.ledger import equal
from tests.support.jobs.machines import reference_runner
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words
from tests.support.scenes.contests import API, program
from tests.support.scenes.rankings import grades_of
from tests.support.servers.releases import TWELFTH, since

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.usefixtures("upgraded_site"), since(TWELFTH)]
MIB = 1 << 20


def browser_of(login):
    return logged_in(User.objects.get(username=login))


def judged_by(runner):
    """Accept every job that the runner gets, and return the ids of their submissions."""
    judged = set()
    while isinstance(held := queue.claim(runner.box.id), queue.ClaimedJob):
        verbs.report(held)
        judged.add(str(held.row.submission))
    return judged


def test_a_doubtful_problem_is_held_until_the_jury_answers(release):
    problem = Assignment.objects.get(round__activity__slug="seminar", slug="B")
    runner = reference_runner("north-2", tags=["north"])
    queue.sweep()
    assert release.behind_doubt not in judged_by(runner)

    OpenForm(browser_of("teacher"), reverse("admin:contests_assignment_answer_doubts", args=[problem.id])).save()

    assert release.behind_doubt in judged_by(runner)
    equal()


def test_only_the_problems_that_were_not_held_are_judged_without_a_trial():
    problems = Assignment.objects.filter(round__activity__slug="seminar", slug__in="BC").order_by("slug")

    waived = [problems.filter(id=one.id, checked_warnings__waived_version=present_version(one).id).exists() for one in problems]

    assert waived == [False, True]


def test_an_answered_doubt_is_not_asked_again():
    answered, unanswered = Assignment.objects.filter(round__activity__slug="seminar", slug__in="AB").order_by("slug")
    props = json.dumps({"type": "icpc@1", "language": "python3"})

    sent = browser_of("xena").post(f"{API}/activities/seminar/problems/A/submissions", **program(props=props))

    assert sent.json()["id"] in judged_by(reference_runner("north-2", tags=["north"]))
    overview = browser_of("teacher").get(reverse("jury_overview", args=["seminar"])).text
    dialogs = [reverse("admin:contests_assignment_answer_doubts", args=[one.id]) for one in (answered, unanswered)]
    assert [dialog in overview for dialog in dialogs] == [False, True]


def test_a_grade_is_unsettled_until_the_rejudging_that_began_by_itself_is_applied(release):
    seminar, teacher = Activity.objects.get(slug="seminar"), browser_of("teacher")
    queue.sweep()
    heading, _, yuri = before = grades_of(seminar, teacher)
    column = heading.index("Topics, C: Sum (100)")
    on_hold = Rejudging.objects.get(items__submission=release.unsettled)
    assert before == release.unsettled_grades
    assert yuri[column] == ""
    assert (str(on_hold.id), on_hold.by, on_hold.aside) == (release.begun_by_itself, "system", True)
    assert ContestSubmission.objects.get(id=release.unsettled).verdict == "Wrong answer"

    rejudging.apply(on_hold.id, by="user:1")

    _, _, yuri = grades_of(seminar, teacher)
    assert yuri[column] == "100"
    equal()


def test_provisional_results_stay_provisional():
    assert Publication.objects.get(activity__slug="workshop").despite == ["unjudged"]


def test_an_exam_opens_only_in_its_room_and_on_the_chosen_computer(release):
    page, seat, other = "/contests/room/problems/A", browser_of("alma"), browser_of("alma")
    seat.cookies[COOKIE] = release.seats_cookie

    assert "room's network" in words(seat.get(page, REMOTE_ADDR="192.0.2.9"))
    assert "another computer" in words(other.get(page, REMOTE_ADDR="10.1.2.4"))
    assert seat.get(page, REMOTE_ADDR="10.1.2.3").status_code == 200


def test_a_job_waits_for_its_missing_file_until_the_file_is_back(release):
    runner = reference_runner("north-2", tags=["north"])
    name = blob_name(Submission.objects.get(id=release.missing_file).files.get().file.sha256)
    with default_storage.open(name) as stored:
        content = stored.read()
    default_storage.delete(name)
    resume_found()
    assert release.missing_file not in judged_by(runner)
    assert str(misses().get().job.submission_id) == release.missing_file

    default_storage.save(name, ContentFile(content))
    resume_found()

    assert judged_by(runner) == {release.missing_file}
    assert Job.objects.get(submission=release.missing_file).deliveries == 1
    equal()


def test_jobs_wait_in_a_paused_pool_and_then_each_for_a_runner_that_meets_its_needs(release):
    def runner(name, *languages, mib=300, **machine):
        return reference_runner(name, tags=["south"], languages=languages, roomBytes=mib * MIB, **machine)

    pool, needing = Pool.objects.get(name="south"), release.needing
    large = runner("large", "python3", mib=8000)
    assert pool.paused_reason == "lessons until noon"
    assert judged_by(large) == set()

    resume_pool(pool)

    assert judged_by(runner("unsafe", "python3", "java", isolated=False)) == {needing["jury"]}
    assert judged_by(runner("small", "python3")) == {needing["python"]}
    assert judged_by(large) == {needing["memory"]}
    assert judged_by(runner("with-java", "java")) == {needing["java"]}
    equal()

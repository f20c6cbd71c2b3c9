"""Each POST of the operators' pages is a step of the simulated jury, or leaves points, deadlines and secrets as they were.

Each dialog is sent twice, here or by the simulated jury, and must be saved once.
"""

import io
from dataclasses import replace

import pytest
from django.contrib.auth.models import Group, User
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import override_settings
from django.urls import resolve, reverse
from django_otp.plugins.otp_totp.models import TOTPDevice

from config.shared.database import database_now
from contests.changes.compare import compare
from contests.features.clarifications import questions as clarifications
from contests.features.gradebook.grades import give_grade
from contests.features.onsite import printing
from contests.models import (
    Activity,
    Assignment,
    ContestOptions,
    Drop,
    MissedProblem,
    Operator,
    Organization,
    Participant,
    PersonalTime,
    Round,
    Shadow,
    VersionOrigin,
)
from contests.models.comments import LineComment
from contests.pools.routing import assign
from contests.problems import packages, removal
from contests.scoreboard.board import board_of
from contests.situations.setup import read_setup
from contests.situations.situation import State
from contests.standings.points import Measure
from contests.visibility.access import EVERYTHING
from judging import queue, rejudging
from judging.files import blob_name
from judging.models import Job, Problem, Toolchain, Verification, VerificationItem, present_version
from judging.queue import Report
from judging.queue.missing_files import set_aside_if_missing
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from runners.models import Pool, Runner
from tests import factories
from tests.contests.changes.scene import HOUR, echo_package, judged, typed
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.machines import reference_runner
from tests.support.jobs.queue import report
from tests.support.pages.open_forms import form_with, posted, values_in
from tests.support.pages.reading import elements, words
from tests.support.pages.site import pdf
from tests.support.pages.twice import send_again
from tests.support.problems.dropping import archive, drop_from_page, prepare_one, problem
from tests.support.problems.foreign_problems import dmoj_tests
from tests.support.problems.standard_packages import standard
from tests.support.problems.writing import Form
from tests.support.problems.written_problems import released_driver
from tests.support.runner import toolchains
from tests.support.services.alert_receiver import receiving
from tests.support.services.webhooks import some_message
from tests.system.jury.posts import SIMULATED, post_routes
from tests.system.jury.session import PASSWORD

pytestmark = pytest.mark.django_db(transaction=True)
PRETEST = dmoj_tests("pretest_test_cases: [{1, points: 20}]\ntest_cases: [{points: 100, batched: [{2}, {3}]}]")


class Operating:
    """An administrator who sends forms. After each, the exam is as it was."""

    def __init__(self, cup) -> None:
        self.cup, self.contest = cup, cup.activity
        self.user = factories.UserFactory(superuser=True, password=PASSWORD)
        self.client = factories.logged_in(self.user)
        self.routes: set[str] = set()
        self.setup = read_setup(self.contest.id)
        self.facts = self._facts()

    def _facts(self):
        contest = Activity.objects.get(id=self.contest.id)
        board, times = board_of(contest, EVERYTHING, now=database_now()), contest.timetable(of_all=True)
        teams = [str(team.id) for team in (self.cup.otters, self.cup.ravens)]
        points = [board.row_of(team).cells[lane].score for team in teams for lane in self.setup.problems]
        return points, [times.window(times.part(part.id), team) for team in teams for part in self.setup.timetable.parts]

    def post(self, address: str, values: dict[str, object], route: str = "") -> None:
        route = route or resolve(address.partition("?")[0]).url_name
        answer = self.client.post(address, posted(values))
        if "anyway" in values and (shown := elements(answer, "[name=confirm]")):
            answer = self.client.post(address, posted(values | {"confirm": shown[0]["value"]}))
        assert answer.status_code in {200, 302}, f"{route} answers {answer.status_code}: {words(answer)[-900:]}"
        if "form_key" in values:
            send_again(self.client, address, values)
        self.routes.add(route)
        assert self._facts() == self.facts, route
        states = (State(setup, database_now()) for setup in (self.setup, read_setup(self.contest.id)))
        assert [one for one in compare(*states) if one.member == "readable"] == [], route

    def _filled(self, page, typed: dict[str, object]) -> dict[str, object]:
        values = values_in(form_with(page.content.decode(), "form_token"))
        assert values["form_key"]
        return values | {name: PASSWORD for name in ("reason", "password") if name in values} | typed

    def send(self, route: str, *row, query: str = "", **typed: object) -> None:
        """Open one of the admin's forms, and send it."""
        address = reverse(f"admin:{route}", args=[one.pk for one in row]) + query
        self.post(address, self._filled(self.client.get(address), typed))

    def tick(self, route: str, act: str, row, **typed: object) -> None:
        address, ticked = reverse(f"admin:{route}_changelist"), {"action": act, "_selected_action": row.pk}
        self.post(address, self._filled(self.client.post(address, ticked), typed), f"{route}_{act}")

    def press(self, route: str, *more, **values: object) -> None:
        """Press a button on a page of the contest."""
        self.post(reverse(route, args=[self.contest.slug, *more]), values)


@pytest.fixture
def exam(cup):
    """An exam that runs, with points, a pupil who has extra time, and a part that has not begun."""
    removal.remove(Assignment.objects.get())
    packages.add(cup.activity, io.BytesIO(echo_package()), name="echo.zip")
    Activity.objects.update(scoring="best", closes_at=database_now() + 9 * HOUR, printing=True)
    ContestOptions.objects.create(activity=cup.activity, feedback="exam")
    cup.activity.refresh_from_db()
    PersonalTime.objects.create(activity=cup.activity, team=cup.otters, round=Round.objects.get(), extra_minutes=30)
    cup.accepted = judged(cup, cup.otters)
    cup.later = factories.RoundFactory(activity=cup.activity, position=2, opens_at=database_now() + HOUR)
    return cup


@pytest.mark.exhaustive
def test_every_post_is_simulated_or_harmless(exam, rf):
    jury = Operating(exam)
    request = rf.get("/")
    request.user = jury.user

    for work in (
        _rejudging,
        _queue,
        _runners,
        _talking,
        _teams,
        _accounts,
        _contests,
        _library,
        _problems,
        _own_judge,
        _webhooks,
        _toolchains,
        _installation,
    ):
        work(jury)

    assert jury.facts[0][0] == 100
    assert post_routes(request) == SIMULATED | jury.routes


def _rejudging(jury: Operating) -> None:
    held = rejudging.begin([jury.cup.accepted.id], by="user:1", wanted=rejudging.Wanted("Corrected", aside=True))
    queue.sweep()
    box = factories.box(problem_types=("icpc@1",))
    job = factories.claimed(box).row
    queue.report(job.id, queue.Report(verdict="Wrong answer"), token=job.token, runner=box.id)
    jury.send("contests_assignment_adjust", Assignment.objects.get(), seconds=3)
    rejudging.cancel(held, by="user:1")
    queue.sweep()


def _queue(jury: Operating) -> None:
    cup = jury.cup
    waiting = [Job.objects.get(submission=cup.sent(cup.ravens)) for _ in range(3)]
    held = Job.objects.get(id=factories.claimed(factories.box(problem_types=("icpc@1",))).row.id)
    jury.send("judging_job_give_back", held)
    hanging = Job.objects.get(id=factories.claimed(factories.box(problem_types=("icpc@1",))).row.id)
    jury.send("judging_job_pause_and_return", hanging, anyway="on")
    jury.send("judging_job_prioritise", waiting[0], priority=0)
    jury.tick("judging_job", "prioritise_many", waiting[1], priority=0)
    jury.send("judging_job_prioritise_listed")
    jury.send("judging_job_cancel", waiting[0])
    for job in waiting[1:]:
        jury.tick("judging_job", "cancel_many", job)
    jury.send("judging_lane_pause", held.lane)
    jury.send("judging_lane_resume", held.lane)
    jury.tick("judging_submission", "rejudge_many", cup.accepted)
    jury.tick("judging_job", "rejudge_many", cup.accepted.jobs.first())
    jury.send("judging_submission_rejudge_listed")
    jury.send("judging_job_rejudge_work", cup.accepted.jobs.get(attempt=1), days="1", anyway="on")
    ticked = {"action": "download_many", "_selected_action": cup.accepted.pk}
    jury.post(reverse("admin:judging_submission_changelist"), ticked, "judging_submission_download_many")


def _runners(jury: Operating) -> None:
    first, second = (Runner.objects.get(id=factories.pending_box().id) for _ in range(2))
    jury.send("runners_runner_approve", first, compared="on")
    jury.tick("runners_runner", "approve_many", second, compared="on")
    for act in ("pause", "resume", "retag"):
        jury.send(f"runners_runner_{act}", first, anyway="on")
        jury.tick("runners_runner", f"{act}_many", second, anyway="on")
    jury.send("runners_runner_rejudge_work", second, days="1", anyway="on")
    jury.send("runners_runner_channel_key", first)
    jury.send("runners_runner_add_for_channel", name="lab", problem_types="icpc@1")
    jury.send("runners_runner_add_fleet", name="cloud", more="cloud", anyway="on")
    fleet = Runner.objects.get(name="cloud")
    jury.send("runners_runner_fleet_token", fleet)
    jury.send("runners_runner_resize_fleet", fleet, max_members="3")
    jury.send("contests_activity_reserve", jury.contest, runners=first.id, anyway="on")
    jury.send("contests_activity_give_back", jury.contest)
    jury.send("contests_activity_prioritise", jury.contest, priority="0")
    jury.send("runners_pool_add", name="hall")
    pool = Pool.objects.get(name="hall")
    jury.send("runners_pool_change", pool, query="?edit")
    jury.send("runners_pool_retag_runners", pool, runners=second.id, anyway="on", is_loan="on")
    jury.send("runners_pool_choose_fallback", pool, fallback="default", anyway="on")
    jury.send("runners_runner_pause", second, anyway="on")
    jury.send("runners_pool_resume", pool)
    jury.send("runners_pool_pause", pool, anyway="on")
    jury.send("runners_pool_resume_pool", pool)
    jury.send("runners_pool_add", name="attic")
    jury.post(reverse("admin:runners_pool_delete", args=[Pool.objects.get(name="attic").pk]), {"post": "yes"})
    jury.send("runners_pool_give_back", pool, anyway="on")
    jury.send("contests_round_retag", jury.cup.later, pools="hall", anyway="on")
    jury.send("runners_pool_rename", pool, name="aula")
    jury.send("contests_activity_retag", jury.contest, anyway="on")
    jury.send("runners_runner_revoke", second, anyway="on")
    jury.send("runners_runner_forget", second)
    jury.tick("runners_runner", "revoke_many", first, anyway="on")
    jury.tick("runners_runner", "forget_many", first)


def _talking(jury: Operating) -> None:
    cup = jury.cup
    question = clarifications.ask(cup.otters, "Is the line empty?", about=None)
    jury.press("jury_take", matter=f"question {question.id}")
    jury.send("contests_clarification_change_category", question, category="A")
    jury.send("contests_clarification_answer", question, text="No.")
    jury.send("contests_clarification_announce", contest=jury.contest.id, text="Good luck.")
    jury.send("contests_participant_message", cup.otters, text="Well done.")
    jury.press("jury_comment", cup.accepted.id, file=1, line=1, text="Why?")
    jury.press("jury_comments_read", cup.accepted.id)
    jury.press("jury_comment_remove", cup.accepted.id, LineComment.objects.get().id)
    jury.press("jury_balloon", cup.otters.id, "A", undo="1")
    jury.press("jury_printout", printing.send(cup.otters, b"notes", name="notes.txt").id)
    jury.press("jury_compare_programs", problem="A")


def _teams(jury: Operating) -> None:
    otters = jury.cup.otters
    jury.send("contests_participant_adjust", otters, name="Sea otters", seat="4")
    jury.send("contests_participant_change", otters, query="?edit", number=7)
    jury.send("contests_participant_new_password", otters)
    jury.send("contests_activity_print_passwords", jury.contest)
    jury.send("contests_participant_add", activity=jury.contest.id, user=factories.UserFactory().id, name="Voles")
    with override_settings(OPENID={"name": "School"}):
        jury.send("contests_participant_new_code", Participant.objects.get(name="Voles"))
    jury.send("contests_participant_remove", Participant.objects.get(name="Voles"))


def _accounts(jury: Operating) -> None:
    jury.send("auth_group_add", name="guests")
    group = Group.objects.get(name="guests")
    jury.send("auth_group_change", group, name="visitors")
    jury.post(reverse("admin:auth_group_delete", args=[group.pk]), {"post": "yes"})
    jury.send("auth_user_add", username="colleague", password1=PASSWORD, password2=PASSWORD)
    user = User.objects.get(username="colleague")
    jury.send("auth_user_change", user, is_staff="on")
    jury.send("auth_user_set_registration")
    jury.tick("auth_user", "decide_many", user)
    jury.send("contests_organization_add", slug="club", name="A club")
    club = Organization.objects.get(slug="club")
    jury.send("contests_organization_change", club, name="The club")
    jury.tick("auth_user", "set_owner_many", jury.cup.ravens.user, organization=club.id)
    jury.send("contests_operator_add", user=user.id, organization=club.id)
    jury.send("contests_operator_change", Operator.objects.get())
    jury.post(reverse("admin:contests_operator_delete", args=[Operator.objects.get().pk]), {"post": "yes"})
    jury.send("otp_totp_totpdevice_remove", TOTPDevice.objects.create(user=user, name="phone"))


def _contests(jury: Operating) -> None:
    contest = jury.contest
    jury.send("contests_activity_copy_contest", contest, opens_at=typed(database_now() + 48 * HOUR))
    copy = Activity.objects.exclude(id=contest.id).get()
    factories.ParticipantFactory(activity=copy)
    jury.send("contests_activity_copy_teams", contest, source=copy.id)
    secret = Assignment.objects.filter(round__activity=copy).earliest("slug")
    jury.send("contests_activity_allow_twins", copy, allowed=[f"{secret.id} {contest.id}"])
    order = list(Assignment.objects.filter(round__activity=copy).values_list("id", flat=True))
    jury.post(reverse("jury_order", args=[copy.slug]), {"task": order})
    assign(copy.rounds.first(), Problem.objects.get(slug="sum"), slug="Z")
    # As a program, because a person would be asked about the problem that both contests then have.
    agreeing = {"source": copy.id, "part": jury.cup.later.id, "anyway": "on"}
    jury.post(reverse("admin:contests_activity_copy_problems", args=[contest.id]), agreeing)
    jury.send("contests_assignment_remove", Assignment.objects.get(round=jury.cup.later))
    shadow = Shadow.objects.create(activity=copy)
    jury.client.defaults["HTTP_ACCEPT"] = "text/html"
    jury.post(reverse("jury_shadow", args=[copy.slug]), {"submission": "1", "verdicts": "AC WA"})
    del jury.client.defaults["HTTP_ACCEPT"]
    shadow.delete()
    jury.send("contests_activity_remove", copy)
    contest.join_requests.create(user=factories.UserFactory(), name="Late")
    jury.send("contests_activity_admit", contest, admitted=[])
    ContestOptions.objects.update_or_create(activity=contest, defaults={"one_computer": True})
    refused = jury.cup.ravens.computers.create(address="192.0.2.1", digest="ab12", at=database_now())
    jury.send("contests_participant_allow_computer", jury.cup.ravens, computer=refused.id)
    jury.send("contests_activity_free_computers", contest)
    ContestOptions.objects.update(one_computer=False)
    jury.send("contests_activity_make_public", contest)
    jury.send("contests_activity_open_practice", contest)
    jury.send("contests_round_change", jury.cup.later, title="Week 2")
    jury.send("contests_round_remove", factories.RoundFactory(activity=contest, position=3))
    ContestOptions.objects.filter(activity=contest).update(kind="class")
    jury.send("contests_activity_add_teacher", contest, name="Colleague")
    jury.send("contests_activity_withdraw_invitation", contest, query=f"?which={contest.invitations.get().id}")
    colleague = contest.colleagues.create(user=factories.UserFactory(), name="Colleague")
    jury.send("contests_activity_remove_teacher", contest, query=f"?which={colleague.id}")
    ContestOptions.objects.filter(activity=contest).update(kind="")
    jury.press("jury_api_keys", name="resolver", role="analyst")
    jury.send("contests_publication_withdraw", jury.cup.publish(winner="Otters"))


def _library(jury: Operating) -> None:
    jury.send("judging_problem_add", title="Image", slug="image", problem_type="image@1")
    unused = Problem.objects.get(slug="image")
    jury.send("judging_problem_image_key", unused)
    jury.send("judging_problem_remove", unused)
    first = Assignment.objects.get(round__activity=jury.contest)
    jury.send("judging_problem_change", first.problem, title="The echo")
    jury.send("contests_assignment_upload_pdf", first, pdf=SimpleUploadedFile("echo.pdf", pdf("Echo")))
    jury.send("contests_assignment_add", round=jury.cup.later.id, problem=Problem.objects.get(slug="sum").id, slug="S")


def _own_judge(jury: Operating) -> None:
    other = factories.ActivityFactory(scoring="best")
    problem = assign(factories.RoundFactory(activity=other), factories.ProblemFactory(), slug="A")
    for most in (4, 20):
        team = factories.ParticipantFactory(activity=other)
        give_grade(team.id, problem.id, points=3, max_score=most, measure=Measure.OWN, note="", by="user:1")
    jury.send("contests_assignment_fit_points", problem, answer="leave")
    assert problem.checked_warnings.left_points


def _problems(jury: Operating) -> None:
    client, contest = jury.client, jury.contest
    form = Form(client, reverse("jury_write", args=[contest.slug])).fill(title="Double", text="Double it.", part=str(jury.cup.later.id))
    form.row(1, input="1", output="2").row(2, input="2", output="4")
    edited = Form(client, reverse("jury_edit", args=[contest.slug, "A"]))
    for page in (form, edited):
        jury.post(f"{page.address}/draft", page.fields)
        jury.post(f"{page.address}/preview", page.fields)
        jury.post(f"{page.address}/upload", page.fields | {"data": SimpleUploadedFile("1.in", b"1\n")})
    jury.post(form.address, form.fields)

    solution = {"submissions/accepted/right.py": "print(3)\n"}
    first_part = contest.rounds.first().id
    drop_from_page(client, contest, {"timed.zip": archive(problem("Timed", "") | solution)}, part=first_part)
    run_tasks()
    timed = Assignment.objects.get(problem__title="Timed")
    jury.press("jury_measure")
    jury.press("jury_accept_limits")
    jury.send("judging_verification_cancel", Verification.objects.get())
    queue.sweep()
    jury.send("contests_assignment_set_limit", timed)
    # The new limit has begun a trial by itself.
    jury.send("judging_verification_cancel", Verification.objects.get(state="working"))
    queue.sweep()
    jury.send("judging_problemversion_verify", present_version(timed), anyway="on")
    jury.press("jury_try")
    jury.press("jury_check_warnings")

    drop_from_page(client, contest, {"polygon.zip": archive(standard())}, part=first_part)
    run_tasks()
    queue.sweep()
    generator = factories.box(problem_types=(GENERATING_TYPE,))
    job = factories.claimed(generator).row
    queue.report(job.id, Report(infrastructure_failure=True, unjudgeable=True, failure_reason="No"), token=job.token, runner=generator.id)
    queue.sweep()
    jury.send("contests_assignment_generate_again", Assignment.objects.get(problem__slug="polygon"))

    package, kept = prepare_one(io.BytesIO(archive(problem("Converted"))), name="converted.zip")
    package = replace(package, original=packages.keep(io.BytesIO(archive(PRETEST)), name="converted.zip"))
    converted = packages.add_stored(contest, package, kept)
    VersionOrigin.objects.filter(version=present_version(converted)).update(revision=1)
    jury.send("contests_assignment_convert_again", converted)

    calls = Form(client, reverse("jury_write", args=[contest.slug])).fill(title="Calls", written="function", part=str(jury.cup.later.id))
    with released_driver():
        calls.row(1, input="twice(1)", output="2").row(2, input="twice(2)", output="4").save()
    jury.send("contests_assignment_renew", Assignment.objects.get(problem__title="Calls"))

    doubtful = archive(problem("Doubtful", "limits: {time_limit: 2}\nvalidator_flag: a"))
    drop_from_page(client, contest, {"doubtful.zip": doubtful}, part=jury.cup.later.id)
    run_tasks()
    jury.send("contests_assignment_answer_doubts", Assignment.objects.get(problem__title="Doubtful"))

    guessed = {"1.in": "1", "1.out": "2", ".timelimit": "1", "solution.py": "print(input())"}
    drop_from_page(client, contest, {"guessed.zip": archive(guessed)}, part=jury.cup.later.id)
    run_tasks()
    queue.sweep()
    task = Assignment.objects.get(problem__title__iexact="guessed")
    VerificationItem.objects.filter(verification__version=present_version(task)).update(state="broken", found="Wrong answer")
    jury.send("contests_assignment_correct_guess", task, role_0="not used")

    untried = archive(problem("Untried") | {"submissions/accepted/a.py": "print(3)"})
    drop_from_page(client, contest, {"untried.zip": untried}, part=jury.cup.later.id)
    run_tasks()
    jury.send("contests_assignment_judge_without_trial", Assignment.objects.get(problem__title="Untried"))

    missed = Assignment.objects.get(problem__title="Untried")
    MissedProblem.objects.create(team=jury.cup.otters, assignment=missed, due_at=database_now() + 1000 * HOUR)
    jury.send("contests_assignment_let_points_stand", missed)

    riddle = SimpleUploadedFile("riddle.txt", b"echo")
    jury.send("contests_activity_add_own_type", contest, problem_type="riddle@1", package=riddle, part=jury.cup.later.id)
    run_tasks()
    guess = SimpleUploadedFile("guess.txt", b"echo")
    jury.send("contests_assignment_try_solution", Assignment.objects.get(problem__title="Riddle"), solution=guess)

    drop_from_page(client, contest, {"late.zip": archive(problem("Late"))}, part=jury.cup.later.id)
    waiting = Drop.objects.get(name="late.zip")
    jury.press("jury_drop_cancel", waiting.id)
    jury.press("jury_drop_hide", waiting.id)
    jury.press("jury_leave_out", file="late.zip")


def _webhooks(jury: Operating) -> None:
    jury.send("contests_webhook_register", url="https://course.invalid/other")
    message = some_message(jury.cup.otters)
    jury.send("contests_webhookmessage_send_again", message)
    jury.send("contests_webhookmessage_give_up", message)
    for act in ("resume", "send_again", "give_up", "new_secret", "remove"):
        jury.send(f"contests_webhook_{act}", message.webhook)


def _toolchains(jury: Operating) -> None:
    older = {"python3": "python3 3.11.2", "python3 libraries": "numpy"}
    reference_runner("with NumPy", versions=older, compilers=[{"language": "python3", "compiler": "python3 3.15.1"}])
    jury.send("contests_activity_newer_python", jury.contest)
    jury.send("contests_activity_change_versions", jury.contest, python3="3.15", anyway="on")
    jury.post(reverse("admin:judging_toolchain_add_usual"), {"languages": "python3"})
    jury.send("judging_toolchain_add_packages", packages="python")
    jury.send("judging_toolchain_upload", version="3.99", x86_64=SimpleUploadedFile("python.tar.gz", toolchains.archive()))
    # Nothing is left for a worker to download.
    for toolchain in Toolchain.objects.all():
        jury.send("judging_toolchain_remove", toolchain)


def _installation(jury: Operating) -> None:
    with receiving() as receiver, override_settings(ALERT_URLS=[receiver.url]):
        jury.send("judging_installation_test_alerts")
    box = factories.box(problem_types=("given-up@1",))
    factories.submission(factories.work(problem_type="given-up@1"))
    report(factories.claimed(box), Report(infrastructure_failure=True, unjudgeable=True, failure_reason="no disk"))
    jury.send("judging_job_judge_given_up")
    box, source = factories.box(problem_types=("missing@1",)), factories.stored_file(b"soon missing")
    factories.submission(factories.work(problem_type="missing@1"), source=source)
    default_storage.delete(blob_name(source.sha256))
    held = factories.claimed(box).row
    assert set_aside_if_missing(held.id, token=held.token, runner=box.id)
    jury.send("judging_job_give_up_missing")
    for act in ("sweep_now", "external_on", "external_off", "drain", "close", "reopen"):
        jury.send(f"judging_installation_{act}")

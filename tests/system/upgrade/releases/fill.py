"""Fill an empty database with the code of a release, and pack it. README.md says how to run this."""

import io
import json
import re
import shutil
import subprocess
import sys
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace
from unittest import mock
from uuid import UUID, uuid4

import django

django.setup()

# ruff: noqa: E402 - the models need Django set up
from django.conf import settings
from django.contrib.auth.models import Group, User
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command
from django.db import connection
from django.test import Client
from django.urls import reverse

from config.shared.database import database_now
from config.shared.limit import Limit
from contests import publishing
from contests.accounts import openid
from contests.admin.problems.rows import rows_of
from contests.features.clarifications.questions import announce
from contests.features.colleagues import invitations
from contests.features.comments import changes as comments
from contests.features.comments.threads import Place
from contests.features.contest_api.keys import create_key
from contests.features.gradebook.grades import give_grade
from contests.features.practice import copies
from contests.features.runs.upkeep import prune_runs
from contests.features.webhooks.managing import add_webhook
from contests.features.webhooks.news import note_news
from contests.features.webhooks.sending import send_due
from contests.importing import participant_import
from contests.importing.problems import drop
from contests.models import Activity, Assignment, ChangedLane, ContestOptions, ContestSubmission, Feedback, Override, Round
from contests.pools.routing import assign, set_time_factors
from contests.problems.outdated import outdated_among
from contests.schedule.kinds import KINDS
from contests.schedule.part_changes import SavePart
from contests.schedule.store import change_times, start_window
from contests.site import confinement
from contests.standings.awards import Medals
from contests.standings.late import LatePenalty
from contests.submissions import rejudge_outdated, rulings
from contests.submissions.erase import erase_participant
from contests.visibility.access import Window
from judging import queue, rejudging
from judging.alerts.receivers import Address, Reached
from judging.alerts.watch import watch
from judging.api.tokens import add_token
from judging.files import blob_name
from judging.models import AlertPeriod, Incident, Job, Lane, Problem, ProblemVersion, Rejudging
from judging.models.tokens import revoke_tokens
from judging.queue.exclude import exclude
from judging.queue.runners.pools import pause_pool
from judging.transactions import one_transaction
from runners.agent.rules.details import EVIDENCE_ROLE
from runners.agent.running import OUTPUT_ROLE, RAN
from runners.models import Loan, Pool, Runner
from runners.registration import note_pools
from tests import factories
from tests.support.apis.contest_api import Tool
from tests.support.apis.tokens import post, program_of, showing
from tests.support.harness.tasks import run_tasks
from tests.support.jobs import machines
from tests.support.jobs import queue as verbs
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.opinions import OpinionSite
from tests.support.pages.open_forms import OpenForm
from tests.support.problems import dropping, foreign_problems, other_systems
from tests.support.problems.own_types import GOLF
from tests.support.problems.writing import Form
from tests.support.scenes import contests as people
from tests.support.scenes import parts, runs
from tests.support.scenes.rankings import grades_of, ranking_of
from tests.support.services import webhooks

BY = {"by": "user:1", "reason": "the jury's decision"}
DECADES = settings.SESSION_COOKIE_AGE = int(settings.LIMITS.token.total_seconds())


def execute(statement):
    """Use a new cursor each time: a request can close the connection."""
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchone() if cursor.description else None


def set_clock(day, **later):
    behind = (datetime.now(UTC) - march(day) - timedelta(**later)).total_seconds()
    execute(CLOCK.replace("clock_timestamp()", f"clock_timestamp() - make_interval(secs => {behind})"))


def march(day):
    return datetime(2024, 3, day, tzinfo=UTC)


def contest(slug, **fields):
    activity = Activity.objects.create(slug=slug, title=slug.title(), opens_at=march(1), **fields)
    part = Round.objects.create(activity=activity, title="First")
    problem = Problem.objects.create(slug=slug, title="Größte Summe", max_deliveries=2)
    ProblemVersion.objects.create(problem=problem, number=1, package=factories.package())
    return people.Contest(activity, part, assign(part, problem, slug="A"))


def judged(team, where, verdict):
    sent = UUID(people.send(team, where)["id"])
    verbs.report(verbs.claimed(box.id), verdict)
    return sent


def with_subtasks(*points):
    """Return the files of an ICPC package."""
    files = {
        "problem.yaml": "problem_format_version: 2025-09\nname: Ferry\ntype: scoring\nlimits: {time_limit: 2}\n",
        "statement/problem.en.md": "Add two numbers.\n",
        "data/secret/test_group.yaml": f"max_score: {sum(points)}\n",
    }
    for number, most in enumerate(points, start=1):
        group = {
            "test_group.yaml": f"max_score: {most}\nscore_aggregation: pass-fail\n",
            "1.in": f"{number} 1\n",
            "1.ans": f"{number + 1}\n",
        }
        files |= dropping.under(f"data/secret/g{number}", group)
    return files


def dropped(part, name, files):
    """Add a problem that judges teams at once, as one does that an upgrade finds in use."""
    where = dropped_with_hold(part, name, files)
    Lane.objects.filter(id=where.assignment.lane_id).update(hold="")
    return where


def dropped_with_hold(part, name, files):
    [outcome] = drop(part.activity, io.BytesIO(dropping.archive(files)), name=name, part=part)
    assert outcome.task, outcome.reason
    return people.Contest(part.activity, part, outcome.task)


def scored(team, where, *points):
    """Send a program, and report these points for its subtasks."""
    props = json.dumps({"type": "icpc@1", "language": "python3"})
    sent = UUID(people.send(factories.logged_in(team.user), where, props=props)["id"])
    verdict = "Accepted" if all(points) else "Wrong answer"
    report = queue.Report(verdict=verdict, score=sum(points), max_score=100, props=json.dumps({"groupScores": points}))
    verbs.report(verbs.claimed(scorer.id), report)
    return sent


def new_class(slug, **fields):
    kind = KINDS["class"]
    activity = factories.ActivityFactory(organization=school, slug=slug, scoring=kind.scoring, **fields)
    kind.create_options(activity)
    return activity


def pupil(activity, login, name):
    return factories.ParticipantFactory(activity=activity, user=people.account(login), name=name)


def finish(runner, attachments, **report):
    """Take the next job through the runners' API, attach these documents, and report."""
    job = runner.claim()
    for role, document in attachments.items():
        content = document if isinstance(document, str) else json.dumps(document)
        file = runner.upload(content.encode()).json()["id"]
        assert runner.about(job, "files", fileId=file, name=role).status_code < 300
    assert runner.about(job, "report", **report).status_code == 200


def handed_in(team, where, source, *, name="main.py", language="python3", output="3\n"):
    """Send a program, and report that it printed this for the sample 1 2. Only 3 is right."""
    props = json.dumps({"type": "icpc@1", "language": language})
    sent = people.send(factories.logged_in(team.user), where, source=source, name=name, props=props)
    verdict, score = ("Accepted", 100) if output == "3\n" else ("Wrong answer", 0)
    attachments = {"details": {"tests": [{"no": 1, "group": "sample", "status": verdict, "timeMs": 10}]}}
    if not score:
        texts = {"input": "1 2\n", "expected": "3\n", "output": output, "error": ""}
        shown = {key: {"text": text, "size": len(text)} for key, text in texts.items()}
        attachments[EVIDENCE_ROLE] = {"tests": [{"no": 1, "name": "sample/1", **shown}]}
    finish(runs.connected(), attachments, verdict=verdict, score=score, maxScore=100)
    return UUID(sent["id"])


def ran(team, where, source, *, output, own=None, language="python3"):
    """Start a run, report its transcript, and return its address."""
    runner, letter = runs.connected(), where.assignment.slug
    button = {"run": "samples"} if own is None else {"run": "input", "input": own}
    form = {"code": source, "problem": letter, "page": letter, "language": language, **button}
    answer = factories.logged_in(team.user).post(f"/contests/{where.activity.slug}/runs", form, headers=runs.FETCH)
    assert answer.status_code == 303, answer.content
    test = {"sample": 1 if own is None else None, "status": "Accepted", "output": {"text": output, "size": len(output)}}
    finish(runner, {OUTPUT_ROLE: {"compilation": {"status": "ok"}, "tests": [test]}}, verdict=RAN)
    return answer["Location"].partition("?")[0]


def solved_warmest(account, activity):
    """Send the right function, and let the fleet's member accept it."""
    code = "def warmest(days):\n    return max(days)\n"
    form = {"problem": "A", "language": "python3", "code": code, "key": account.username}
    answer = factories.logged_in(account).post(f"/contests/{activity.slug}/submit", form)
    assert answer.status_code == 302, answer.content
    finish(member, {}, verdict="Accepted", score=100, maxScore=100)


def pass_trial(activity):
    """Accept the jury's solutions of the activity's only problem."""
    queue.verify()
    while Job.objects.filter(lane__problem=Assignment.objects.get(round__activity=activity).problem, state="queued").exists():
        finish(hall_1, {}, verdict="Accepted", score=100, maxScore=100)
        queue.verify()


def sent_by(team, where, **program):
    return people.send(factories.logged_in(team.user), where, props=in_python, **program)["id"]


def sound_verdict(source):
    return "Wrong answer" if source == "wrong" else "Accepted"


def called_with_key(path, **body):
    """Return a call with the key "once", and its answer."""
    script, key = showing(api_tokens["full"]), {"Idempotency-Key": "once"}
    answer = script.post(path, body, content_type="application/json", headers=key)
    assert answer.status_code == 201, answer.content
    return {"path": path, "body": body, "answer": answer.json()}


def own_problem(activity, title, **config):
    upload = SimpleUploadedFile(f"{title}.json", json.dumps([title]).encode())
    fields = {"problem_type": GOLF, "title": title, "package": upload, "config": json.dumps(config)}
    teachers_browser.post(reverse("admin:contests_activity_add_own_type", args=[activity.id]), fields)
    run_tasks()
    return Assignment.objects.filter(round__activity=activity).latest("slug")


def own_result(team, problem, verdict, score=None, most=None):
    """Send an answer, and let the own judge report these numbers. Return the submission's id."""
    form = {"key": uuid4().hex, "problem": problem.slug, "code": f"{team.name}+"}
    sent = factories.logged_in(team.user).post(f"/contests/{team.activity.slug}/submit", form)
    assert sent.status_code == 302, sent.content
    judge = Client(headers=golfer.bearer)
    job = post(judge, "runner/jobs/claim").json()
    numbers = {name: value for name, value in {"score": score, "maxScore": most}.items() if value is not None}
    answer = post(judge, f"runner/jobs/{job['jobId']}/report", leaseToken=job["leaseToken"], verdict=verdict, **numbers)
    assert answer.status_code == 200, answer.content
    return job["submissionId"]


def grade_on_page(team, problem, points):
    address = reverse("jury_grade", args=[team.activity.slug, team.id, problem.lane_id])
    form = OpenForm(teachers_browser, address)
    assert form.send(points=points) or form.send()


def overrule_on_page(submission, verdict, points=""):
    address = reverse("admin:judging_submission_set_verdict", args=[submission])
    form = OpenForm(teachers_browser, address)
    assert form.send(verdict=verdict, points=points) or form.send()


def class_of_own_problems(slug, **fields):
    """Return a class with each kind of result that an own judge gives, and the ids of some."""
    activity = new_class(slug, public=True, opens_at=march(18), **fields)
    Round.objects.create(activity=activity, title="Exercises")
    kim, lars, mona, nils, olga, piet = (
        pupil(activity, f"{name.lower()}-{slug}", name) for name in ("Kim", "Lars", "Mona", "Nils", "Olga", "Piet")
    )

    # This one does not scale. Piet has its highest maximum, and the jury disqualifies him.
    maxima = own_problem(activity, "Maxima")
    own_result(kim, maxima, "Accepted", 70, 70)
    own_result(lars, maxima, "Wrong answer", 50, 70)
    own_result(mona, maxima, "Accepted", 20, 20)
    own_result(nils, maxima, "Accepted")
    highest = own_result(piet, maxima, "Wrong answer", 0, 80)
    grade_on_page(olga, maxima, "35")

    scaled = own_problem(activity, "Scaled", scaleToPoints=True)
    own_result(kim, scaled, "Accepted", most=10)
    own_result(lars, scaled, "Wrong answer", 1, 4)
    own_result(mona, scaled, "Wrong answer", 42)
    own_result(nils, scaled, "Accepted")
    overrule_on_page(own_result(olga, scaled, "Wrong answer", 0, 10), "Partial", "60")

    shares = own_problem(activity, "Shares")
    own_result(kim, shares, "Accepted", 1, 1)
    own_result(lars, shares, "Wrong answer", 0.5, 1)
    own_result(mona, shares, "Wrong answer", 1, 1)

    unbounded = own_problem(activity, "Unbounded")
    own_result(kim, unbounded, "Accepted", 250)
    own_result(lars, unbounded, "Wrong answer", 12.5)
    own_result(mona, unbounded, "Accepted")

    # The grade and the verdict by hand come first, so their forms show another maximum than the last.
    late = own_problem(activity, "Late")
    bare = own_result(kim, late, "Accepted")
    grade_on_page(lars, late, "30")
    overrule_on_page(own_result(mona, late, "Wrong answer"), "Accepted")
    own_result(nils, late, "Wrong answer", 3, 20)

    replaced = own_problem(activity, "Replaced")
    own_result(kim, replaced, "Wrong answer", 9, 10)
    fewer = {"package": SimpleUploadedFile("fewer.json", b"[]"), "replaces": replaced.slug}
    assert program_of(teacher).post(f"/api/v1/activities/{slug}/drops", fewer).status_code == 202
    run_tasks()
    own_result(lars, replaced, "Accepted", 8, 8)

    grade_on_page(nils, own_problem(activity, "Unjudged"), "3")
    rulings.disqualify(piet.id, **BY)
    return activity, {"highest_maximum": highest, "without_numbers": bare}


call_command("migrate", verbosity=0)
[CLOCK] = execute("SELECT pg_get_functiondef('judge_now'::regproc)")
set_clock(1)
people.account("director", is_staff=True).groups.add(Group.objects.get(name="administrator"))
box = factories.box()
channel_runner, channel_key = queue.add_channel_runner("container", problem_types=["standard-io@1"], tags=["large"])
Pool.objects.update_or_create(name="large", defaults={"memory_mib": 4096})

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
queue.undo_delivery(held.row.id, token=held.row.token)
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
exclude(judged(blue, final, verbs.ACCEPTED), **BY)
queue.delete_submission(UUID(people.send(blue, final)["id"]), **BY)
set_clock(4)
call_command("audit")
published = publishing.publish(final.activity.id, **BY)

# An organization's olympiad of two days. The second has personal windows and a converted problem.
school = factories.OrganizationFactory(slug="school")
teacher = people.account("teacher", is_staff=True)
teacher.groups.add(Group.objects.get(name="administrator"))
factories.OperatorFactory(user=teacher, organization=school)
olympiad = factories.ActivityFactory(organization=school, slug="olympiad", scoring="subtasks", opens_at=march(5), closes_at=march(7))
KINDS["olympiad"].create_options(olympiad)
day_1, day_2 = (Round(activity=olympiad) for _ in range(2))
parts.save_part(day_1, title="Day 1", period=Window(march(5), march(6)), minutes=None)
parts.save_part(day_2, title="Day 2", period=Window(march(6), march(7)), minutes=120)
day_1, day_2 = olympiad.rounds.all()
ferry = dropped(day_1, "ferry.zip", with_subtasks(40, 60))
total = dropped(day_2, "total.zip", foreign_problems.cms())
table = "login,name,password,group\n"
for login, name in {"otters": "Otters", "Anna7": "Voles", "herons": "Herons", "crows": "Crows"}.items():
    table += f"{login},{name},{people.PASSWORD}-{name},Year 9\n"
lines = participant_import.read(table)
participant_import.check(olympiad.id, lines, only=Limit(school.id))
participant_import.take_in(olympiad.id, lines, only=Limit(school.id))
# Up to 0.3.0, two logins could differ only in case.
User.objects.filter(username="herons").update(username="anna7")
otters, voles, herons, crows = olympiad.participants.order_by("number")
openid.account_of({"iss": "https://login.example", "sub": "7", "preferred_username": "wren"})
scorer = factories.box(problem_types=["icpc@1"])
set_clock(5, hours=1)
scored(otters, ferry, 40, 0)
scored(otters, ferry, 0, 60)
scored(crows, ferry, 40, 60)
rulings.set_verdict(scored(voles, ferry, 0, 0), verdict="Wrong answer", points=[0, 60], max_score=100, **BY)
scored(herons, ferry, 40, 0)
announce(olympiad, "Both numbers are positive.", by="user:1")
set_clock(6, hours=1)
start_window(otters, position=2)
start_window(voles, position=2)
parts.give_extra_time(voles, minutes=30, part=day_2)
scored(otters, total, 30, 70)
set_clock(6, hours=3, minutes=15)
scored(voles, total, 30, 0)
rulings.disqualify(crows.id, **BY)
set_clock(8)
call_command("audit")
awarded = publishing.publish(olympiad.id, medals=Medals(1, 1, 1), **BY)
api_key = create_key(olympiad, name="resolver", role="analyst")
resolver = Tool(olympiad, "resolver", api_key)
resolver.follow()

# A class with a written problem. Its week ends on the 10th, and late work counts for three more days.
course = new_class("course", public=True, opens_at=march(9), closes_at=march(13))
week = Round(activity=course)
late = LatePenalty(percent_per_day=10, days=3)
change_times(course.id, SavePart(week.id, "Week 1", Window(march(9), march(10)), late=late))
teachers_browser = factories.logged_in(teacher)
written = Form(teachers_browser, "/admin/contest/course/problems/write").fill(title="Sum", text="Add $a$ and $b$.")
written.row(1, input="1 2", output="3").row(2, input="2 2", output="4").fill(**{"starter-python": "# Read a and b."}).save()
homework = people.Contest(course, course.rounds.get(), Assignment.objects.get(round__activity=course))
names = {"ada": "Ada", "bob": "Bob", "cleo": "Cleo Miller", "dan": "Dan", "eve": "Eve Erased"}
ada, bob, cleo, dan, eve = (pupil(course, login, name) for login, name in names.items())
set_clock(9, hours=1)
expired_run = ran(bob, homework, "print('an expired run')\n", own="an expired input\n", output="an expired output\n")
commented = handed_in(ada, homework, runs.ADD)
handed_in(cleo, homework, "print(4)  # by Cleo\n", name="cleo_miller_7b.py", output="4\n")
handed_in(dan, homework, runs.ADD)
set_clock(11, hours=1)
assert prune_runs() == 1
handed_in(bob, homework, runs.ADD)
sample_run = ran(ada, homework, runs.ADD, output="3\n")
own_run = ran(ada, homework, runs.ADD, own="20 22\n", output="42\n")
ran(eve, homework, "print('an erased run')\n", own="an erased input\n", output="an erased output\n")
handed_in(eve, homework, "print('an erased program')\n", name="eve_erased_7b.py", output="an erased answer\n")
comments.comment(ContestSubmission.objects.get(id=commented), Place(1, 1), "Give the numbers names.", by=f"user:{teacher.id}")
comments.answer(ContestSubmission.objects.get(id=commented), Place(1, 1), "I will call them a and b.")
renaming = {"name": "Pupil 3", "number": cleo.number or "", "reason": "asked for it"}
assert teachers_browser.post(f"/admin/contests/participant/{cleo.id}/adjust/", renaming).status_code == 302
rulings.disqualify(dan.id, by="user:1", reason="Cheating")
erased = eve.id
erase_participant(erased, by="user:1", reason="asked for it")
set_clock(14)
call_command("audit")
marked = publishing.publish(course.id, **BY)

# An exam that has not ended. Its second problem comes from UOJ, and has a grader that prints a token.
exam = new_class("exam", opens_at=march(15), closes_at=march(15) + timedelta(seconds=DECADES))
ContestOptions.objects.filter(activity=exam).update(feedback=Feedback.EXAM)
paper = Round.objects.create(activity=exam, title="Paper")
question = dropped(paper, "question.zip", runs.SUM)
with_token = other_systems.uoj("with_implementer on\ntoken abc123\nn_ex_tests 1\nn_sample_tests 1\n") | {
    "ex_t1.in": "1 2\n",
    "ex_t1.out": "3\n",
    "chk.cpp": '#include "testlib.h"\nint main(int n, char **v) { registerTestlibCmd(n, v); quitf(_ok, "ok"); }\n',
    "require/implementer.cpp": '#include <cstdio>\nint add(int, int);\nint main() { printf("abc123\\n%d\\n", add(1, 2)); }\n',
}
graded = dropped(paper, "graded.zip", with_token)
candidate = factories.ParticipantFactory(activity=exam, user=ada.user, name="Ada")
set_clock(15, hours=1)
withheld = handed_in(candidate, question, runs.ADD)
wrong = "int add(int a, int b) { return a - b; }\n"
token_submission = handed_in(candidate, graded, wrong, name="add.cpp", language="cpp", output="abc123\n-1\n")
token_run = ran(candidate, graded, wrong, language="cpp", output="abc123\n-1\n")

# A class with a function exercise that a fleet judges. A colleague grades by hand.
term = new_class("term", public=True, opens_at=march(16), closes_at=march(18))
Round.objects.create(activity=term, title="Functions")
exercise = Form(teachers_browser, "/admin/contest/term/problems/write")
exercise.fill(title="Warmest day", text="Write `warmest`.", written="function")
exercise.row(1, input="warmest([3, 8, 5])", output="8")
exercise.row(2, input="warmest([-4, -2])", output="-2")
exercise.save()
warmest = Assignment.objects.get(round__activity=term)
finn, gus, hana = (pupil(term, name.lower(), name) for name in ("Finn", "Gus", "Hana"))
colleague = people.account("colleague")
link = invitations.invite(term, name="Second teacher", by=teacher)
with one_transaction():
    invitations.accept(invitations.find(link), colleague)
set_clock(16, hours=1)
fleet = Fleet.add("cloud")
member = fleet.join()
solved_warmest(finn.user, term)
grader = f"user:{colleague.id}"
give_grade(gus.id, warmest.id, points=80.5, max_score=100, note="Shown on paper.", by=grader)
give_grade(hana.id, warmest.id, points=None, max_score=100, note="Ill.", by=grader)
set_clock(19)
call_command("audit")
term_results = publishing.publish(term.id, **BY)

# Afterwards a newcomer practises in its copy.
ContestOptions.objects.filter(activity=term).update(practice_for_all=True)
newcomer = people.account("newt")
practice = copies.enter(term, newcomer)
member = fleet.join()
solved_warmest(newcomer, practice)

# A runner accepts everything. Two others confirm one of its verdicts, and prove the other wrong.
checked = new_class("checked", opens_at=march(18), closes_at=None)
sums = dropped(Round.objects.create(activity=checked, title="Sums"), "sums.zip", runs.SUM)
hall = OpinionSite(SimpleNamespace(problem=sums.assignment, ada=pupil(checked, "wagtails", "Wagtails")))
lenient = hall.runner("lenient", lambda _: "Accepted")
witnesses = [hall.runner(name, sound_verdict) for name in ("lab-1", "lab-2")]
confirmed, disputed = hall.judged(lenient, "right"), hall.judged(lenient, "wrong")
hall.idle(*witnesses, lenient)

# A class gives Python more time. Its second problem has an own type, whose judge reports metrics.
puzzles = new_class("puzzles", public=True, opens_at=march(18), closes_at=march(19) + timedelta(minutes=5))
timed = dropped(Round.objects.create(activity=puzzles, title="Puzzles"), "timed.zip", runs.SUM)
with one_transaction():
    set_time_factors(puzzles.id, {"python": 3})
own_type = {
    "problem_type": GOLF,
    "package": SimpleUploadedFile("golf.json", b'["aa"]'),
    "config": json.dumps({"languages": ["regex"], "metricBounds": {"length": {"max": 80}}}),
}
factories.logged_in(teacher).post(reverse("admin:contests_activity_add_own_type", args=[puzzles.id]), own_type)
run_tasks()
ines = pupil(puzzles, "ines", "Ines")
in_python = json.dumps({"type": "icpc@1", "language": "python3"})
with_factor = people.send(factories.logged_in(ines.user), timed, props=in_python)["id"]
hall_1 = machines.reference_runner("hall-1")
finish(hall_1, {}, verdict="Accepted", score=100, maxScore=100)
factories.logged_in(ines.user).post("/contests/puzzles/submit", {"key": "a", "problem": "B", "code": "a+"})
golfer = factories.box(problem_types=[GOLF])
measured = post(Client(headers=golfer.bearer), "runner/jobs/claim").json()
reported = post(
    Client(headers=golfer.bearer),
    f"runner/jobs/{measured['jobId']}/report",
    leaseToken=measured["leaseToken"],
    verdict="Accepted",
    score=7,
    maxScore=10,
    metrics={"length": 93, "seconds": 0.25},
    extra={"matched": ["aa"]},
)
assert reported.status_code == 200, reported.content
set_clock(19, minutes=6)
call_command("audit")
puzzles_results = publishing.publish(puzzles.id, **BY)

# Two classes have the same results of own judges. One is published as provisional, and the other has not ended.
workshop, _ = class_of_own_problems("workshop", closes_at=march(19) + timedelta(minutes=20))
studio, studio_submissions = class_of_own_problems("studio", closes_at=exam.closes_at)
set_clock(19, minutes=21)
call_command("audit")
workshop_results = publishing.publish(workshop.id, despite=[Override.UNJUDGED], **BY)

# A class has dropped unit tests. A second drop asks which file the pupils write.
units = new_class("units", opens_at=march(18), closes_at=exam.closes_at)
Round.objects.create(activity=units, title="Units")
unit_tests = "from twice import double\ndef test_three():\n    assert double(3) == 6\n"
double = "def double(n):\n    return 2 * n\n"
clear = {"test_twice.py": unit_tests, "twice.py": "def double(n):\n    pass\n", "solution.py": double}
dropping.drop_from_page(teachers_browser, units, {"twice.zip": dropping.archive(clear)})
run_tasks()
pass_trial(units)
unclear = {"tests.py": f"import table\n{unit_tests}", "table.py": "ROWS = 3", "twice.py": double}
dropping.drop_from_page(teachers_browser, units, {"table.zip": dropping.archive(unclear)})
run_tasks()
assert Assignment.objects.filter(round__activity=units).count() == 1
rosa = pupil(units, "rosa", "Rosa")
doubled = {"key": "a", "problem": "A", "language": "python3", "code": double}
assert factories.logged_in(rosa.user).post("/contests/units/submit", doubled).status_code == 302
finish(hall_1, {}, verdict="Accepted", score=100, maxScore=100)

# Another class has answered the question about its unit tests. A hidden test counts, and shows only points.
answered = new_class("answered", opens_at=march(18), closes_at=exam.closes_at)
Round.objects.create(activity=answered, title="Answered")
with_hidden = unclear | {"test_hidden.py": unit_tests.replace("test_three", "test_late")}
script, drops = program_of(teacher), "/api/v1/activities/answered/drops"
asking = script.post(drops, {"package": SimpleUploadedFile("hidden.zip", dropping.archive(with_hidden))}).json()["drops"][0]["id"]
run_tasks()
roles = {"table.py": "given", "twice.py": "solution", "Hidden tests": "count, show only points"}
confirmed_roles = script.post(f"{drops}/{asking}/confirm", {"candidates": [0], "answers": {"0": roles}}, content_type="application/json")
assert confirmed_roles.status_code == 200, confirmed_roles.content
run_tasks()
pass_trial(answered)
pupil(answered, "sven", "Sven")

# A class has a pool of its own. One problem's doubt is answered, and another problem waits for the answer.
north = machines.reference_runner("north-1", tags=["north"])
note_pools(["north"])
seminar = new_class("seminar", opens_at=march(18), closes_at=exam.closes_at, pools=["north"])
topics = Round.objects.create(activity=seminar, title="Topics")
misspelt = runs.SUM | {"problem.yaml": runs.SUM["problem.yaml"] + "validator_flag: float_tolerance 1e-4\n"}
cleared, unanswered = (
    dropped_with_hold(topics, name, misspelt | {"statement/problem.en.md": name}) for name in ("cleared.zip", "open.zip")
)
mended = dropped(topics, "mended.zip", runs.SUM)
xena, yuri = pupil(seminar, "xena", "Xena"), pupil(seminar, "yuri", "Yuri")
OpenForm(teachers_browser, reverse("admin:contests_assignment_answer_doubts", args=[cleared.assignment.id])).save()
sent_by(xena, cleared)
finish(north, {}, verdict="Accepted", score=100, maxScore=100)
behind_doubt = sent_by(xena, unanswered)
assert Lane.objects.get(id=unanswered.assignment.lane_id).hold == "doubt"

# The tests of its third problem are corrected. A rejudging begins by itself, and Yuri's grade is not settled.
unsettled = sent_by(yuri, mended)
finish(north, {}, verdict="Wrong answer", score=0, maxScore=100)
other_tests = runs.SUM | {"data/secret/2.in": "5 5\n", "data/secret/2.ans": "10\n"}
replacing = {"package": SimpleUploadedFile("mended.zip", dropping.archive(other_tests)), "replaces": "C"}
assert script.post("/api/v1/activities/seminar/drops", replacing).status_code == 202
run_tasks()
# Only this lane, so that the other classes' outdated verdicts still wait for the sweep.
rejudge_outdated._follow(ChangedLane.objects.get(lane=mended.assignment.lane_id))
queue.work_off()
finish(north, {}, verdict="Accepted", score=100, maxScore=100)
queue.work_off()
begun_by_itself = Rejudging.objects.get(gives_way=True, aside=True).id

# The server misses a submitted file, so its job waits. The file is back before the backup, which no sweep has seen.
LOST = b"print(3)  # lost for a while\n"
missing_file = sent_by(yuri, cleared, source=LOST)
missed = north.claim()
lost_path = Path(default_storage.path(blob_name(missed["files"][0]["sha256"])))
lost_path.unlink()
assert north.get(f"runner/files/{missed['files'][0]['fileId']}").status_code == 404

# Jobs with different needs wait in a paused pool: more memory, two languages, and a solution of the jury.
south = machines.reference_runner("south-1", tags=["south"], roomBytes=300 << 20)
machines.reference_runner("south-2", tags=["south"], roomBytes=8000 << 20)
note_pools(["south"])
lessons = new_class("lessons", opens_at=march(18), closes_at=exam.closes_at, pools=["south"])
lesson = dropped(Round.objects.create(activity=lessons, title="Lessons"), "lesson.zip", runs.SUM)
zoe = pupil(lessons, "zoe", "Zoe")
needing = {"memory": sent_by(zoe, lesson)}
finish(south, {}, infrastructureFailure=True, failureReason="Too little memory.", roomBytes=300 << 20)
needing["python"] = sent_by(zoe, lesson)
in_java = json.dumps({"type": "icpc@1", "language": "java"})
needing["java"] = people.send(factories.logged_in(zoe.user), lesson, source="class Main {}", name="Main.java", props=in_java)["id"]
solved = runs.SUM | {"submissions/accepted/add.py": runs.ADD}
assert (
    script.post("/api/v1/activities/lessons/drops", {"package": SimpleUploadedFile("solved.zip", dropping.archive(solved))}).status_code
    == 202
)
run_tasks()
queue.verify()
needing["jury"] = Job.objects.filter(lane__problem__slug="solved").earliest("place").submission_id
pause_pool(Pool.objects.get(name="south"), reason="lessons until noon")

# An exam is confined to a network, and its candidate has chosen her computer.
room = new_class("room", opens_at=march(18), closes_at=exam.closes_at)
dropped(Round.objects.create(activity=room, title="Room"), "room.zip", runs.SUM)
ContestOptions.objects.filter(activity=room).update(networks=["10.1.2.0/24"], one_computer=True)
seat = factories.logged_in(pupil(room, "alma", "Alma").user)
assert seat.post("/contests/room/computer", REMOTE_ADDR="10.1.2.3").status_code == 302
seats_cookie = seat.cookies[confinement.COOKIE].value

# Two classes share a pool with a comma in its name. Its only runner falls silent, so its fallback must help.
EAST = "hall, east"
east = machines.reference_runner("east-1", tags=[EAST])
west = machines.reference_runner("west-1", tags=["west"], languages=("python3", "cpp", "c", "java", "javascript"))
note_pools([EAST, "west"])
naming = OpenForm(
    factories.logged_in(User.objects.get(username="director")),
    reverse("admin:runners_pool_choose_fallback", args=[Pool.objects.get(name=EAST).id]),
)
assert naming.send(fallback="west") or naming.send(anyway="on"), naming.errors
essays, quiz = (new_class(slug, opens_at=march(18), closes_at=exam.closes_at, pools=[EAST]) for slug in ("essays", "quiz"))
corrected = dropped(Round.objects.create(activity=essays, title="Essays"), "corrected.zip", runs.SUM)
# Nobody has answered this problem's warning, and it gives verdicts.
doubtful = dropped(Round.objects.create(activity=quiz, title="Quiz"), "doubtful.zip", misspelt)
tara, udo, vera = pupil(essays, "tara", "Tara"), pupil(essays, "udo", "Udo"), pupil(quiz, "vera", "Vera")


def judged_in_east(team, where):
    sent = sent_by(team, where)
    finish(east, {}, verdict="Wrong answer", score=0, maxScore=100)
    return sent


outdated, by_hand = judged_in_east(tara, corrected), judged_in_east(udo, corrected)
judged_in_east(vera, doubtful)
rulings.set_verdict(UUID(by_hand), verdict="Accepted", points=[100], max_score=100, by="user:1", reason="Udo showed it on paper.")
replacing = {"package": SimpleUploadedFile("corrected.zip", dropping.archive(other_tests)), "replaces": "A"}
assert script.post("/api/v1/activities/essays/drops", replacing).status_code == 202
run_tasks()
assert [str(one) for one in outdated_among(ContestSubmission.objects.filter(contest=essays))] == [outdated]
assert [row.warning for row in rows_of(quiz)] == ["1 warning"]
waiting_in_east = [sent_by(tara, corrected), sent_by(vera, doubtful)]

# A listed pupil has not yet entered her personal code.
settings.OPENID = {"name": "School"}
listing = {"teams": [{"name": "Wanda", "login": "wanda"}], "personalCodes": True}
personal_code = script.post("/api/v1/activities/quiz/teams", listing, content_type="application/json").json()["teams"][0]["code"]
settings.OPENID = None

# A drop that waits for the worker.
spring = new_class("spring", opens_at=exam.closes_at, closes_at=None)
dropping.drop_from_page(teachers_browser, spring, {"waiting.zip": dropping.archive(dropping.problem("Waiting"))})
assert not Assignment.objects.filter(round__activity=spring).exists()

# A webhook has one message delivered, one refused, one not tried, and one verdict that it has not seen.
hooked = contest("hooked")
violet = people.participant(hooked, "violet")
webhook, webhook_secret = add_webhook("https://course.invalid/verdicts", hooked.activity)
settings.WEBHOOKS_ALLOW_PRIVATE = True
with webhooks.receiving() as receiver:
    # Only in memory, so that the stored address leads nowhere.
    webhook.url, receiver.secret = receiver.url, webhook_secret
    for receiver.status in (204, 503):
        judged(violet, hooked, verbs.WRONG)
        note_news(webhook)
        assert send_due(webhook) == 1
judged(violet, hooked, verbs.WRONG)
note_news(webhook)
unseen = judged(violet, hooked, verbs.ACCEPTED)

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

director = User.objects.get(username="director")
terms = {"full": {}, "reading": {"is_read_only": True}, "of one contest": {"contest": term.id}, "revoked": {}}
api_tokens = {name: add_token(director, name=name, **limits)[1] for name, limits in terms.items()}
revoke_tokens(name="revoked")

# Answers that are kept for a repeat. Erasing its team blanks the first.
blanked_call = called_with_key("/api/v1/activities/spring/teams", teams=[{"name": "Stoats"}])
erase_participant(spring.participants.get().id, by="user:1", reason="asked for it")
kept_calls = [
    called_with_key("/api/v1/activities", title="Scripted"),
    called_with_key("/api/v1/activities/scripted/teams", teams=[{"name": "Martens"}]),
]

# The only runner of the pool gym is paused, so its fallback gets a job, and fails at it. That job waits again.
gym, loft = (factories.box(name=f"{pool}-1", tags=[pool]) for pool in ("gym", "loft"))
note_pools(["gym", "loft"])
gym_id = Pool.objects.get(name="gym").id
directors_browser = factories.logged_in(director)
naming = OpenForm(directors_browser, reverse("admin:runners_pool_choose_fallback", args=[gym_id]))
assert naming.send(fallback="loft") or naming.send(anyway="on"), naming.errors
OpenForm(directors_browser, reverse("admin:runners_runner_pause", args=[gym.id])).save(reason="closing time")
in_gym = factories.work(pools=["gym"])
failed_by_fallback = factories.submission(in_gym).job
set_clock(19, minutes=23)
verbs.report(verbs.claimed(loft.id), verbs.BROKEN)
assert Job.objects.get(id=failed_by_fallback, state="queued", deliveries=0).delivery_set.get().is_fallback

# A runner is lent to a second pool. Its disk was full for a minute, and that alert is kept.
spare = machines.reference_runner("spare", tags=["annex"])
queue.retag(spare.box.id, tags=["annex", "default"])
Loan.objects.create(runner_id=spare.box.id, pool="default")
for seconds, fault in ((0, machines.FULL), (40, machines.FULL), (60, ""), (100, "")):
    set_clock(19, minutes=25, seconds=seconds)
    machines.describe(spare, fault=fault)
    Runner.objects.filter(id=spare.box.id).update(last_seen_at=database_now())
    watch()
assert AlertPeriod.objects.exclude(ended_at=None).filter(headline__contains="spare is unwell").exists()

# A runner's disk is full. The second watch tells the receiver of the alerts.
unwell = machines.reference_runner("hall-2")
settings.ALERT_URLS = ["json://alerts.invalid/secret-path"]
with mock.patch.object(Address, "send", return_value=Reached.ALL) as send:
    for minutes in (28, 29):
        set_clock(19, minutes=minutes)
        machines.describe(unwell, fault=machines.FULL)
        Runner.objects.filter(id__in=[unwell.box.id, west.box.id]).update(last_seen_at=database_now())
        watch()
assert "hall-2 is unwell" in send.call_args.args[0].body
assert Incident.objects.filter(key__contains=EAST, red=True).exists()

operators = {account.username: factories.logged_in(account).cookies["sessionid"].value for account in (director, colleague)}

rankings = {one.slug: ranking_of(one) for one in (puzzles, workshop, studio)}
grades = {one.slug: grades_of(one, teachers_browser) for one in (puzzles, workshop, studio)}
unsettled_grades = grades_of(seminar, teachers_browser)
lost_path.write_bytes(LOST)

folder = settings.DATA_DIR
call_command("audit", export=folder / "ledger.jsonl", write_anchor=folder / "anchor.jsonl")
stopped_at = database_now()
execute(CLOCK)
dump = subprocess.check_output(["pg_dump", "--no-owner", "--rows-per-insert=1000", settings.DATABASE_URL], text=True)
(folder / "database.sql").write_text(re.sub(r"(?m)^\\(un)?restrict .*\n", "", dump))
(folder / "results.json").write_text(published.document)
(folder / "olympiad.json").write_text(awarded.document)
(folder / "course.json").write_text(marked.document)
(folder / "term.json").write_text(term_results.document)
(folder / "puzzles.json").write_text(puzzles_results.document)
(folder / "workshop.json").write_text(workshop_results.document)
call_command("backup", folder / "backup.zip")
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
    "api_key": api_key,
    "feed_token": resolver.token,
    "commented": commented,
    "sample_run": sample_run,
    "own_run": own_run,
    "expired_run": expired_run,
    "erased": erased,
    "withheld": withheld,
    "token_submission": token_submission,
    "token_run": token_run,
    "operators_sessions": operators,
    "fleet": fleet.id,
    "fleet_token": fleet.token,
    "practice": practice.slug,
    "stopped_at": stopped_at,
    "api_tokens": api_tokens,
    "webhook_secret": webhook_secret,
    "unseen": unseen,
    "alert_urls": settings.ALERT_URLS,
    "unwell_bearer": unwell.box.token,
    "confirmed": confirmed.id,
    "disputed": disputed.id,
    "blanked_call": blanked_call,
    "kept_calls": kept_calls,
    "with_factor": with_factor,
    "measured": measured["submissionId"],
    "golfers_bearer": golfer.token,
    "failed_by_fallback": failed_by_fallback,
    "outdated": outdated,
    "by_hand": by_hand,
    "waiting_in_east": waiting_in_east,
    "personal_code": personal_code,
    "behind_doubt": behind_doubt,
    "unsettled": unsettled,
    "unsettled_grades": unsettled_grades,
    "begun_by_itself": begun_by_itself,
    "missing_file": missing_file,
    "needing": needing,
    "seats_cookie": seats_cookie,
    "rankings": rankings,
    "grades": grades,
    **studio_submissions,
}
(folder / "facts.json").write_text(json.dumps(facts, default=str, indent=2))
shutil.make_archive(str(Path(__file__).with_name(sys.argv[1])), "zip", folder)

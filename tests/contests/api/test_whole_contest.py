"""A script corrects a problem, rejudges it, changes and ends its contest, and reads the ranking."""

from datetime import timedelta
from functools import partial

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from config.shared.database import database_now
from contests.importing import participant_import
from contests.models import Activity, Assignment, ContestOptions, Participant
from contests.pools.routing import assign, configure
from contests.problems.evidence import MEASURING
from contests.problems.holds import review_holds
from contests.schedule import prepare
from contests.submissions.erase import erase_participant, reset_rehearsal
from contests.submissions.rejudge_outdated import rejudge_outdated
from contests.submissions.rulings import set_verdict
from contests.visibility.access import Feedback
from judging import queue, rejudging
from judging.models import KeptAnswer, LedgerRecord, Rejudging, Submission, Verification
from judging.queue import Report
from judging.queue.background.rejudgings import work_off
from judging.queue.exclude import exclude
from tests import factories
from tests.factories import StaffFactory, UserFactory, logged_in
from tests.support.apis.tokens import post, program_of
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.ledger import damage
from tests.support.jobs.meeting import in_threads
from tests.support.pages.reading import texts
from tests.support.problems.dropping import archive, problem
from tests.support.scenes.contests import multipart

COURSE = "activities/course"
ADDRESS = f"/api/v1/{COURSE}"


@pytest.fixture
def script(transactional_db):
    """An administrator's token for one running contest, which has problem A and the Otters."""
    account = UserFactory(superuser=True)
    now = database_now()
    post(program_of(account), "activities", title="Course", opensAt=now - timedelta(hours=1), closesAt=now + timedelta(hours=4))
    made = program_of(account, contest=Activity.objects.get().id)
    upload(made, problem("Sum"))
    post(made, f"{COURSE}/teams", teams=[{"name": "Otters"}])
    made.box = factories.box(problem_types=("icpc@1",))
    return made


def patch(script, path="", **members):
    return script.patch(f"{ADDRESS}{path}", members, content_type="application/json")


def upload(script, files, **fields) -> dict:
    answer = script.post(f"{ADDRESS}/drops", {"package": SimpleUploadedFile("sum.zip", archive(files)), **fields})
    assert answer.status_code == 202, answer.text
    run_tasks()
    [candidate] = script.get(f"{ADDRESS}/drops/{answer.json()['drops'][0]['id']}").json()["candidates"]
    return candidate


def submit(script, name="sum.py"):
    team = Participant.objects.get()
    return script.post(f"{ADDRESS}/teams/{team.id}/problems/A/submissions", **multipart(("file", "print(3)", name)))


def judge(script, verdict, props=""):
    job = factories.claimed(script.box).row
    queue.report(job.id, Report(verdict=verdict, props=props), token=job.token, runner=script.box.id)


def best_row(script, query="") -> dict:
    return script.get(f"{ADDRESS}/ranking{query}").json()["rows"][0]


def corrected() -> dict:
    files = problem("Sum")
    answer = max(name for name in files if name.endswith(".ans"))
    return files | {answer: "4\n"}


def rejudged(script, verdict) -> str:
    begun = post(script, f"{COURSE}/rejudgings", problem="A")
    assert (begun.status_code, begun.json()["pending"]) == (201, 1)
    work_off()
    judge(script, verdict)
    return f"{COURSE}/rejudgings/{begun.json()['id']}"


@pytest.mark.exhaustive
def test_a_corrected_test_changes_the_ranking_once_its_rejudging_is_applied(script):
    submit(script)
    judge(script, "Accepted")
    assert "`replaces`" in upload(script, corrected())["reason"]
    assert upload(script, corrected(), replaces="A")["state"] == "replaced"

    path = rejudged(script, "Wrong answer")
    held = script.get(f"/api/v1/{path}").json()
    asked = post(script, f"{path}/apply")

    assert (held["state"], held["pending"]) == ("open", 0)
    assert held["verdicts"] == [{"old": "Accepted", "new": "Wrong answer", "count": 1}]
    assert asked.status_code == 409
    assert "Otters" in " ".join(asked.json()["consequences"])
    assert best_row(script) == {
        "rank": 1,
        "teamId": str(Participant.objects.get().id),
        "name": "Otters",
        "solved": 1,
        "timeSeconds": 3600,
        "problems": [{"problem": "A", "solved": True, "tries": 1, "pending": 0}],
    }
    assert post(script, f"{path}/apply", confirm=asked.json()["confirm"]).json()["state"] == "applied"
    assert best_row(script)["solved"] == 0


def test_a_rejudging_that_is_out_of_date_says_so_and_can_be_discarded(script):
    submit(script)
    judge(script, "Accepted")
    path = rejudged(script, "Accepted")
    upload(script, corrected(), replaces="A")

    asked = post(script, f"{path}/apply").json()

    assert asked["consequences"] == ["1 submission would have a verdict from earlier tests or limits."]
    assert post(script, f"{path}/discard").json()["state"] in ("cancelling", "cancelled")
    assert post(script, f"{path}/apply", confirm=asked["confirm"]).status_code == 409


def outdated(script) -> list[bool]:
    """Return which submissions are marked, the oldest first. The problem must count as many."""
    marks = [sent.get("outdated", False) for sent in script.get(f"{ADDRESS}/submissions").json()["submissions"]]
    assert script.get(f"{ADDRESS}/problems").json()["problems"][0]["outdatedVerdicts"] == sum(marks)
    return marks[::-1]


@pytest.mark.exhaustive
def test_a_limit_that_changes_during_a_run_outdates_its_verdict(script):
    submit(script)
    submit(script)
    job = factories.claimed(script.box).row
    patch(script, "/problems/A", timeLimitSeconds=7)
    queue.report(job.id, Report(verdict="Accepted"), token=job.token, runner=script.box.id)
    # No team had a verdict when the limit changed, so the problem was held.
    review_holds()
    judge(script, "Accepted")
    assert outdated(script) == [True, False]

    for config, is_other in (
        ('{"limits":{"timeMs":7000,"memoryBytes":99000000}}', True),
        ('{"limits":{"timeMs":7000,"outputBytes":99}}', True),
        ('{"limits":{"timeMs":7000},"overrideLimits":{"python":{"timeMs":9000}}}', True),
        ('{"limits":{"timeMs":7000},"overrideLimits":{"java":{"timeMs":9000}}}', False),
        ('{"limits":{"timeMs":8000},"overrideLimits":{"java":{"timeMs":9000}}}', True),
        ('{"limits":{"timeMs":7000,"outputBytes":8388608}}', False),
        ('{"limits":{"timeMs":7000},"languages":["python3"]}', False),
    ):
        configure(Assignment.objects.get(), config=config)
        assert outdated(script) == [True, is_other], config
    overview = logged_in(script.token.user).get("/admin/contest/course/")
    assert "Still with an earlier verdict: 1 submission." in overview.text


@pytest.mark.exhaustive
@pytest.mark.parametrize("changed", ["tests", "limit"])
def test_a_second_correction_outdates_what_a_rejudging_skipped_and_what_came_later(script, changed):
    submit(script)
    first = post(script, f"{COURSE}/rejudgings", problem="A").json()["id"]
    work_off()
    judge(script, "Accepted")
    submit(script)
    running = factories.claimed(script.box).row
    assert script.get(f"{ADDRESS}/rejudgings/{first}").json()["outdated"] == 0

    if changed == "tests":
        upload(script, corrected(), replaces="A")
    else:
        patch(script, "/problems/A", timeLimitSeconds=7)
    assert script.get(f"{ADDRESS}/rejudgings/{first}").json()["outdated"] == 2

    rejudge_outdated()
    assert script.get(f"{ADDRESS}/rejudgings/{first}").json()["outdated"] == 0
    work_off()
    queue.report(running.id, Report(verdict="Accepted"), token=running.token, runner=script.box.id)
    judge(script, "Accepted")
    judge(script, "Accepted")
    assert outdated(script) == [True, True]
    assert post(script, f"{COURSE}/rejudgings/{first}/apply").status_code == 200
    assert outdated(script) == [False, False]


@pytest.mark.exhaustive
def test_a_rejudging_of_a_problem_answers_for_a_submission_that_arrived_before_it_and_was_stored_after(script):
    submit(script)
    judge(script, "Accepted")
    batch = post(script, f"{COURSE}/rejudgings", problem="A").json()["id"]
    slow = submit(script).json()["id"]
    damage("UPDATE judging_submission SET created_at = created_at - interval '30 seconds' WHERE id = %s", slow)
    judge(script, "Accepted")

    upload(script, corrected(), replaces="A")

    assert script.get(f"{ADDRESS}/rejudgings/{batch}").json()["outdated"] == 1


@pytest.mark.exhaustive
def test_a_rejudging_of_some_submissions_does_not_answer_for_the_others(script):
    for _ in range(2):
        chosen = submit(script).json()["id"]
        judge(script, "Accepted")
    upload(script, corrected(), replaces="A")
    batch = rejudging.begin([chosen], by="user:1", wanted=rejudging.Wanted("One", aside=True))
    work_off()
    judge(script, "Accepted")

    assert script.get(f"{ADDRESS}/rejudgings/{batch}").json()["outdated"] == 0


@pytest.mark.exhaustive
def test_a_rejudging_is_not_out_of_date_where_beginning_again_would_not_help(script):
    sent = [submit(script).json()["id"] for _ in range(3)]
    for _ in sent:
        judge(script, "Accepted")
    upload(script, corrected(), replaces="A")
    batch = post(script, f"{COURSE}/rejudgings", problem="A").json()["id"]
    work_off()
    judge(script, "Accepted")
    judge(script, "Accepted")
    queue.cancel(factories.claimed(script.box).row.id, by="system", reason="It hangs")
    assert script.get(f"{ADDRESS}/rejudgings/{batch}").json()["outdated"] == 0

    upload(script, corrected() | {"data/secret/9.in": "9", "data/secret/9.ans": "9"}, replaces="A")
    configure(Assignment.objects.get(), config='{"overrideLimits":{"java":{"timeMs":9000}}}')
    assert script.get(f"{ADDRESS}/rejudgings/{batch}").json()["outdated"] == 3
    exclude(sent[0], by="system", reason="Sent by the coach")
    set_verdict(sent[1], verdict="Wrong answer", points=[0], max_score=1, by="system", reason="Copied")
    assert script.get(f"{ADDRESS}/rejudgings/{batch}").json()["outdated"] == 1


@pytest.mark.exhaustive
def test_limits_are_set_one_by_one_and_taken_back(script):
    own = script.get(f"{ADDRESS}/problems/A").json()["timeLimitSeconds"]

    assert patch(script, "/problems/A", timeLimitSeconds=2.5).json()["timeLimitSeconds"] == 2.5
    both = patch(script, "/problems/A", submissionLimit=3).json()
    assert (both["timeLimitSeconds"], both["submissionLimit"]) == (2.5, 3)
    assert patch(script, "/problems/A", timeLimitSeconds=None).json()["timeLimitSeconds"] == own
    for wrong in (0, "nan", 1e9):
        assert list(patch(script, "/problems/A", timeLimitSeconds=wrong).json()["errors"]) == ["timeLimitSeconds"]
    assert patch(script, "/problems/B", submissionLimit=3).status_code == 404


@pytest.mark.exhaustive
def test_a_problem_without_a_time_limit_is_named_and_gets_one(script):
    files = {"1.in": "5 2\n", "1.out": "3\n", "statement.md": "# Minus\nSubtract."}
    script.post(f"{ADDRESS}/drops", {"package": SimpleUploadedFile("minus.zip", archive(files))})
    run_tasks()

    faults = [one.get("fault") for one in script.get(f"{ADDRESS}/problems").json()["problems"]]

    assert faults == [None, "needs a time limit"]
    assert "fault" not in patch(script, "/problems/B", timeLimitSeconds=1).json()


def test_warnings_are_checked_only_after_they_were_read(script):
    upload(script, problem("Sum", "limits: {time_limit: 2}\nvalidator_flag: case_sensitive"), replaces="A")
    warnings = script.get(f"{ADDRESS}/problems/A").json()["warnings"]

    asked = post(script, f"{COURSE}/problems/A/check").json()
    checked = post(script, f"{COURSE}/problems/A/check", confirm=asked["confirm"]).json()

    assert asked["consequences"] == warnings != []
    assert checked["warnings"] == []
    assert f"Checked: {warnings[0]}" in checked["notes"]


@pytest.mark.exhaustive
def test_times_that_leave_a_submission_out_are_asked_about_in_plain_text(script):
    submit(script)
    judge(script, "Accepted")
    before = script.get(ADDRESS).json()
    renamed = patch(script, title="<b>Cup</b> & more").json()
    earlier = database_now() - timedelta(minutes=30)

    asked = patch(script, closesAt=earlier).json()

    assert renamed == before | {"title": "<b>Cup</b> & more"}
    assert "will stop counting" in " ".join(asked["consequences"])
    assert "<time" not in " ".join(asked["consequences"])
    assert Activity.objects.get().closes_at > earlier
    assert patch(script, closesAt=earlier, confirm=asked["confirm"]).status_code == 200
    assert best_row(script)["solved"] == 0
    assert LedgerRecord.objects.filter(thread=Activity.objects.get().id).latest("n").actor == script.token.actor


def test_wrong_times_name_their_member(script):
    wrong = {"closesAt": "2001-01-01T00:00:00Z", "freezeMinutes": 600, "opensAt": "tomorrow", "kind": "class"}

    assert {name: list(patch(script, **{name: value}).json()["errors"]) for name, value in wrong.items()} == {
        name: [name] for name in wrong
    }


def test_the_ranking_has_the_freezes_results_unless_the_public_one_is_asked_for(script):
    assert patch(script, freezeMinutes=250).status_code == 200
    submit(script)
    judge(script, "Accepted")

    asked = post(script, f"{COURSE}/end").json()
    ended = post(script, f"{COURSE}/end", confirm=asked["confirm"])

    assert asked["consequences"]
    assert ended.status_code == 200
    assert Activity.objects.get().closes_at <= database_now()
    assert [best_row(script, query)["solved"] for query in ("", "?board=public")] == [1, 0]
    assert [script.get(f"{ADDRESS}/ranking?{query}").status_code for query in ("bord=public", "group=none")] == [400, 404]
    assert list(patch(script, freezeMinutes=None).json()["errors"]) == ["freezeMinutes"]
    assert post(script, f"{COURSE}/end").status_code == 409


def test_a_contest_is_deleted_after_a_question(script):
    asked = script.delete(ADDRESS, "null", content_type="application/json").json()

    assert asked["consequences"] == ["Course goes with 1 team and 1 problem."]
    assert Activity.objects.exists()
    assert script.delete(f"{ADDRESS}?confirm={asked['confirm']}").status_code == 204
    assert not Activity.objects.exists()


def test_an_empty_contest_is_deleted_without_a_question(transactional_db):
    script = program_of(UserFactory(superuser=True))
    factories.ActivityFactory(slug="course")

    assert script.delete(ADDRESS).status_code == 204


def test_a_current_rejudging_that_changes_nothing_is_applied_without_a_question(script):
    submit(script)
    judge(script, "Accepted")

    assert post(script, f"{rejudged(script, 'Accepted')}/apply").json()["state"] == "applied"


def test_a_contest_with_submissions_stays(script):
    submit(script)

    assert script.delete(ADDRESS).json()["code"] == "row.stillUsed"


def test_an_operator_who_may_only_look_changes_nothing(script):
    submit(script)
    judge(script, "Accepted")
    path = rejudged(script, "Wrong answer")
    rights = ("contests.view_activity", "contests.view_assignment", "judging.view_rejudging", "judging.view_submission")

    for reader in (program_of(StaffFactory(permissions=rights)), program_of(Participant.objects.get().user)):
        acts = [f"{COURSE}/end", f"{COURSE}/problems/A/check", f"{COURSE}/rejudgings", f"{path}/apply", f"{path}/discard"]
        answers = [post(reader, act) for act in acts]
        answers += [patch(reader, title="x"), patch(reader, "/problems/A", submissionLimit=1), reader.delete(ADDRESS)]
        answers.append(reader.post(f"{ADDRESS}/drops", {"package": SimpleUploadedFile("a.zip", b"x"), "replaces": "A"}))

        assert {answer.status_code for answer in answers} == {403}


def test_the_language_is_that_of_the_files_name_among_those_listed(script):
    ContestOptions.objects.update(languages=["python3"])

    listed = program_of(Participant.objects.get().user).get(f"{ADDRESS}/languages").json()["languages"]

    assert [(one["id"], one["extensions"][0]) for one in listed] == [("python3", ".py")]
    assert [submit(script, name).status_code for name in ("A.py", "A.cpp", "A")] == [201, 422, 422]
    assert Submission.objects.get(author__isnull=False).props == '{"type":"icpc@1","language":"python3"}'


def test_the_line_on_a_teams_page_submits(script):
    user = Participant.objects.get().user
    [curl, other] = texts(logged_in(user).get("/contests/course/languages"), "#terminal ~ ul pre")

    sent = program_of(user).post(curl.split()[-1], **multipart(("file", "print(3)", "A.py")))

    assert curl.endswith("-F file=@A.py http://testserver/api/v1/activities/course/problems/A/submissions")
    assert other == "submit --url http://testserver/ --contest course A.py"
    assert sent.status_code == 201
    assert "python3" in Submission.objects.get(id=sent.json()["id"]).props


@first_in_gate(("level", "told"), [(Feedback.FIRST_FAILED, 3), (Feedback.VERDICT, None), (Feedback.EXAM, None)])
def test_a_team_learns_the_first_failed_test_where_its_page_names_it(script, level, told):
    ContestOptions.objects.update(feedback=level)
    address = submit(script)["Location"]
    judge(script, "Wrong answer", '{"failedTest":3,"tests":5}')

    assert program_of(Participant.objects.get().user).get(address).json().get("failedTest") == told
    assert script.get(address).json()["failedTest"] == 3


@pytest.mark.exhaustive
def test_a_second_rejudging_is_refused_until_the_first_is_settled(script):
    submit(script)
    judge(script, "Accepted")
    path = rejudged(script, "Accepted")

    second = post(script, f"{COURSE}/rejudgings", problem="A")

    assert (second.status_code, second.json()["code"]) == (409, "rejudging.held")
    assert str(Rejudging.objects.get().id) in second.json()["detail"]
    assert post(script, f"{path}/apply").status_code == 200
    assert post(script, f"{COURSE}/rejudgings", problem="A").status_code == 201


ERASINGS = {
    "team": lambda: erase_participant(Participant.objects.first().id, by="system", reason="Asked"),
    "reset": lambda: reset_rehearsal(Activity.objects.get().id, by="system", reason="Asked"),
    "contest": lambda: prepare.remove(Activity.objects.get().id),
}


@first_in_gate("erasing", ERASINGS)
def test_erasing_blanks_the_kept_answers(script, erasing):
    Activity.objects.update(demo=True)
    operator = program_of(script.token.user)
    call = {
        "data": {"teams": [{"name": "Voles", "password": "by the river bank"}]},
        "content_type": "application/json",
        "headers": {"Idempotency-Key": "k"},
    }
    assert operator.post(f"{ADDRESS}/teams", **call).status_code == 201

    ERASINGS[erasing]()
    repeat = operator.post(f"{ADDRESS}/teams", **call)

    assert bytes(KeptAnswer.objects.get().encrypted) == b""
    assert (repeat.status_code, repeat.json()["code"]) == (422, "key.erased")


def test_an_empty_value_in_an_address_or_a_form_is_refused(script):
    form = {"package": SimpleUploadedFile("sum.zip", archive(corrected())), "replaces": ""}

    answers = [script.get(f"{ADDRESS}/ranking?{name}=") for name in ("board", "group")]
    answers.append(script.post(f"{ADDRESS}/drops", form))

    assert [list(one.json()["errors"]) for one in answers] == [["board"], ["group"], ["replaces"]]


@pytest.mark.exhaustive
def test_of_several_deletions_at_once_one_succeeds(script):
    address = f"{ADDRESS}?confirm={script.delete(ADDRESS).json()['confirm']}"
    operators = [program_of(script.token.user) for _ in range(4)]

    answers = in_threads(*[partial(operator.delete, address) for operator in operators])

    assert sorted(answer.status_code for answer in answers) == [204, 404, 404, 404]


def test_refused_teams_cost_no_hashing(script, monkeypatch):
    hashed = []
    monkeypatch.setattr(participant_import, "make_password", hashed.append)
    operator = program_of(script.token.user)
    good = {"login": "voles", "password": "by the river bank"}
    others = [{"login": "no login"}, {"login": UserFactory().username}]

    answers = [post(operator, f"{COURSE}/teams", teams=[good, other]) for other in others]

    assert ([answer.status_code for answer in answers], hashed) == ([400, 409], [])


def test_a_row_counts_its_solved_problems_where_points_decide_too(script):
    Activity.objects.update(scoring="best")
    submit(script)
    job = factories.claimed(script.box).row
    queue.report(job.id, Report(verdict="Accepted", score=1, max_score=1), token=job.token, runner=script.box.id)

    row = best_row(script)

    assert (row["solved"], row["problems"][0]["solved"]) == (1, True)


def test_the_ranking_has_both_problems_of_one_letter(script):
    first = Assignment.objects.get()
    part = factories.RoundFactory(activity=first.round.activity, position=first.round.position + 1)
    assign(part, first.problem, slug="A")

    assert len(best_row(script)["problems"]) == 2


@pytest.mark.exhaustive
def test_a_first_time_limit_has_the_solutions_tried(script):
    files = problem("Oak", "") | {"submissions/accepted/sum.py": "print(3)"}
    script.post(f"{ADDRESS}/drops", {"package": SimpleUploadedFile("oak.zip", archive(files))})
    run_tasks()
    tried = Verification.objects.exclude(reason=MEASURING)
    assert not tried.exists()

    assert patch(script, "/problems/B", timeLimitSeconds=3).status_code == 200

    assert '"timeMs":3000' in tried.get().lane.config

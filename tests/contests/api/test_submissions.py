"""Sending in, and looking at what became of it: contests/api/submissions.py and source.py."""

import hashlib
import json
from datetime import timedelta
from uuid import UUID, uuid4

import pytest
from django.core.files.storage import default_storage
from django.test import Client
from django.utils import timezone

from config.operations.server.transfers import NotAccepted
from contests.models import Activity, Assignment, Round
from contests.pools.routing import assign
from judging import files, queue
from judging.files import blob_name
from judging.models import Job, Lane, StoredFile, Submission, SubmissionFile
from judging.notify import Judged, Poll
from judging.queue import Report, exclude
from runners.agent.rules.language_table import languages
from runners.keys import new_id
from tests import factories
from tests.factories import ActivityFactory, ProblemVersionFactory, RoundFactory, UserFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.pages.site import judged_with
from tests.support.scenes.contests import API, PYTHON, account, at_once, multipart, operator_with, participant, program, send

pytestmark = pytest.mark.django_db(transaction=True)


def judged(box, verdict="Accepted", **more):
    job = factories.claimed(box)
    queue.report(job.row.id, Report(verdict=verdict, **more), token=job.row.token, runner=box.id)
    return job


def stored(receipt) -> bytes:
    file = SubmissionFile.objects.select_related("file").get(submission=receipt["id"]).file
    with files.open_file(file) as content:
        return content.read()


# Sending in.


def test_a_program_may_have_several_files_of_different_names(contest, student):
    main, helper = ("file", "import add", "sum.py"), ("file", "x = 3", "add.py")

    assert student.post(contest.sending, **multipart(main, main)).status_code == 422
    assert student.post(contest.sending, **multipart(helper, main)).json()["fileName"] == "sum.py"
    assert list(SubmissionFile.objects.values_list("name", "file_name")) == [("source", "sum.py"), ("beside-1", "add.py")]


@pytest.mark.quick
def test_what_is_sent_in_is_queued_and_found_at_the_place_named(contest, student):
    answer = student.post(contest.sending, **program())
    receipt = answer.json()

    assert (answer.status_code, receipt["state"]) == (201, "queued")
    assert answer["Location"] == f"{contest.url}/submissions/{receipt['id']}"
    assert student.get(answer["Location"]).json() == receipt
    assert (receipt["problem"], receipt["fileName"]) == ("A", "main.py")
    assert [(row["attempt"], row["state"], row["deliveries"]) for row in receipt["attempts"]] == [(1, "queued", 0)]


def test_a_runner_is_handed_what_was_sent(contest, student):
    receipt = send(student, contest, source="print(5)\n", name="five.py")

    job = factories.claimed(factories.box())

    assert str(job.row.submission) == receipt["id"]
    assert json.loads(job.props) == json.loads(PYTHON)
    [file] = job.files
    assert (file["name"], file["fileName"], file["sha256"]) == ("source", "five.py", hashlib.sha256(b"print(5)\n").hexdigest())


@first_in_gate("source", [b"/* \xc4\xe3 */ int main(){}", b"int x;\x00", b"\r\n\r\n--\r\n", bytes(range(256)), "é\n".encode("utf-16")])
@first_in_gate("field", ["file", "code"])
def test_every_byte_of_a_source_is_kept(contest, student, source, field):
    fields = ((field, source, "a.c" if field == "file" else None), ("fileName", "a.c", None))

    answer = student.post(contest.sending, **multipart(*fields))

    assert answer.status_code == 201
    assert stored(answer.json()) == source


@pytest.mark.parametrize("name", ["решение.cpp", "a b.py", "n" * 252 + ".py", "'; DROP TABLE x; --.c", "&#47;.c", "💯.java", "a.b.c.py"])
def test_any_name_without_separators_is_kept(contest, student, name):
    assert send(student, contest, name=name)["fileName"] == name


@pytest.mark.parametrize(
    ("name", "rule"),
    [
        ("n" * 300, "at most 255 characters long"),
        ("../../etc/passwd", "free of path separators and control characters"),
        ("C:\\x.c", "free of path separators and control characters"),
        ("a\tb.py", "free of path separators and control characters"),
        ("a\x00.py", "free of path separators and control characters"),
        ("..", "free of path separators and control characters"),
        ("  ", "required and not blank: send fileName with pasted code"),
    ],
)
def test_a_name_that_breaks_a_rule_is_refused_with_it(contest, student, name, rule):
    answers = [
        student.post(contest.sending, **program(name=name)),
        student.post(contest.sending, **multipart(("code", "x", None), ("fileName", name, None))),
    ]

    assert [(answer.status_code, answer.json()["code"]) for answer in answers] == [(422, "submission.fileName")] * 2
    assert all(answer.json()["errors"] == {"fileName": [rule]} for answer in answers)
    assert Submission.objects.count() == StoredFile.objects.exclude(name="package.zip").count() == 0


def test_pasted_code_needs_a_name(contest, student):
    answer = student.post(contest.sending, **multipart(("code", "print(3)", None)))

    assert (answer.status_code, answer.json()["code"]) == (422, "submission.fileName")


@pytest.mark.parametrize(
    ("fields", "code"),
    [
        ((), "file.required"),
        ((("file", "", "a.py"),), "file.required"),
        ((("code", "", None), ("fileName", "a.py", None)), "file.required"),
        (tuple(("file", "1", f"{n}.py") for n in range(11)), "file.tooMany"),
        ((("file", "1", "a.py"), ("code", "2", None)), "file.tooMany"),
        ((("file", "1", "a.py"), ("sha256", "0" * 64, None)), "checksum_mismatch"),
        ((("file", "1", "a.py"), ("sha256", "no hash", None)), "checksum_mismatch"),
        ((("file", "1", "a.py"), ("props", "{", None)), "opaque.notJson"),
        ((("file", "1", "a.py"), ("props", b"\xff", None)), "opaque.notJson"),
        ((("file", "1", "a.py"), ("props", "[" * 50_000, None)), "opaque.notJson"),
        ((("file", "1", "a.py"), ("props", "[]", None)), "opaque.notAnObject"),
        ((("file", "1", "a.py"), ("props", json.dumps({"x": "y" * 262_144}), None)), "opaque.tooLarge"),
    ],
)
def test_what_cannot_be_followed_is_refused_and_nothing_enters(contest, student, fields, code):
    answer = student.post(contest.sending, **multipart(*fields))

    assert (answer.status_code, answer.json()["code"]) == (422, code)
    assert Submission.objects.count() == 0


def test_a_hash_that_fits_is_welcome(contest, student):
    right = hashlib.sha256(b"1").hexdigest().upper()

    assert student.post(contest.sending, **multipart(("sha256", right, None), ("file", "1", "a.py"))).status_code == 201


def test_props_travel_compact_and_empty_ones_not_at_all(contest, student):
    receipts = [send(student, contest, props=props, name="notes.txt") for props in ('{ "a": [1.50, "\\u0000\\ud800"] }', "{}", "")]

    assert [Submission.objects.get(id=receipt["id"]).props for receipt in receipts] == ['{"a":[1.50,"\\u0000\ufffd"]}', "", ""]


@pytest.mark.parametrize(
    ("body", "content_type", "code"),
    [
        (b"{}", "application/json", "request.notMultipart"),
        (b"", "", "request.notMultipart"),
        (b"x", "multipart/form-data", "request.notMultipart"),
        (b"--b\r\n", "multipart/form-data; boundary=b", "request.malformed"),
        (b"\xff" * 5000, "multipart/form-data; boundary=b", "request.malformed"),
    ],
)
def test_what_is_no_form_is_refused(contest, student, body, content_type, code):
    answer = student.post(contest.sending, body, content_type=content_type)

    assert (answer.status_code, answer.json()["code"]) == (422, code)


def test_a_body_that_the_server_did_not_take_is_refused_with_the_limit(contest, student, settings):
    answer = student.post(contest.sending, **program(), **{"wsgi.input": NotAccepted()})

    assert (answer.status_code, answer.json()["detail"]) == (413, f"A source has at most {settings.LIMITS.submission_bytes} bytes.")


def test_a_source_may_be_as_large_as_the_limit_and_no_larger(contest, student, settings):
    most = settings.LIMITS.submission_bytes

    answers = [student.post(contest.sending, **program(b"x" * size)) for size in (most, most + 1, most + 2_000_000)]

    assert [answer.status_code for answer in answers] == [201, 413, 413]
    assert {answer.json()["detail"] for answer in answers[1:]} == {f"A source has at most {settings.LIMITS.submission_bytes} bytes."}
    assert answers[1].json()["code"] == "payload_too_large"


def test_an_unknown_problem_and_an_unknown_activity_are_not_found(contest, student):
    places = [f"{contest.url}/problems/Z/submissions", f"{API}/activities/NONE/problems/A/submissions"]

    assert [student.post(place, **program()).status_code for place in places] == [404, 404]


def test_only_who_takes_part_may_send(contest):
    answers = [client.post(contest.sending, **program()) for client in (logged_in(UserFactory()), Client())]

    assert [(answer.status_code, answer.json()["code"]) for answer in answers] == [
        (403, "activity.notEnrolled"),
        (401, "unauthenticated"),
    ]


@pytest.mark.parametrize("model", [Activity, Round])
def test_before_the_start_nothing_enters_and_nothing_is_stored(contest, student, model):
    model.objects.update(opens_at=timezone.now() + timedelta(hours=1))
    files = StoredFile.objects.count()

    answer = student.post(contest.sending, **program())

    assert (answer.status_code, answer.json()["code"]) == (409, "activity.closed")
    assert StoredFile.objects.count() == files


def test_the_limit_counts_each_participants_own(contest, student, rival):
    Assignment.objects.update(submission_limit=2)

    codes = [student.post(contest.sending, **program()).status_code for _ in range(3)]

    assert codes == [201, 201, 409]
    assert rival.post(contest.sending, **program()).status_code == 201


def in_language(language) -> dict:
    return program(props=json.dumps({"language": language}))


@pytest.mark.parametrize(("listed", "language"), [(["cpp", "java"], "python3"), (["python"], "cobol"), (["cpp17"], "cpp20")])
def test_an_assignment_that_lists_its_languages_refuses_others_at_the_door(contest, student, listed, language):
    Lane.objects.update(config=json.dumps({"languages": listed}))

    answer = student.post(contest.sending, **in_language(language))

    assert (answer.status_code, answer.json()["code"]) == (422, "submission.language")
    assert answer.json()["detail"] == f"This problem does not take {language!r}. It takes: {', '.join(listed)}."
    assert not StoredFile.objects.filter(name="main.py").exists()


@first_in_gate(
    ("config", "language"),
    [
        ({"languages": ["cpp"]}, "cpp17"),
        ({"languages": ["cpp17"]}, "C++17"),
        ({"languages": ["python3"]}, "python3"),
        ({"languages": ["cobol"]}, "cobol"),
        ({"languages": ["cpp"]}, None),
        ({"languages": ["cpp"]}, 5),
        ({"languages": []}, "python3"),
        ({"languages": "cpp"}, "python3"),
        ({"languages": ["cpp", 5]}, "python3"),
        ({"languages": {"cpp": True}}, "python3"),
        ({"type": "standard-io@1"}, "python3"),
        (None, "python3"),
    ],
)
def test_no_other_configuration_refuses_anybody(contest, student, config, language):
    Lane.objects.update(config=json.dumps(config) if config else "")

    assert student.post(contest.sending, **in_language(language)).status_code == 201


def test_a_wrong_table_of_languages_loses_no_submission(contest, student, monkeypatch):
    Lane.objects.update(config=json.dumps({"languages": ["cpp"]}))
    monkeypatch.setenv("ASSIZE_LANGUAGES", "/nowhere")
    languages.cache_clear()
    try:
        assert student.post(contest.sending, **in_language("python3")).status_code == 201
    finally:
        monkeypatch.undo()
        languages.cache_clear()


def test_what_a_list_means_in_a_foreign_type_is_its_runners_to_say(contest, student):
    Lane.objects.update(problem_type="other@1", config=json.dumps({"languages": ["cpp"]}))

    assert student.post(contest.sending, **in_language("python3")).status_code == 201


def test_a_retry_is_answered_whatever_languages_are_taken_since(contest, student):
    said = {**in_language("python3"), "headers": {"Idempotency-Key": "k"}}
    first = student.post(contest.sending, **said)
    Lane.objects.update(config=json.dumps({"languages": ["cpp"]}))

    assert student.post(contest.sending, **said).json()["id"] == first.json()["id"]


# The idempotency key.


def test_a_repeat_under_a_key_answers_the_first_submission(contest, student):
    first, again = (student.post(contest.sending, **program(), headers={"Idempotency-Key": "k"}) for _ in range(2))

    assert (first.status_code, again.status_code) == (201, 200)
    assert first.json() == again.json()
    assert Submission.objects.count() == 1


def test_a_repeat_is_answered_after_everything_closed_and_with_what_became_of_it(contest, student):
    first = student.post(contest.sending, **program(), headers={"Idempotency-Key": "k"}).json()
    judged(factories.box())
    Activity.objects.update(closes_at=timezone.now())

    again = student.post(contest.sending, **program(), headers={"Idempotency-Key": "k"})

    assert (again.status_code, again.json()["id"], again.json()["verdict"]) == (200, first["id"], "Accepted")


def test_another_program_under_a_used_key_is_refused(contest, student):
    student.post(contest.sending, **program(), headers={"Idempotency-Key": "k"})

    answer = student.post(contest.sending, **program(b"other"), headers={"Idempotency-Key": "k"})

    assert (answer.status_code, answer.json()["code"]) == (409, "submission.key.reused")


def test_a_repeat_is_the_first_submission_whatever_version_came_out_or_round_opened_since(contest, student):
    first = student.post(contest.sending, **program(), headers={"Idempotency-Key": "k"})
    problem = contest.assignment.problem
    ProblemVersionFactory(problem=problem, number=2, package=factories.package(b"PK second"))
    assert repeated(student, contest) == first.json()["id"]

    Round.objects.update(closes_at=timezone.now() - timedelta(hours=1))
    assign(RoundFactory(activity=contest.activity, position=2), problem, slug="A")
    assert repeated(student, contest) == first.json()["id"]


def repeated(client, contest) -> str:
    answer = client.post(contest.sending, **program(), headers={"Idempotency-Key": "k"})
    assert answer.status_code == 200, answer.content
    return answer.json()["id"]


def test_keys_of_two_participants_never_meet(contest, student, rival):
    answers = [client.post(contest.sending, **program(), headers={"Idempotency-Key": "k"}) for client in (student, rival)]

    assert [answer.status_code for answer in answers] == [201, 201]


def test_a_key_that_is_too_long_is_refused(contest, student):
    answers = [student.post(contest.sending, **program(), headers={"Idempotency-Key": "k" * length}) for length in (200, 201)]

    assert [answer.status_code for answer in answers] == [201, 400]


@pytest.mark.parametrize("limit", [None, 1])
def test_a_form_sent_many_times_at_once_under_one_key_is_one_submission(contest, limit):
    user = account("hasty")
    student = logged_in(user)
    student.post(f"{contest.url}/enrolment")
    Assignment.objects.update(submission_limit=limit)
    sent = {**program(), "headers": {"Idempotency-Key": "k"}}

    answers = at_once(user, lambda client: client.post(contest.sending, **sent))

    assert sorted(answer.status_code for answer in answers) == [200, 200, 200, 201]
    assert len({answer.json()["id"] for answer in answers}) == 1


# Looking.


def test_a_verdict_is_shown_with_its_score(contest, student):
    receipt = send(student, contest)
    judged(factories.box(), "Partial", score=40.0, max_score=100.0)

    seen = student.get(f"{contest.url}/submissions/{receipt['id']}").json()

    assert (seen["state"], seen["verdict"], seen["score"], seen["maxScore"]) == ("completed", "Partial", 40.0, 100.0)
    assert seen["attempts"][0]["deliveries"] == 1


def test_a_rejudge_speaks_once_it_is_there_and_attempts_come_newest_first(contest, student):
    receipt, box = send(student, contest), factories.box()
    judged(box, "Wrong answer")
    queue.rejudge(receipt["id"], by="user:1", reason="new tests")

    waiting = student.get(f"{contest.url}/submissions/{receipt['id']}").json()
    judged(box, "Accepted")
    after = student.get(f"{contest.url}/submissions/{receipt['id']}").json()

    assert (waiting["state"], waiting["verdict"], waiting["attempts"][0]["state"]) == ("completed", "Wrong answer", "queued")
    assert after["verdict"] == "Accepted"
    assert [(row["attempt"], row["verdict"]) for row in after["attempts"]] == [(2, "Accepted"), (1, "Wrong answer")]


def test_a_cancelled_rejudge_leaves_the_verdict_that_was(contest, student):
    receipt = send(student, contest)
    judged(factories.box(), "Accepted")
    job = queue.rejudge(receipt["id"], by="user:1", reason="")
    queue.cancel(job, by="user:1", reason="")

    seen = student.get(f"{contest.url}/submissions/{receipt['id']}").json()

    assert (seen["state"], seen["verdict"]) == ("completed", "Accepted")
    assert [row["state"] for row in seen["attempts"]] == ["cancelled", "completed"]


def test_a_voided_result_shows_no_verdict(contest, student):
    receipt = send(student, contest)
    job = judged(factories.box())
    queue.void(job.row.id, by="user:1", reason="leak")

    seen = student.get(f"{contest.url}/submissions/{receipt['id']}").json()

    assert "verdict" not in seen
    assert seen["attempts"][0]["voided"] is True


def test_reasons_and_runners_are_for_operators(contest, student, admin):
    receipt = send(student, contest)
    queue.cancel(Job.objects.get().id, by="user:1", reason="plagiarism")

    mine = student.get(f"{contest.url}/submissions/{receipt['id']}").json()["attempts"][0]
    theirs = admin.get(f"{contest.url}/submissions/{receipt['id']}").json()["attempts"][0]

    assert {"reason", "history"} & set(mine) == set()
    assert (theirs["reason"], theirs["history"]) == ("plagiarism", [])


def test_a_submission_that_no_runner_can_judge_says_so_to_its_author_and_can_be_judged_again(contest, student, admin):
    receipt, box = send(student, contest), factories.box()
    claimed = factories.claimed(box)
    said = Report(infrastructure_failure=True, unjudgeable=True, failure_reason="The language 'cobol' is not known here.")
    queue.report(claimed.row.id, said, token=claimed.row.token, runner=box.id)

    mine, theirs = (who.get(f"{contest.url}/submissions/{receipt['id']}").json() for who in (student, admin))

    for seen in (mine, mine["attempts"][0]):
        assert (seen["state"], seen["reason"], "verdict" in seen) == ("failed", "The language 'cobol' is not known here.", False)
    assert theirs["attempts"][0]["reason"] == "Cannot be judged: The language 'cobol' is not known here."
    assert mine["attempts"][0]["deliveries"] == 1
    queue.rejudge(receipt["id"], by="user:1", reason="the runners know it now")
    judged(box)
    assert student.get(f"{contest.url}/submissions/{receipt['id']}").json()["verdict"] == "Accepted"


def test_the_reason_of_an_infrastructure_failure_is_for_operators(contest, student):
    receipt, box = send(student, contest), factories.box()
    for _ in range(5):
        claimed = factories.claimed(box)
        said = Report(infrastructure_failure=True, failure_reason="the checker said: the answer is 42")
        queue.report(claimed.row.id, said, token=claimed.row.token, runner=box.id)

    seen = student.get(f"{contest.url}/submissions/{receipt['id']}").json()

    assert seen["state"] == "failed"
    assert "reason" not in seen
    assert "reason" not in seen["attempts"][0]


def test_operators_see_a_lost_lease_and_who_lost_it(contest, student, admin, clock):
    receipt, lost, other = send(student, contest), factories.box(name="box-1"), factories.box(name="box-2")
    factories.claimed(lost)
    clock.forward(minutes=11)
    queue.sweep()
    judged(other)

    attempt = admin.get(f"{contest.url}/submissions/{receipt['id']}").json()["attempts"][0]

    assert [(row["number"], row["runner"], row["ending"]) for row in attempt["history"]] == [
        (1, "box-1", "expired"),
        (2, "box-2", "reported"),
    ]


def test_foreign_unknown_and_deleted_submissions_are_one_answer(contest, student, rival):
    receipt, deleted = send(student, contest), send(rival, contest)
    queue.delete_submission(UUID(deleted["id"]), by="user:1", reason="mistake")

    places = [f"{contest.url}/submissions/{id_}" for id_ in (receipt["id"], uuid4(), deleted["id"])]
    answers = [rival.get(place) for place in places]
    stranger = logged_in(UserFactory()).get(places[0])

    assert {(answer.status_code, answer.content) for answer in [*answers, stranger]} == {(404, answers[0].content)}


def test_a_submission_is_found_in_its_own_activity_only(contest, student, admin):
    ActivityFactory(slug="OTHER", enrolment_open=True)
    student.post(f"{API}/activities/OTHER/enrolment")
    receipt = send(student, contest)

    assert [client.get(f"{API}/activities/OTHER/submissions/{receipt['id']}").status_code for client in (student, admin)] == [404, 404]


@pytest.mark.parametrize("path", ["x", "00000000-0000-0000-0000-00000000000", "%00", "%ff", "../../x"])
def test_what_is_no_id_is_not_found(contest, student, path):
    assert student.get(f"{contest.url}/submissions/{path}").status_code == 404


def test_a_list_holds_mine_and_for_operators_everybodys_newest_first(contest, student, rival, admin):
    mine, theirs = send(student, contest), send(rival, contest)

    lists = [client.get(f"{contest.url}/submissions").json() for client in (student, rival, admin)]

    assert [[row["id"] for row in page["submissions"]] for page in lists] == [
        [mine["id"]],
        [theirs["id"]],
        [theirs["id"], mine["id"]],
    ]


def test_a_steward_without_the_permission_sees_nobodys(contest, student):
    receipt = send(student, contest)

    assert operator_with().get(f"{contest.url}/submissions/{receipt['id']}").status_code == 404


def test_a_long_list_comes_in_pages(contest, student, monkeypatch):
    monkeypatch.setattr("contests.visibility.lookups.PAGE", 2)
    monkeypatch.setattr("contests.api.submissions.PAGE", 2)
    sent = [send(student, contest)["id"] for _ in range(3)]

    first = student.get(f"{contest.url}/submissions").json()
    second = student.get(f"{contest.url}/submissions", {"before": first["before"]}).json()

    assert [row["id"] for page in (first, second) for row in page["submissions"]] == sent[::-1]
    assert "before" not in second


@pytest.mark.parametrize(("before", "status"), [("x", 400), (str(new_id()), 404)], ids=["no id", "unknown"])
def test_a_page_before_nothing_is_none(contest, student, before, status):
    assert student.get(f"{contest.url}/submissions", {"before": before}).status_code == status


@pytest.mark.exhaustive
def test_a_list_costs_the_same_however_long(contest, student, admin, django_assert_max_num_queries):
    box = factories.box()
    for _ in range(6):
        receipt = send(student, contest)
        judged(box)
        queue.rejudge(receipt["id"], by="user:1", reason="")

    # An operator's list asks the ranking too, which a test's transaction reads whole. Three queries find outdated verdicts.
    for client, most in ((student, 12), (admin, 27)):
        with django_assert_max_num_queries(most):
            assert len(client.get(f"{contest.url}/submissions").json()["submissions"]) == 6


# Waiting.


def look_at(client, place, **query):
    poll = Poll()
    answer = client.get(place, query, **{"asgi.scope": {"assize.poll": poll}})
    return answer, poll


def test_who_would_wait_is_parked_until_it_is_judged(contest, student):
    receipt = send(student, contest)
    place = f"{contest.url}/submissions/{receipt['id']}"

    _, waiting = look_at(student, place, waitSeconds=20)
    judged(factories.box())
    _, finished = look_at(student, place, waitSeconds=20)

    assert (str(waiting.awaiting), waiting.wait_seconds, waiting.found_nothing) == (receipt["id"], 20, True)
    assert finished.found_nothing is False


@pytest.mark.parametrize(("asked", "wait"), [("9e99", 300), ("inf", 300), ("1.5", 1.5), ("-1", -1), ("0", 0)])
def test_odd_waits_are_clamped(contest, student, asked, wait):
    receipt = send(student, contest)

    answer, poll = look_at(student, f"{contest.url}/submissions/{receipt['id']}", waitSeconds=asked)

    assert (answer.status_code, poll.wait_seconds, poll.found_nothing) == (200, wait, wait > 0)


@pytest.mark.parametrize("asked", ["nan", "", "soon", "\x00"])
def test_a_wait_that_is_no_number_is_refused(contest, student, asked):
    answer, poll = look_at(student, f"{contest.url}/submissions/{send(student, contest)['id']}", waitSeconds=asked)

    assert (answer.status_code, poll.found_nothing) == (400, False)


def test_who_waits_is_told_that_it_was_given_up_too(contest, student, clock, monkeypatch):
    receipt, box, told = send(student, contest), factories.box(), []
    monkeypatch.setattr("judging.queue.lock.announce", lambda *events: told.extend(events))
    for _ in range(5):
        job = factories.claimed(box)
        queue.renew(job.row.id, token=job.row.token, runner=box.id)
        assert Judged(job.row.submission) not in told
        clock.forward(minutes=11)
        queue.sweep()

    assert student.get(f"{contest.url}/submissions/{receipt['id']}").json()["state"] == "failed"
    assert Judged(job.row.submission) in told


def test_nobody_waits_for_a_foreign_submission(contest, student, rival):
    receipt = send(student, contest)

    answer, poll = look_at(rival, f"{contest.url}/submissions/{receipt['id']}", waitSeconds=20)

    assert (answer.status_code, poll.found_nothing) == (404, False)


def test_a_participant_of_the_next_hall_is_another(contest):
    assert participant(contest, "one").get(f"{contest.url}/submissions").json() == {"submissions": []}


def test_an_excluded_submission_has_no_verdict_that_counts(contest, student):
    receipt = send(student, contest)
    judged(factories.box(), score=1.0)
    exclude.exclude(receipt["id"], by="user:1", reason="copied")

    seen = student.get(f"{contest.url}/submissions/{receipt['id']}").json()

    assert seen["excluded"] is True
    assert "verdict" not in seen
    assert "score" not in seen
    [attempt] = seen["attempts"]
    assert (attempt["state"], attempt.keys() & {"verdict", "score"}) == ("completed", set())


def test_the_verdict_is_told_while_the_file_of_its_tests_cannot_be_read(cup):
    cup.at("running")
    details = b'{"tests": []}'
    sent = judged_with(cup, {"details": details})
    default_storage.delete(blob_name(hashlib.sha256(details).hexdigest()))

    told = logged_in(cup.ravens.user).get(f"/api/v1/activities/cup/submissions/{sent.id}").json()

    assert (told["verdict"], told["feedbackUnavailable"]) == ("Wrong answer", True)


def test_a_language_beside_props_fills_a_gap_and_changes_nothing_else(contest, student):
    def stored(props):
        form = multipart(("language", "python3", None), ("props", props, None), ("file", "print(3)", "ok.py"))
        return Submission.objects.get(id=student.post(contest.sending, **form).json()["id"]).props

    assert stored('{"n": 1.50}') == '{"type":"standard-io@1","n":1.50,"language":"python3"}'
    assert stored('{"language": "cpp"}') == '{"language":"cpp"}'

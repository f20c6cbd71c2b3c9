"""A team's contest: read, send, see the verdict, ask, read the answer."""

import json
import re
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.db.models import F
from django.db.models.functions import Now
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from contests.demo.packages import package
from contests.features.clarifications import questions as clarifications
from contests.models import Activity, Assignment, Clarification
from contests.pools.routing import assign
from contests.visibility.access import Role
from judging import queue
from judging.files.images import IMAGE_TYPE
from judging.models import Lane, Problem, Submission
from judging.queue import Report
from runners.models import Runner
from tests import factories
from tests.factories import ProblemFactory, ProblemVersionFactory
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import elements, links, texts, words
from tests.support.pages.site import key_in
from tests.support.scenes.runs import connected

NOBODYS = "01234567-89ab-7def-8123-456789abcdef"
PROGRAM = "print(sum(map(int, input().split())))\n"


@pytest.fixture
def team(cup):
    cup.at("running")
    return cup.browser(Role.TEAM)


def test_older_submissions_follow_one_that_the_jury_deleted_meanwhile(cup, team, monkeypatch):
    monkeypatch.setattr("contests.visibility.lookups.PAGE", 1)
    monkeypatch.setattr("contests.site.submission.PAGE", 1)
    older, newer = cup.sent(cup.ravens), cup.sent(cup.ravens)
    foreign = cup.sent(cup.otters)
    address = f"/contests/cup/submissions?before={newer.id}"
    assert address.partition("?")[2] in team.get("/contests/cup/submissions").content.decode()

    queue.delete_submission(newer.id, by="system", reason="sent by mistake")

    assert str(older.id) in team.get(address).content.decode()
    assert team.get(f"/contests/cup/submissions?before={foreign.id}").status_code == 404


@pytest.mark.quick
def test_a_file_alone_is_enough_and_a_double_click_sends_once(team):
    key = key_in(team.get("/contests/cup"))

    for _ in range(2):
        answer = team.post("/contests/cup/submit", {"key": key, "file": SimpleUploadedFile("A.py", PROGRAM.encode())}, follow=True)

    assert answer.status_code == 200
    sent = Submission.objects.get()
    assert sent.lane.assignment.slug == "A"
    assert "python3" in sent.props
    assert "Queued" in words(answer)


@pytest.mark.parametrize(
    ("others", "language", "shown"),
    [(0, "en", "Queued, next in line"), (1, "en", "Queued, 2nd in line"), (1, "de", "an 2. Stelle"), (1, "es", "2º en la fila")],
)
def test_a_queued_submission_tells_its_place_in_line(cup, team, others, language, shown):
    connected()
    for number in range(others):
        cup.sent(cup.otters, f"print({number})".encode())
    cup.sent(cup.ravens)

    assert shown in words(team.get("/contests/cup", headers={"Accept-Language": language}))


@first_in_gate("page", ["", "/submissions", "/problems/A"])
def test_many_submissions_that_wait_or_are_judged_cost_no_more_queries_than_one(cup, team, page):
    def queries():
        counts = []
        for _ in range(3):  # the first load computes the scoreboard, and so does the first of a new minute
            with CaptureQueriesContext(connection) as asked:
                assert team.get(f"/contests/cup{page}").status_code == 200
            counts.append(len(asked))
        return min(counts)

    for number in range(2):
        cup.sent(cup.ravens, f"print({number})".encode())
    factories.claimed(factories.box())
    few = queries()

    for number in range(2, 6):
        cup.sent(cup.ravens, f"print({number})".encode())
    factories.claimed(factories.box())

    assert queries() <= few


def test_only_the_next_of_a_teams_submissions_tells_its_place(cup, team):
    connected()
    for number in range(3):
        cup.sent(cup.ravens, f"print({number})".encode())

    page = words(team.get("/contests/cup"))

    assert re.findall(r"Queued[^P]*", page) == ["Queued ", "Queued ", "Queued, next in line "]


def test_the_team_and_the_jury_see_which_test_is_judged_and_nothing_of_the_tests_before(cup, team):
    sent = cup.sent(cup.ravens)
    box = factories.box()
    held = factories.claimed(box).row
    queue.progress(held.id, token=held.token, runner=box.id)
    queue.note_tests(held.id, token=held.token, runner=box.id, done=13, tests=41)

    for address in ("", "/problems/A", "/submissions", f"/submissions/{sent.id}"):
        page = team.get(f"/contests/cup{address}")
        assert "Judging, test 14 of 41" in words(page)
        assert elements(page, "[data-waiting]")
    Runner.objects.update(last_seen_at=Now())
    jury = cup.browser(Role.JURY)
    for address in (reverse("jury_overview", args=["cup"]), reverse("jury_submission", args=["cup", sent.id])):
        assert "test 14 of 41, " in words(jury.get(address))

    queue.report(held.id, Report(verdict="Accepted"), token=held.token, runner=box.id)
    assert not elements(team.get("/contests/cup"), "[data-waiting]")


@pytest.mark.parametrize(
    ("page", "shown"), [("A", "/contests/cup/problems/A?sent"), ("", "/contests/cup?sent"), ("//x", "/contests/cup?sent")]
)
def test_a_team_stays_on_the_page_from_which_it_sent(team, page, shown):
    answer = team.post("/contests/cup/submit", {"key": "one", "code": PROGRAM, "problem": "A", "language": "python3", "page": page})

    assert answer.headers["Location"] == shown


def test_a_page_that_stays_open_learns_its_submission_and_the_next_key(team):
    given = {"key": "one", "code": PROGRAM, "problem": "A", "language": "python3", "page": "A"}

    first, repeat = (team.post("/contests/cup/submit", given, headers={"X-Requested-With": "fetch"}).json() for _ in range(2))

    assert first["id"] == repeat["id"] == str(Submission.objects.get().id)
    assert (first["letter"], first["address"]) == ("A", "/contests/cup/problems/A")
    assert first["key"] not in ("one", repeat["key"])


def test_whoever_goes_back_and_sends_something_else_has_sent_two(team):
    before = team.get("/contests/cup")

    for code in (PROGRAM, f"{PROGRAM}  # faster"):
        given = {"key": key_in(before), "code": code, "problem": "A", "language": "python3"}
        assert team.post("/contests/cup/submit", given).status_code == 302

    assert Submission.objects.count() == 2


@pytest.mark.parametrize(
    ("name", "letter"),
    [("B.py", "B"), ("b2.py", "B"), ("zebra_final.py", "A"), ("DRIFT-ICE.py", "B"), ("ice.py", ""), ("my_drift.py", ""), ("2.py", "")],
)
def test_a_file_is_named_for_a_problem_by_its_letter_or_its_title(cup, team, name, letter):
    other = ProblemFactory(slug="ice", title="Drift Ice")
    ProblemVersionFactory(problem=other, package=factories.package(package("B")))
    assign(cup.activity.rounds.get(), other, slug="B")

    answer = team.post("/contests/cup/submit", {"key": "one", "file": SimpleUploadedFile(name, PROGRAM.encode())})

    assert answer.status_code == (302 if letter else 422)
    assert [sent.lane.assignment.slug for sent in Submission.objects.all()] == ([letter] if letter else [])


def test_an_old_program_comes_back_into_the_form_of_its_own_team_alone(cup, team):
    mine, theirs = cup.sent(cup.ravens, b"print('mine')"), cup.sent(cup.otters, b"print('theirs')")
    shown = team.get(f"/contests/cup/submissions/{mine.id}")
    (edit,) = links(shown, "Edit and send again")

    form = team.get(edit)

    assert [field.text for field in elements(form, "textarea")] == ["print('mine')"]
    assert elements(form, "option[value=python3][selected]")
    for wrong in (theirs.id, NOBODYS, "nonsense"):
        assert team.get(f"/contests/cup/problems/A?edit={wrong}").status_code == 404


def test_a_program_that_is_too_long_for_the_page_says_so_and_can_be_downloaded_whole(cup, team):
    long = b"# " + b"m" * 256 * 1024
    mine, short, theirs = cup.sent(cup.ravens, long), cup.sent(cup.ravens, long[:-2]), cup.sent(cup.otters, long)

    shown = team.get(f"/contests/cup/submissions/{mine.id}")
    (download,) = links(shown, "Download")
    assert b"".join(team.get(download)) == long
    assert "Only the beginning" not in words(team.get(f"/contests/cup/submissions/{short.id}"))
    assert team.get(f"/contests/cup/submissions/{theirs.id}/source").status_code == 404


@first_in_gate(
    ("name", "content", "can_edit"),
    [
        ("sum.py", b"#" * 256 * 1024, True),
        ("sum.py", b"#" * 256 * 1024 + b"#", False),
        ("sum.py", "# Größe".encode("latin-1"), False),
        ("answers.zip", b"PK\x03\x04answers", False),
    ],
    ids=["largest", "too large", "not UTF-8", "archive"],
)
def test_only_a_program_that_the_form_gives_back_unchanged_can_be_edited(team, name, content, can_edit):
    assert team.post("/contests/cup/submit", {"key": "one", "problem": "A", "file": SimpleUploadedFile(name, content)}).status_code == 302
    sent = Submission.objects.get()

    page = team.get(f"/contests/cup/submissions/{sent.id}")
    form = team.get(f"/contests/cup/problems/A?edit={sent.id}")

    assert ("Edit and send again" in words(page)) == can_edit
    assert form.status_code == (200 if can_edit else 404)
    assert not [text for text in texts(page, "pre") if text.endswith("answers")]


def test_an_archive_of_answers_is_sent_as_such_and_never_shown_as_text(team):
    archive = b"PK\x03\x04answers\xff"
    refused = team.post("/contests/cup/submit", {"key": "one", "file": SimpleUploadedFile("answers.zip", archive)})
    team.post("/contests/cup/submit", {"key": "two", "problem": "A", "file": SimpleUploadedFile("answers.zip", archive)})

    assert "Choose the problem." in words(refused)
    assert "answers\ufffd" not in refused.content.decode()
    assert '"language":"zip"' in Submission.objects.get().props


@pytest.mark.parametrize(
    ("code", "language", "name"),
    [
        ("public class FerryMan {}", "java", "FerryMan.java"),
        ("class Ferry {}", "java", "Main.java"),
        ("public class ../../x {}", "java", "Main.java"),
        (PROGRAM, "python3", "main.py"),
    ],
)
def test_pasted_code_gets_the_file_name_that_its_compiler_wants(team, code, language, name):
    team.post("/contests/cup/submit", {"key": "one", "problem": "A", "language": language, "code": code})

    assert Submission.objects.get().files.get().file_name == name


def test_a_judge_image_is_sent_programs_in_languages_that_are_not_in_the_list(team):
    Problem.objects.update(problem_type=IMAGE_TYPE)
    Lane.objects.update(problem_type=IMAGE_TYPE)

    answer = team.post("/contests/cup/submit", {"key": "one", "problem": "A", "code": "read a b\necho $((a + b))\n"})

    assert answer.status_code == 302
    assert Submission.objects.get().files.get().file_name == "main"


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({}, "Choose a file or paste your code."),
        ({"code": PROGRAM, "language": "python3"}, "Choose the problem."),
        ({"code": PROGRAM, "problem": "A"}, "Choose the language."),
        ({"code": PROGRAM, "problem": "Z", "language": "python3"}, "Select a valid choice"),
        ({"code": PROGRAM, "problem": "\x00", "language": "python3"}, "Select a valid choice"),
    ],
)
def test_a_form_that_lacks_something_keeps_the_code_and_says_what(team, given, said):
    answer = team.post("/contests/cup/submit", {"key": "one"} | given)

    assert answer.status_code == 422
    page = words(answer)
    assert said in page
    assert ("map(int, input().split())" in page) is ("code" in given)
    assert not Submission.objects.exists()


@pytest.mark.parametrize("public", [True, False])
@pytest.mark.parametrize(
    ("door", "given"),
    [
        ("submit", {"key": "one", "code": PROGRAM, "problem": "A", "language": "python3"}),
        ("clarifications", {"question": PROGRAM}),
        ("printing", {"text": PROGRAM}),
    ],
)
def test_what_was_typed_comes_back_when_the_login_ended_meanwhile(cup, team, door, given, public):
    cup.activity.public = public
    cup.activity.save()
    cup.ravens.user.set_password("another")
    cup.ravens.user.save()

    answer = team.post(f"/contests/cup/{door}", given)

    assert answer.status_code == 403
    page = words(answer)
    assert "Log in again, then send this once more" in page
    assert "print(sum(map(int, input().split())))" in page
    assert not Submission.objects.exists()


@pytest.mark.parametrize(("door", "field"), [("submit", "code"), ("clarifications", "question"), ("printing", "text")])
def test_what_was_typed_before_a_new_login_comes_back(cup, door, field):
    strict = Client(enforce_csrf_checks=True)
    strict.force_login(cup.ravens.user)

    answer = strict.post(f"/contests/cup/{door}", {field: "May <n> be 0?", "csrfmiddlewaretoken": "x" * 32})

    assert answer.status_code == 403
    assert "May &lt;n&gt; be 0?" in answer.content.decode()


def test_the_address_of_a_refused_form_leads_back_to_the_contest(team):
    assert team.get("/contests/cup/submit").headers["Location"] == "/contests/cup"


def hidden_in(page) -> dict[str, str]:
    return {field["name"]: field["value"] for field in elements(page, "[value]:is([name=key], [name=asked], [name=file_name])")}


def test_the_same_program_is_sent_again_only_when_the_team_says_so(team):
    given = {"code": PROGRAM, "problem": "A", "language": "python3"}
    team.post("/contests/cup/submit", given | {"key": "one"})

    asked = team.post("/contests/cup/submit", given | {"key": "two"})
    assert asked.status_code == 422
    assert "To send it again, submit once more" in words(asked)
    assert Submission.objects.count() == 1

    assert team.post("/contests/cup/submit", given | hidden_in(asked)).status_code == 302
    assert Submission.objects.count() == 2


def test_a_file_named_for_another_problem_is_asked_about_and_its_text_is_kept(cup, team):
    task = cup.activity.rounds.get().assignments.get()
    assign(task.round, task.problem, slug="B")
    named = SimpleUploadedFile("B2.py", PROGRAM.encode())

    asked = team.post("/contests/cup/submit", {"key": "one", "file": named, "problem": "A"})
    assert "The file is named for B" in words(asked)
    assert not Submission.objects.exists()

    again = hidden_in(asked) | {"code": PROGRAM.replace("\n", "\r\n"), "problem": "A", "language": "python3"}
    assert "map(int, input().split())" in words(asked)
    assert team.post("/contests/cup/submit", again).status_code == 302
    assert Submission.objects.get().files.get().file_name == "B2.py"


@pytest.mark.parametrize(
    ("verdict", "props", "shown"),
    [
        ("Accepted", {}, "Accepted"),
        ("Wrong answer", {"failedTest": 3, "tests": 7}, "Test 3 of 7"),
        ("Compilation error", {"compilation": {"log": "<b>main.c</b>: expected ';'"}}, "What the compiler said"),
        ("Time limit exceeded", {"tests": "many", "failedTest": [1], "compilation": 5}, "Time limit exceeded"),
        ("Marvellous <script>", {}, "Marvellous <script>"),
    ],
)
def test_the_verdict_stands_in_the_list_and_its_page_says_more(cup, team, verdict, props, shown):
    sent = cup.judged(cup.ravens, verdict, props=props)

    listed = words(team.get("/contests/cup"))
    page = team.get(f"/contests/cup/submissions/{sent.id}")

    assert shown in listed
    assert page.status_code == 200
    assert ("&lt;b&gt;main.c&lt;/b&gt;: expected" in page.content.decode()) is (verdict == "Compilation error")


def test_a_submission_is_a_secret_of_its_team(cup, team):
    theirs = cup.judged(cup.otters, "Accepted")

    assert team.get(f"/contests/cup/submissions/{theirs.id}").status_code == 404
    assert str(theirs.id) not in team.get("/contests/cup/submissions").content.decode()


def test_a_submission_is_locked_with_its_problem_when_the_start_moves_into_the_future(cup, team):
    sent = cup.judged(cup.ravens, "Accepted")
    address = f"/contests/cup/submissions/{sent.id}"
    assert team.get(address).status_code == 200

    cup.at("before")

    assert team.get(address).status_code == 404
    assert team.get("/contests/cup/submissions").status_code == 200


def test_a_team_asks_and_reads_the_answer_once(cup, team):
    team.post("/contests/cup/clarifications", {"question": "May the sum be negative?", "about": "A"})
    asked = Clarification.objects.get()
    clarifications.answer(asked.id, "Yes.", by="user:1", to_all=False)

    unread = texts(team.get("/contests/cup"), "#news .answer")
    team.post(f"/contests/cup/clarifications/{asked.id}/read")

    assert ["Yes." in answer for answer in unread] == [True]
    assert texts(team.get("/contests/cup"), "#news .answer") == []


def test_an_empty_question_is_refused_in_words(team):
    answer = team.post("/contests/cup/clarifications", {"question": "  "})

    assert answer.status_code == 422
    assert not Clarification.objects.exists()


def test_another_team_reads_only_answers_to_all(cup, team):
    private, announced = (clarifications.ask(cup.otters, text, about=None) for text in ("Private?", "For all?"))
    clarifications.answer(private.id, "Only for otters.", by="user:1", to_all=False)
    clarifications.answer(announced.id, "For everybody.", by="user:1", to_all=True)

    page = words(team.get("/contests/cup/clarifications"))

    assert "For everybody. (To all teams)" in page
    assert "Only for otters." not in page


@pytest.mark.parametrize(
    ("language", "about_a", "general"),
    [
        ("en", "The jury to all teams about A:", "The jury to all teams:"),
        ("de", "Die Jury an alle Teams zu A:", "Die Jury an alle Teams:"),
        ("es", "El jurado a todos los equipos sobre A:", "El jurado a todos los equipos:"),
        ("pt", "O júri a todas as equipes sobre A:", "O júri a todas as equipes:"),
    ],
)
def test_an_answer_to_all_shows_the_question_to_those_who_did_not_ask(cup, team, language, about_a, general):
    task = Assignment.objects.get()
    for about, question in ((task, "May <n> be 0?"), (None, "Is there lunch?")):
        asked = clarifications.ask(cup.otters, question, about=about)
        clarifications.answer(asked.id, "Yes.", by="user:1", to_all=True)

    news = team.get("/contests/cup", headers={"Accept-Language": language})

    assert texts(news, "#news .answer p") == [f"{general} Is there lunch? Yes.", f"{about_a} May <n> be 0? Yes."]
    assert cup.otters.name not in texts(news, "#news")[0]


@pytest.mark.parametrize(
    "address",
    [
        "/none",
        "/cup/problems/Z",
        "/cup/scoreboard?group=none",
        f"/cup/submissions/{NOBODYS}",
        f"/cup/submissions?before={NOBODYS}",
        "/cup/hall?from=x",
        "/cup/hall?from=-1",
        f"/cup/hall?from={'9' * 4301}",
        "/cup/scoreboard?group=%00",
        "/cup/submissions?before=%00",
    ],
)
def test_an_address_that_leads_nowhere_says_so(team, address):
    answer = team.get(f"/contests{address}")

    assert answer.status_code == 404
    assert "All contests" in words(answer)


def test_what_is_sent_after_the_end_is_kept_and_called_too_late(cup):
    cup.at("running")
    team = cup.browser(Role.TEAM)
    key = key_in(team.get("/contests/cup"))
    cup.at("results shown")

    answer = team.post("/contests/cup/submit", {"key": key, "code": PROGRAM, "problem": "A", "language": "python3"}, follow=True)

    page = words(answer)
    assert Submission.objects.get().late
    assert "The contest is over. What you send now is kept" in page
    assert "Too late" in page
    assert "Arrived 2 hours after the end. Kept, not counted." in page


def test_the_seconds_after_the_end_are_counted(cup, team):
    cup.at("results shown")
    cup.activity.closes_at = cup.sent(cup.ravens).created_at - timedelta(seconds=7)
    cup.activity.save()

    assert "Arrived 7 seconds after the end. Kept, not counted." in words(team.get("/contests/cup"))


@pytest.mark.parametrize(("scoring", "shown"), [("icpc", "12"), ("best", "124")])
def test_only_tests_that_decide_are_shown(cup, team, scoring, shown):
    sent = cup.sent(cup.ravens)
    box = factories.box()
    held = factories.claimed(box)
    verdicts = enumerate(["Accepted", "Wrong answer", "Skipped", "Accepted"], start=1)
    content = {
        "tests": [
            *({"no": number, "status": verdict, "timeMs": 1, "group": number} for number, verdict in verdicts),
            {"no": 2, "status": "Wrong answer", "timeMs": float("inf")},
        ],
        "groups": [{"group": 1, "examples": True}, {"group": 2, "examples": False}, "none"],
    }
    details = factories.stored_file(json.dumps(content).encode(), name="details", uploaded_by=box.id)
    queue.attach(held.row.id, token=held.row.token, runner=box.id, file=details.id, name="details")
    queue.report(held.row.id, Report(verdict="Wrong answer", props='{"failedTest": 2, "tests": 4}'), token=held.row.token, runner=box.id)
    Activity.objects.update(scoring=scoring)

    page = team.get(f"/contests/cup/submissions/{sent.id}")

    assert texts(page, "td:first-child") == ["1 sample", *shown[1:]]


def test_a_verdict_that_a_rejudge_changed_says_what_it_was(cup, team):
    sent = cup.judged(cup.ravens, "Wrong answer")
    queue.rejudge(sent.id, by="system", reason="new tests")
    cup.judge("Accepted")

    assert "judged again, was Wrong answer" in words(team.get("/contests/cup"))


@pytest.mark.parametrize("phase", ["running", "frozen"])
def test_the_accepted_solution_that_counts_says_so_with_its_minute(cup, team, phase):
    cup.judged(cup.ravens, "Accepted")
    cup.judged(cup.ravens, "Accepted")
    if phase == "frozen":
        Activity.objects.update(freeze_at=F("opens_at"))

    page = words(team.get("/contests/cup"))

    assert page.count("counts, minute 60") == 1
    assert ("first to solve" in page) is (phase == "running")

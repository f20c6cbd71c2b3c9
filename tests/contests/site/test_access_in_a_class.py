"""A class's secrets are planted, and looked for behind every door, as every role and in every phase."""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta

import pytest
from django.test import Client
from django.urls import reverse

from config.shared.database import database_now
from contests.accounts.login_addresses import note_visit
from contests.features.comments import changes
from contests.features.gradebook.grades import give_grade
from contests.features.similarity.reports import request_comparison
from contests.lines import Place
from contests.models import ContestOptions, ContestSubmission, EventFeed
from contests.scoreboard import live
from contests.standings import Scoring
from contests.visibility.access import Feedback, Role
from judging.models import Job, Problem, Submission, SubmissionFile
from runners.agent.running import OUTPUT_ROLE, RAN
from tests import factories
from tests.contests.features.similarity.programs import DISGUISED, ORIGINAL
from tests.factories import ProblemVersionFactory, StaffFactory, logged_in
from tests.support.apis.contest_api import Tool
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.ledger import damage
from tests.support.pages.doors import first_events, jury_addresses, site_addresses, unpacked
from tests.support.pages.routes import walk
from tests.support.pages.site import Cup, judged_with
from tests.support.problems.writing import Form
from tests.support.scenes.colleagues import accepting, invite
from tests.support.scenes.runs import connected

PROBLEMS = "/admin/contest/cup/problems"
PLANTED = {
    "run's program": "aardvark",
    "run's input": "bandicoot",
    "run's output": "capybara",
    "comment": "dormouse",
    "answer": "echidna",
    "grade's note": "emu-egg",
    "teacher's draft": "fennec",
    "model solution": "gerbil",
    "first failed test": "hedgehog",
    "later failed test": "ibisbill",
    "copy": "jerboa",
    "login address": "203.0.113.77",
}
TALK = {"comment", "answer", "grade's note"}
OF_THE_OWNER = {
    "before": {"draft key"},
    "running": {"draft key", "first failed test", "run's program", "run's input", "run's output", *TALK},
    # The input stands in the field for the next run, which goes at the end.
    "results shown": {"draft key", "first failed test", "run's program", "run's output", *TALK},
}
OF_THE_MOMENT = re.compile(
    r'name="(csrfmiddlewaretoken|key)" value="[^"]*"|<p class="(clock|countdown)".*?</p>|<rect class="played"[^>]*>'
    r'|"(time|contest_time|token|serverTime)": ?"[^"]*"',
    re.DOTALL,
)


@dataclass
class Planted:
    """The Ravens have run a program and sent one, which the Otters have copied. `teacher` has a draft."""

    cup: Cup
    teacher: Client
    sent: Submission
    ids: dict
    secrets: dict[str, str]

    def doors(self, listing: Callable[..., list[str]]) -> list[str]:
        """Return these addresses for both problems."""
        addresses = listing(self.sent, **self.ids) + listing(self.sent, letter="B", problem="B", **self.ids)
        return list(dict.fromkeys(addresses))

    def found_in(self, texts: dict[str, str]) -> dict[str, list[str]]:
        """Return the doors behind which each secret was found."""
        doors = {name: [door for door, text in texts.items() if secret in text] for name, secret in self.secrets.items()}
        return {name: found for name, found in doors.items() if found}


def read(client: Client, addresses: list[str], login: dict | None = None) -> dict[str, str]:
    """Return the status and the text behind each address, and what the streams tell. `login` is for the Contest API."""
    live.forget()
    texts = first_events(client)
    of_api = [address for address in addresses if address.startswith("/api/ccs/")]
    pages = [address for address in addresses if address not in of_api]
    for address, answer, body in (*walk(client, pages), *walk(client, of_api, headers=login)):
        assert answer.status_code < 500, address
        texts[address] = f"{answer.status_code} {unpacked(body)}"
    return texts


def write_problem(teacher: Client) -> None:
    """Write problem B with a model solution, and leave a draft of an edit and of a new problem."""
    form = Form(teacher, f"{PROBLEMS}/write").fill(title="Echo", text="Repeat it.", solution=f"# {PLANTED['model solution']}")
    form.row(1, input="1", output="1", sample="on").row(2, input="2", output="2").save()
    for address in (f"{PROBLEMS}/A/edit", f"{PROBLEMS}/write"):
        assert Form(teacher, address).fill(text=PLANTED["teacher's draft"]).post("/draft").status_code == 200


def fail_two_secret_tests(cup: Cup) -> Submission:
    details, data = [], []
    for no, secret in ((2, PLANTED["first failed test"]), (3, PLANTED["later failed test"])):
        details.append({"no": no, "group": "secret", "status": "Wrong answer", "timeMs": 1})
        excerpt = {"text": secret, "size": len(secret)}
        data.append({"no": no, "name": f"secret/{no}"} | dict.fromkeys(("input", "expected", "output", "error"), excerpt))
    files = {"jury": json.dumps({"tests": data}).encode(), "details": json.dumps({"tests": details}).encode()}
    return judged_with(cup, files)


def run_program(pupil: Client) -> str:
    """Return the id of a finished run."""
    runner = connected()
    typed = {"code": PLANTED["run's program"], "input": PLANTED["run's input"]}
    started = pupil.post("/contests/cup/runs", {"problem": "A", "language": "python3", "run": "input", **typed})
    assert started.status_code == 303
    job = runner.claim()
    transcript = {"compilation": {"status": "ok"}, "tests": [{"status": "Finished", "output": {"text": PLANTED["run's output"]}}]}
    file = runner.upload(json.dumps(transcript).encode()).json()["id"]
    runner.about(job, "files", fileId=file, name=OUTPUT_ROLE)
    runner.about(job, "report", verdict=RAN)
    return started["Location"].partition("?")[0].rpartition("/")[2]


@pytest.fixture
def planted(cup, rf) -> Planted:
    cup.activity.scoring = Scoring.BEST
    cup.at("running")
    ContestOptions.objects.create(activity=cup.activity, kind="class", runs=True, model_solutions=True, feedback=Feedback.FAILED_TEST)
    teacher, pupil = logged_in(StaffFactory(role="administrator")), cup.browser(Role.TEAM)
    note_visit(rf.get("/", REMOTE_ADDR=PLANTED["login address"]), cup.ravens.user, "cup")

    sent = fail_two_secret_tests(cup)
    commented = ContestSubmission.objects.get(id=sent.id)
    changes.comment(commented, Place(1, 1), PLANTED["comment"], by="user:1")
    changes.answer(commented, Place(1, 1), PLANTED["answer"])

    give_grade(cup.ravens.id, commented.assignment_id, points=40, max_score=100, note=PLANTED["grade's note"], by="user:1")

    original = cup.sent(cup.ravens, ORIGINAL.encode())
    cup.judge("Accepted")
    copy = cup.sent(cup.otters, f"{DISGUISED}# {PLANTED['copy']}\n".encode())
    cup.judge("Accepted")
    request_comparison(str(cup.activity.id))
    run_tasks()

    run = run_program(pupil)
    write_problem(teacher)
    key = pupil.get("/contests/cup/draft-key").json()["key"]
    ids = {"run": run, "first": original.id, "second": copy.id, "team": cup.ravens.id, "lane": sent.lane_id}
    return Planted(cup, teacher, sent, ids, PLANTED | {"draft key": key})


def test_a_pupil_finds_only_own_secrets_and_the_public_finds_none(planted):
    cup = planted.cup
    # The tool's new password would end a session, so it comes first.
    logins = {"owner": Tool.of_team(cup.ravens).headers, "classmate": Tool.of_team(cup.otters).headers}
    readers = {"owner": logged_in(cup.ravens.user), "classmate": logged_in(cup.otters.user), "public": Client()}
    elsewhere = factories.ActivityFactory(slug="elsewhere")
    ContestOptions.objects.create(activity=elsewhere, kind="class")
    readers["colleague elsewhere"] = accepting(invite(planted.teacher, elsewhere))

    for phase, own in OF_THE_OWNER.items():
        cup.at(phase)
        for who, client in readers.items():
            addresses = planted.doors(site_addresses)
            if phase == "running" and who in {"owner", "colleague elsewhere"}:
                addresses += planted.doors(jury_addresses)
            found = planted.found_in(read(client, addresses, logins.get(who)))

            solution = found.pop("model solution", None)
            is_due = phase == "results shown" and who in {"owner", "classmate"}
            assert solution == (["/contests/cup/problems/B/solution"] if is_due else None), (phase, who)
            assert found.keys() == (own if who == "owner" else set()), (phase, who, found)
            assert found.get("draft key") in (None, ["/contests/cup/draft-key"]), "a browser keeps pages on its disk"


def pages_of_run(run: str) -> list[str]:
    """Return the operators' addresses at which a run is a row of the queue."""
    job = Job.objects.get(submission=run)
    files = [*SubmissionFile.objects.filter(submission=run).values_list("file", flat=True)]
    files += job.leases.values_list("attachments__file", flat=True)
    addresses = [f"/admin/judging/submission/{run}/change/", f"/admin/judging/job/{job.id}/change/"]
    addresses += [f"/admin/judging/delivery/{job.result.token}/change/", f"/admin/contest/cup/submissions/{run}/"]
    addresses += [reverse("admin:judging_submission_file", args=[run, file]) for file in files]
    return [*addresses, reverse("admin:judging_submission_sources")]


@pytest.mark.exhaustive
def test_an_operator_finds_what_the_role_allows_but_no_run_and_no_draft_of_another(planted):
    addresses = [*planted.doors(site_addresses), *planted.doors(jury_addresses), *pages_of_run(planted.ids["run"])]
    addresses.append(f"/admin/contest/cup/submissions/{planted.sent.id}/tests/3/input")
    of_the_jury = {"first failed test", "later failed test", "model solution", "copy", *TALK}
    readers = {
        "administrator": (logged_in(StaffFactory(role="administrator")), {*of_the_jury, "login address"}),
        "observer": (logged_in(StaffFactory(role="observer")), {"grade's note"}),
        "colleague": (accepting(invite(planted.teacher, planted.cup.activity)), {*of_the_jury, "login address"}),
        "clarifications": (logged_in(StaffFactory(role="clarifications")), set()),
    }

    for who, (client, expected) in readers.items():
        found = planted.found_in(read(client, addresses))

        assert found.keys() == expected, (who, found)
    forms = [f"{PROBLEMS}/A/edit", f"{PROBLEMS}/write"]
    assert planted.found_in(read(planted.teacher, forms))["teacher's draft"] == forms


def test_only_the_owner_answers_a_comment_and_only_a_pupil_in_time_starts_a_run(planted):
    cup = planted.cup
    comments = f"/contests/cup/submissions/{planted.sent.id}/comments"
    program = {"problem": "A", "language": "python3", "code": "print(1)", "run": "samples"}
    classmate = logged_in(cup.otters.user)

    for client in (classmate, planted.teacher, Client()):
        assert client.post(comments, {"line": 1, "text": "Mine."}).status_code in {403, 404}
        assert client.post(f"{comments}/read", {"seen": 10**9}).status_code == 404
    assert [client.post("/contests/cup/runs", program).status_code for client in (planted.teacher, Client())] == [404, 403]
    for phase in ("before", "ended, still frozen", "results shown", "frozen"):
        cup.at(phase)
        assert classmate.post("/contests/cup/runs", program).status_code == (303 if phase == "frozen" else 422), phase


def set_result(verdict: str, score: float, props: dict) -> None:
    """Let the only submission have another result, with nothing else changed."""
    damage("UPDATE judging_result SET verdict = %s, score = %s, max_score = NULL, props = %s", verdict, score, json.dumps(props))


@first_in_gate(("scoring", "is_read"), [(Scoring.ICPC, True), (Scoring.BEST, False)])
def test_an_exams_result_changes_no_door_until_the_end(cup, clock, scoring, is_read):
    """Where the server cannot read a package, only the runners' reports tell what its problem is worth."""
    now = database_now()
    cup.activity.scoring, cup.activity.opens_at, cup.activity.closes_at = scoring, now - timedelta(hours=1), now + timedelta(hours=1)
    cup.activity.save()
    ContestOptions.objects.create(activity=cup.activity, feedback=Feedback.EXAM)
    if not is_read:
        ProblemVersionFactory(problem=Problem.objects.get(), number=2, package=factories.package())
    sent = cup.judged(cup.ravens, "Accepted")
    login = Tool.of_team(cup.ravens).headers
    doors = site_addresses(sent)
    readers = {
        "owner": (cup.browser(Role.TEAM), doors, login),
        "public": (Client(), doors, {}),
        "balloons": (logged_in(StaffFactory(role="balloons")), ["/admin/", "/admin/contest/cup/balloons/"], {}),
    }

    def everything() -> dict[tuple[str, str], str]:
        # A feed keeps its events, and no record tells it of these changes.
        EventFeed.objects.all().delete()
        texts = {}
        for who, (client, addresses, headers) in readers.items():
            texts |= {(who, door): OF_THE_MOMENT.sub("", text) for door, text in read(client, addresses, headers).items()}
        return texts

    set_result("Accepted", 137.5, {"tests": 3})
    right = everything()
    set_result("Wrong answer", 0, {"failedTest": 2, "tests": 3})
    give_grade(cup.ravens.id, sent.lane.assignment.id, points=13, max_score=None, note="Hidden too.", by="user:1")
    wrong = everything()

    assert [door for door in right if right[door] != wrong[door]] == []
    clock.forward(hours=1)
    page, feed = f"/contests/cup/submissions/{sent.id}", "/api/ccs/contests/cup/event-feed?stream=false"
    told = read(readers["owner"][0], [page, feed], login)
    assert "Wrong answer" in told[page]
    assert re.search(r'"judgement_type_id": ?"WA"', told[feed])
    assert told["stream of scoreboard"] != wrong["owner", "stream of scoreboard"]

"""A reader of the results downloads the ledger and the checker, and runs the page's command with nothing but Python."""

import io
import json
import shlex
import shutil
import subprocess
import sys
import zipfile
from datetime import timedelta

import pytest
from django.core.management import call_command
from django.db import connection
from django.test.utils import CaptureQueriesContext

from config.shared.database import database_now
from contests import publishing
from contests.models import Activity, Assignment, ContestOptions, Override, PersonalTime, Publication
from contests.pools.routing import assign
from contests.problems import hidden_output
from contests.publishing import proof
from contests.standings import Scoring
from contests.submissions import rulings
from contests.visibility.access import Feedback, Role
from judging import queue, rejudging
from judging.ledger.replay import __main__ as replay
from judging.models import Job, ProblemVersion, Submission, VersionFacts
from judging.queue import NewSubmission
from tests import factories
from tests.factories import ActivityFactory, RoundFactory, StaffFactory, UserFactory, logged_in
from tests.support.jobs.ledger import damage
from tests.support.pages.reading import attributes, texts, words
from tests.support.scenes.checker import publish, publish_altered

BY = {"by": "user:1", "reason": "the jury's decision"}
RESULTS = "/contests/cup/results"
LEDGER, DOCUMENT = f"{RESULTS}/ledger.jsonl", f"{RESULTS}/results.json"
EQUAL = (0, "equal: 2 teams, 3 submissions\n")
HOUR = timedelta(hours=1)


@pytest.fixture
def over(cup, clock):
    """An olympiad that has ended. Of its three scores, only the 40 can be split in several ways."""
    cup.activity.scoring = Scoring.SUBTASKS
    cup.at("running")
    subtasks = [{"id": name, "name": name, "points": points} for name, points in (("samples", 0), ("g1", 40), ("g2", 60))]
    VersionFacts.objects.create(version=ProblemVersion.objects.get(), tests=3, max_score=100, subtasks=subtasks)
    for team, points in ((cup.otters, [0, 40, 0]), (cup.ravens, [0, 0, 0]), (cup.ravens, [0, 40, 60])):
        cup.sent(team)
        props = {"groupScores": points, "compilation": {"log": f"warning about {sum(points)} points"}}
        cup.judge("Wrong answer", score=sum(points), most=100, props=props)
    clock.forward(hours=6)
    return cup


@pytest.fixture
def old_reports(monkeypatch):
    """Reports are stored without a salt, as by 0.3.1."""
    monkeypatch.setattr(sys.modules["judging.queue.report"], "new_salt", str)


def saved_name(answer) -> str:
    return answer["Content-Disposition"].partition("filename=")[2].strip('"')


def run(command: str, folder) -> tuple[int, str]:
    """Run a page's command in a Python that sees neither installed packages nor the project."""
    _, *arguments = shlex.split(command)
    oldest = shutil.which("python3.11", path="/usr/bin") or sys.executable
    ended = subprocess.run([oldest, "-I", "-S", *arguments], cwd=folder, capture_output=True, text=True, check=False)
    return ended.returncode, ended.stderr + ended.stdout


def follow_the_page(client, folder) -> tuple[int, str]:
    page = client.get(RESULTS)
    for address, name in zip(attributes(page, "a[download]", "href"), texts(page, "a[download]"), strict=True):
        answer = client.get(address)
        assert answer.status_code == 200
        assert "Content-Disposition" not in answer or saved_name(answer) == name
        (folder / name).write_bytes(answer.getvalue())
    return run(texts(page, "pre")[0], folder)


@pytest.mark.parametrize("role", [Role.TEAM, Role.PUBLIC])
def test_the_page_s_command_checks_everything_with_the_page_s_files(over, tmp_path, role):
    publish(over.activity)

    assert follow_the_page(over.browser(role), tmp_path) == EQUAL

    (tmp_path / "anchor").write_text(Publication.objects.get().anchor)
    assert replay.main([str(tmp_path / "cup-ledger.jsonl"), "--anchor", str(tmp_path / "anchor")]) == 0


@pytest.mark.parametrize(("place", "points"), [(0, [0, 0, 40]), (1, [0, 40, 0]), (2, [0, 60, 40]), (2, [])])
def test_other_points_of_subtasks_are_named_without_a_flag(over, tmp_path, place, points):
    publish_altered(over.activity, lambda it: it["subtasks"].update({it["results"][place]["job"]: points}))

    code, said = follow_the_page(over.browser(Role.TEAM), tmp_path)

    assert (code, f"the list of subtask points is published as {points}" in said) == (1, True), said


def test_the_ledger_has_only_the_needed_reports_and_nothing_of_other_contests_or_the_jury_s_programs(over):
    task = Assignment.objects.get()
    other = assign(RoundFactory(activity=ActivityFactory(slug="secret-cup")), task.problem, slug="A")
    version = ProblemVersion.objects.get().id
    hidden = [queue.submit(NewSubmission(lane=lane, version=version, files=()), actor="user:1") for lane in (task.lane_id, other.lane_id)]
    queue.cancel(hidden[0].job, **BY)
    publish(over.activity)

    ledger = over.browser(Role.PUBLIC).get(LEDGER).getvalue().decode()

    reports = [json.loads(line)["report"] for line in ledger.splitlines() if '"report":' in line]
    assert [json.loads(report["props"])["groupScores"] for report in reports] == [[0, 40, 0]]
    secrets = ["warning about", "secret-cup", "Otters", "otters", "print(1)", *(str(receipt.submission) for receipt in hidden)]
    assert [text for text in secrets if text in ledger] == []


def test_a_problem_that_hides_its_output_gives_readers_no_message_of_the_compiler(old_reports, over):
    publish(over.activity)
    reader = over.browser(Role.PUBLIC)
    # The file of this download is kept, and must not be given out again.
    assert b"warning" in reader.get(LEDGER).getvalue()

    hidden_output.mark(Assignment.objects.get())

    assert "warning about" not in reader.get(LEDGER).getvalue().decode()


def test_withheld_feedback_keeps_the_reports_with_the_jury_and_the_answer_says_so(over, tmp_path):
    ContestOptions.objects.update_or_create(activity=over.activity, defaults={"feedback": Feedback.VERDICT})
    publish(over.activity)
    team = over.browser(Role.TEAM)

    code, said = follow_the_page(team, tmp_path)

    assert (code, said.splitlines()[-1]) == (3, "partly equal: 2 teams, 3 submissions")
    assert "taken as published for 1 submission" in said
    assert "warning" not in (tmp_path / "cup-ledger.jsonl").read_text()
    assert "some points of subtasks cannot be checked" in words(team.get(RESULTS))
    everything(over.browser(Role.JURY)).extract("reports.json", tmp_path)
    assert run("python3 check.pyz cup.json cup-ledger.jsonl --reports reports.json", tmp_path) == EQUAL


def on_hold(cup):
    rejudging.begin([Submission.objects.earliest("created_at").id], by="user:1", wanted=rejudging.Wanted(reason="new tests", aside=True))
    queue.work_off()
    cup.judge("Accepted", score=100, most=100)
    queue.work_off()


def being_judged(cup):
    cup.sent(cup.otters)
    factories.claimed(factories.box())


def second_part_not_begun(cup):
    part = RoundFactory(activity=cup.activity, position=2, opens_at=database_now() + HOUR)
    assign(part, factories.ProblemFactory(), slug="B")


SECRETS = {
    "a freeze": lambda cup: Activity.objects.update(thaw_at=None),
    "a hidden scoreboard": lambda cup: Activity.objects.update(scoreboard_hidden=True),
    "another team's extra time": lambda cup: (
        Activity.objects.update(freeze_at=None, thaw_at=None),
        PersonalTime.objects.create(activity=cup.activity, team=cup.otters, extra_minutes=600),
    ),
    "a part that has not begun": second_part_not_begun,
    "a result on hold": on_hold,
    "a running lease": being_judged,
}


@pytest.mark.parametrize("secret", SECRETS)
def test_nobody_but_the_jury_gets_the_ledger_while_it_has_a_secret(over, secret):
    SECRETS[secret](over)
    publishing.check_log(over.activity.id)
    made = publishing.publish(over.activity.id, **BY, despite=list(Override))

    assert over.browser(Role.JURY).get(f"/admin/contests/publication/{made.id}/ledger.jsonl").getvalue().startswith(b'{"at"')
    for client in map(over.browser, (Role.TEAM, Role.PUBLIC)):
        assert [client.get(address).status_code for address in (LEDGER, DOCUMENT)] == [404, 404]
        assert "ledger.jsonl" not in client.get(RESULTS).text


def test_the_ledger_comes_when_the_lease_has_ended_and_is_that_of_the_publication(over, tmp_path):
    being_judged(over)
    publish(over.activity)
    team = over.browser(Role.TEAM)
    assert "as soon as nothing in it is secret" in words(team.get(RESULTS))
    job = Job.objects.get(state="running")

    queue.report(job.id, queue.Report(verdict="Judged later"), token=job.token, runner=job.runner_id)

    assert follow_the_page(team, tmp_path) == EQUAL
    assert "Judged later" not in (tmp_path / "cup-ledger.jsonl").read_text()


def test_who_may_not_read_the_results_gets_no_ledger(over):
    Activity.objects.update(public=False)
    publish(over.activity)
    for_jury = f"/admin/contests/publication/{Publication.objects.get().id}/ledger.jsonl"

    assert over.browser(Role.TEAM).get(LEDGER).getvalue().startswith(b'{"at"')
    assert over.browser(Role.PUBLIC).get(LEDGER).status_code == 302
    assert logged_in(UserFactory()).get(LEDGER).status_code == 404
    assert logged_in(StaffFactory(permissions=["contests.view_publication"])).get(for_jury).status_code == 403


def test_a_crowd_costs_one_writing_and_nobody_waits_long_for_it(over, monkeypatch):
    publish(over.activity)
    public = over.browser(Role.PUBLIC)
    monkeypatch.setattr(proof, "WAIT_SECONDS", 0.01)

    with proof._writing:
        meanwhile = public.get(LEDGER)
    first = public.get(LEDGER).getvalue()
    with proof._writing, CaptureQueriesContext(connection) as queries:
        again = public.get(LEDGER).getvalue()

    assert (meanwhile.status_code, "The site is busy" in words(meanwhile)) == (503, True)
    assert again == first
    assert not [query for query in queries if '"judging_ledgerrecord"."hash"' in query["sql"]]


def test_an_export_names_a_damaged_anchor_instead_of_failing_on_it(cup, tmp_path):
    publish(cup.activity)
    damage("UPDATE contests_publication SET anchor = 'none'")

    with pytest.raises(SystemExit, match="1"):
        call_command("audit", activity="cup", export=tmp_path / "ledger")


def everything(jury) -> zipfile.ZipFile:
    return zipfile.ZipFile(io.BytesIO(jury.get("/admin/contest/cup/everything.zip").getvalue()))


def follow_the_jury_s_page(jury, folder) -> tuple[list[str], tuple[int, str]]:
    page = jury.get(f"/admin/contests/publication/{Publication.objects.get().id}/change/")
    names = []
    for answer in map(jury.get, attributes(page, "a[download]", "href")):
        names.append(saved_name(answer))
        (folder / names[-1]).write_bytes(answer.getvalue())
    [command] = [text for text in texts(page, "code") if text.startswith("python3")]
    return names, run(command, folder)


def test_the_jury_gets_the_proof_under_final_results_and_in_everything(over, tmp_path):
    publish(over.activity)
    jury = over.browser(Role.JURY)
    everything(jury).extractall(tmp_path / "all")

    names = ["cup-1.json", "results.tsv", "cup-1-ledger.jsonl", "check.pyz", "cup-1.anchor"]
    assert follow_the_jury_s_page(jury, tmp_path) == (names, EQUAL)
    assert run("python3 check.pyz results.json ledger.jsonl", tmp_path / "all") == EQUAL


def test_every_file_of_results_that_no_longer_count_says_so_in_its_name(over, tmp_path):
    publish(over.activity)
    jury, public = over.browser(Role.JURY), over.browser(Role.PUBLIC)
    tables = {"scoreboard.csv", "submissions.csv", "results.csv", "teams.csv", "clarifications.csv"}
    published = ("results.json", "results.anchor", "results.tsv", "ledger.jsonl", "reports.json")

    def loose_files():
        return {name for name in everything(jury).namelist() if "/" not in name} - tables

    def marked(word):
        names, answer = follow_the_jury_s_page(jury, tmp_path)
        return [name for name in names if not name.startswith(word)], answer

    assert "Won by Ravens" in words(public.get("/"))
    rulings.disqualify(over.ravens.id, **BY)
    assert loose_files() == {"check.pyz", *(f"superseded-{name}" for name in published)}
    assert marked("superseded-") == (["check.pyz"], EQUAL)
    assert [public.get(address).status_code for address in (LEDGER, DOCUMENT)] == [404, 404]
    assert "Won by" not in words(public.get("/"))

    publishing.withdraw(Publication.objects.get().id, **BY)
    assert loose_files() == set()
    assert marked("withdrawn-") == (["check.pyz"], EQUAL)

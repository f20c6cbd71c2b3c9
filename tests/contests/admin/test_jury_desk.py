"""The jury's desk: submissions with their evidence, why there is no verdict, and rejudgings with their effect on the ranking."""

import json
import re
from dataclasses import replace
from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from contests.models import Activity, Clarification, Participant
from contests.pools.routing import assign
from contests.registry import CONTEST_MENU
from contests.visibility.access import Role
from judging import queue
from judging.models import Problem, Rejudging, RejudgingItem
from judging.models.counting import counting_attempt
from runners.models import Runner
from tests import factories
from tests.factories import ActivityFactory, StaffFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import attributes, elements, links, texts, words
from tests.support.pages.site import judged_with

LIST = "/admin/contest/cup/submissions/"


@pytest.fixture
def jury(cup):
    cup.at("running")
    return cup.browser(Role.JURY)


def page_of(submission):
    return f"{LIST}{submission.id}/"


def counting(submission):
    """Return the verdict that counts for a submission."""
    found = counting_attempt(submission.id)
    assert found
    return found.verdict


def text(content):
    return {"text": content, "size": len(content)}


EVIDENCE = {
    "tests": [
        {
            "no": 2,
            "name": "secret/2",
            "message": "line 1: expected <b>4</b>",
            "input": text("1 3\n"),
            "expected": text("same\n4\n"),
            "output": text("same\n<script>5</script>\n"),
            "error": text("warning\u202e\n"),
        }
    ]
}
DETAILS = {"tests": [{"no": 1, "status": "Accepted", "timeMs": 3}, {"no": 2, "status": "Wrong answer", "timeMs": 4}]}


def test_a_failed_test_shows_its_data_with_the_difference_marked(cup, jury):
    sent = judged_with(cup, {"jury": json.dumps(EVIDENCE).encode(), "details": json.dumps(DETAILS).encode()})

    page = jury.get(page_of(sent))

    assert "line 1: expected <b>4</b>" in words(page)
    assert [line.text for line in elements(page, '.az-parts [data-line="1"]')][:3] == ["1 3", "same", "same"]
    assert texts(page, '.az-good[data-line="2"]') == ["4"]
    assert texts(page, '.az-bad[data-line="2"]') == ["<script>5</script>"]
    assert elements(page, 'mark[title*="RIGHT-TO-LEFT OVERRIDE"]')
    saved = jury.get(f"{page_of(sent)}tests/2/output")
    assert saved.content == b"same\n<script>5</script>\n"
    assert saved.headers["Content-Disposition"].startswith("attachment")


def test_the_time_of_the_slowest_test_is_shown_of_an_accepted_submission(cup, jury):
    sent = judged_with(cup, {}, verdict="Accepted", props='{"timeMs": 34}')

    assert "Slowest test 34 ms" in words(jury.get(page_of(sent)))


def test_the_list_of_jobs_keeps_the_slowest_test_of_an_earlier_attempt(cup, jury):
    sent = judged_with(cup, {}, verdict="Accepted", props='{"timeMs": 980}')
    queue.rejudge(sent.id, by="user:1", reason="again")

    assert "· slowest test 980 ms" in words(jury.get(page_of(sent)))


def test_the_team_never_reads_the_data_of_a_test(cup, jury):
    sent = judged_with(cup, {"jury": json.dumps(EVIDENCE).encode(), "details": json.dumps(DETAILS).encode()})
    team = cup.browser(Role.TEAM)

    assert "secret/2" not in team.get(f"/contests/cup/submissions/{sent.id}").content.decode()
    assert team.get(f"{page_of(sent)}tests/2/output").status_code == 302


@first_in_gate("said", [b"", b"nonsense", b"[]", b'{"tests": 3}', b'{"tests": [{}, 5, {"no": 2, "input": 7, "output": {"text": 1}}]}'])
def test_a_runner_that_sends_nothing_or_nonsense_costs_only_the_data(cup, jury, said):
    sent = judged_with(cup, {"jury": said} if said else {})

    page = jury.get(page_of(sent))

    assert page.status_code == 200
    assert "Wrong answer" in words(page)


def test_a_submission_is_found_by_its_number_and_by_its_team(cup, jury):
    mine, other = cup.judged(cup.ravens, "Accepted"), cup.judged(cup.otters, "Wrong answer")

    def found(query):
        return set(texts(jury.get(f"{LIST}?{query}"), "#live td:first-child a"))

    assert found(f"q=s{mine.number}") == found(f"q={mine.number}") == found("q=rave") == found("kind=accepted") == {f"s{mine.number}"}
    assert found("kind=rejected") == {f"s{other.number}"}
    assert found("kind=open") == found("q=s99999999999999999999999999") == found("q=%00zz") == set()


def test_one_submission_is_rejudged_without_those_of_a_team_whose_name_has_its_number(cup, jury):
    sent = cup.judged(cup.ravens, "Wrong answer")
    Participant.objects.filter(id=cup.otters.id).update(name=f"Rookies{sent.number}")
    cup.judged(cup.otters, "Wrong answer")
    page = jury.get(page_of(sent))

    jury.post(links(page, "Rejudge")[0], {"reason": "the runner was too hot"})

    assert [item.submission_id for item in RejudgingItem.objects.all()] == [sent.id]


def test_older_submissions_follow_one_that_was_judged_or_deleted_meanwhile(cup, jury, monkeypatch):
    monkeypatch.setattr("contests.visibility.lookups.PAGE", 1)
    monkeypatch.setattr("contests.admin.submissions.list_view.PAGE", 1)
    older, newer = cup.sent(cup.ravens), cup.sent(cup.otters)
    (address,) = links(jury.get(f"{LIST}?kind=open"), "Older")
    queue.cancel(newer.jobs.get().id, by="system", reason="judged by hand")

    assert f"s{older.number}" in words(jury.get(f"{LIST}{address}"))
    queue.delete_submission(newer.id, by="system", reason="sent by mistake")
    assert f"s{older.number}" in words(jury.get(f"{LIST}{address}"))


def test_next_and_previous_stay_in_the_list_that_the_reader_came_from(cup, jury):
    first, _, last = cup.judged(cup.ravens, "Accepted"), cup.judged(cup.otters, "Accepted"), cup.judged(cup.ravens, "Accepted")

    page = jury.get(f"{page_of(last)}?q=ravens")

    assert attributes(page, "[data-key=j]", "href") == [f"{page_of(first)}?q=ravens"]
    assert not elements(page, "[data-key=k]")


@pytest.mark.exhaustive
def test_only_a_program_of_usual_length_has_colours(cup, jury):
    pages = [jury.get(page_of(cup.sent(cup.ravens, b"print(1)  # one more\n" * lines))) for lines in (10, 3000)]

    assert [bool(elements(page, ".hl-nb")) for page in pages] == [True, False]
    assert words(pages[1]).count("print(1)") == 3000


@pytest.mark.exhaustive
def test_a_program_that_is_too_long_for_the_page_says_so_and_can_be_downloaded_whole(cup, jury):
    long = b"print(1)\n" * 30_000
    page = jury.get(page_of(cup.sent(cup.ravens, long)))

    assert "Only the beginning is shown." in words(page)
    assert b"".join(jury.get(links(page, "Download the whole program")[0])) == long
    assert "Only the beginning" not in words(jury.get(page_of(cup.sent(cup.otters))))


def test_two_submissions_are_compared_line_by_line(cup, jury):
    first, second = cup.sent(cup.ravens, b"a = 1\nprint(a)\n"), cup.sent(cup.otters, b"a = 2\nprint(a)\n")

    page = jury.get(f"{page_of(second)}?with=s{first.number}")

    shown = [(line.get("class"), line.get("data-line"), line.text) for line in elements(page, ".az-program li")]
    assert shown == [(["az-gone"], None, "a = 1"), (["az-new"], "1", "a = 2"), (None, "2", "print(a)")]
    assert "This contest has no other submission s99999999" in words(jury.get(f"{page_of(second)}?with=s99999999"))


def test_each_judging_names_the_problem_version_that_judged_it(cup, jury):
    sent = cup.judged(cup.ravens, "Wrong answer")
    cup.new_version()
    queue.rejudge(sent.id, by="system", reason="new tests")
    cup.judge("Accepted")

    page = words(jury.get(page_of(sent)))

    assert "problem version 2" in page
    assert "problem version 1" in page
    assert "Problem version 2" in page


@pytest.mark.exhaustive
def test_a_silent_machine_is_named_with_what_happens_next(cup, jury, clock):
    sent = cup.sent(cup.ravens)
    box = factories.box()
    Runner.objects.filter(id=box.id).update(name="judge-04", product="assize-agent", last_seen_at=clock.now())
    queue.claim(box.id, lease_seconds=90)
    assert "judge-04 is judging it" in words(jury.get(page_of(sent)))

    clock.forward(seconds=46)
    page = words(jury.get(page_of(sent)))
    overview = words(jury.get("/admin/contest/cup/"))

    assert re.search(r"judge-04 stopped answering \d+ s ago while it judged this submission\.", page)
    assert "No other runner can judge this problem now" in page
    # The only runner's silence is an outage, and an outage is one entry.
    assert "Spring cup cannot be judged." in overview
    assert "judge-04 does not answer" not in overview

    other = factories.box()
    Runner.objects.filter(id=other.id).update(last_seen_at=clock.now())
    assert "another runner takes over" in words(jury.get(page_of(sent)))
    assert "1 other runner is idle." in words(jury.get(page_of(sent)))
    assert "judge-04 does not answer. It is judging Ravens's A." in words(jury.get("/admin/contest/cup/"))


def test_silence_on_the_last_try_warns_that_judging_ends_without_a_verdict(cup, jury, clock):
    Problem.objects.update(max_deliveries=1)
    sent = cup.sent(cup.ravens)
    box = factories.box()
    held = factories.claimed(box).row
    # Only a lease under which the runner has called counts as a try.
    queue.renew(held.id, token=held.token, runner=box.id, lease_seconds=600)
    Runner.objects.filter(id=box.id).update(product="assize-agent", last_seen_at=clock.now())
    clock.forward(seconds=46)
    Runner.objects.filter(id=factories.box().id).update(last_seen_at=clock.now())

    page = words(jury.get(page_of(sent)))

    assert "runners have taken this submission 1 time, and no try is left." in page
    assert "takes over" not in page


def test_a_lost_machine_is_not_called_harmless_while_submissions_wait(cup, jury, clock):
    box = factories.box()
    Runner.objects.filter(id=box.id).update(name="judge-04", product="assize-agent", last_seen_at=clock.now())
    clock.forward(seconds=200)
    assert "The next submission will wait. judge-04 is not connected" in words(jury.get("/admin/contest/cup/"))

    cup.sent(cup.ravens)

    assert "1 submission waits. judge-04 is not connected" in words(jury.get("/admin/contest/cup/"))


@pytest.mark.exhaustive
def test_a_machine_that_came_back_with_a_new_key_is_not_lost(cup, jury, clock):
    old, new = factories.box(), factories.box()
    Runner.objects.update(name="judge-04", product="assize-agent", registered_at=clock.now() - timedelta(days=1))
    Runner.objects.filter(id=old.id).update(last_seen_at=clock.now())
    clock.forward(seconds=200)
    Runner.objects.filter(id=new.id).update(last_seen_at=clock.now())
    # Two machines of one name that worked side by side.
    assert "judge-04 does not answer" in words(jury.get("/admin/contest/cup/"))

    Runner.objects.filter(id=new.id).update(registered_at=clock.now())

    overview = words(jury.get("/admin/contest/cup/"))
    assert overview.count("judge-04") == 1
    assert "away" not in overview

    same_as_old = Runner.objects.values("name", "product", "registered_at", "last_seen_at").get(id=old.id)
    Runner.objects.filter(id=factories.box().id).update(**same_as_old)
    assert words(jury.get("/admin/contest/cup/")).count("2 of 3 runners in default are away.") == 1


def test_what_a_lost_machine_judged_is_told_after_its_lease_ran_out(cup, jury, clock):
    sent = cup.sent(cup.ravens)
    box = factories.box()
    Runner.objects.filter(id=box.id).update(name="judge-04", last_seen_at=clock.now())
    queue.claim(box.id, lease_seconds=60)
    clock.forward(seconds=61)
    queue.sweep()

    overview, page = words(jury.get("/admin/contest/cup/")), words(jury.get(page_of(sent)))

    assert "judge-04 away" in overview
    assert "1 submission waits. judge-04 is not connected" in overview
    assert "judge-04 did not answer any more, so the submission was taken from it." in page
    assert "Its reason" not in page


@pytest.mark.exhaustive
def test_the_overview_says_how_long_a_verdict_usually_takes(cup, jury, clock):
    overview = "/admin/contest/cup/"
    assert "Usual time to a verdict" not in words(jury.get(overview))
    for minutes in (4, 6, 15):
        cup.sent(cup.ravens)
        clock.forward(minutes=minutes)
        cup.judge("Wrong answer")

    assert "Usual time to a verdict: 6 min" in words(jury.get(overview))
    clock.forward(seconds=1801)
    assert "Usual time to a verdict" not in words(jury.get(overview))


def test_the_side_bar_counts_the_open_questions_and_names_the_contest_once(cup, jury):
    for team in (cup.otters, cup.ravens, cup.ravens):
        Clarification.objects.create(activity=cup.activity, team=team, question="Why?")

    page = jury.get("/admin/contest/cup/")

    entries = [item for group in page.context["sidebar_navigation"] for item in group["items"]]
    assert [item["mark"] for item in entries if item["title"] == "Clarifications"] == ["3"]
    assert "Spring cup" not in [item["title"] for item in entries]


def test_problems_that_wait_for_the_same_reason_share_a_line(cup, jury):
    cup.sent(cup.ravens)
    round_ = cup.activity.rounds.get()
    for letter in "CB":
        made = factories.work()
        task = assign(round_, made.problem, slug=letter)
        factories.submission(replace(made, lane=task.lane))

    assert "Spring cup cannot be judged. 3 submissions wait." in words(jury.get("/admin/contest/cup/"))


def test_a_submission_that_no_machine_can_judge_says_so(cup, jury):
    sent = cup.sent(cup.ravens)

    page = words(jury.get(page_of(sent)))

    assert "No runner can judge it now. No approved runner can judge" in page
    assert "Open runners" in page


@pytest.mark.exhaustive
def test_a_rejudging_is_on_hold_shows_its_effect_and_can_be_undone(cup, jury):
    sent = cup.judged(cup.ravens, "Wrong answer")
    cup.judged(cup.otters, "Accepted")

    answer = jury.post("/admin/contest/cup/rejudge/?problem=A&q=ravens", {"reason": "test 2 was wrong", "aside": "on"})
    queue.work_off()
    before = jury.get(answer.headers["Location"])
    cup.judge("Accepted")
    page = jury.get(answer.headers["Location"])

    batch = Rejudging.objects.get()
    assert batch.aside
    apply = reverse("admin:judging_rejudging_apply", args=[batch.id])
    assert (apply in links(before), apply in links(page)) == (False, True), "Apply comes with the last verdict"
    assert "On hold. No team sees any of this until you apply it." in words(page)
    assert "Wrong answer → check Accepted 1" in words(page)
    assert "1 new balloon for A" in words(page)
    assert "Ravens 0 → 1" in words(page)
    assert counting(sent) == "Wrong answer"

    for act, verdict in (("apply", "Accepted"), ("undo", "Wrong answer")):
        jury.post(reverse(f"admin:judging_rejudging_{act}", args=[batch.id]), {"reason": "as decided"}, confirms=True)
        assert counting(sent) == verdict
        assert "Ravens 0 → 1" in words(jury.get(answer.headers["Location"]))


def test_a_second_rejudging_leaves_out_what_the_first_has_and_is_listed_above_it(cup, jury):
    cup.judged(cup.ravens, "Wrong answer")
    for reason in ("test 2 was wrong", "a new checker"):
        answer = jury.post("/admin/contest/cup/rejudge/?problem=A", {"reason": reason, "aside": "on"})

    listed = words(jury.get("/admin/contest/cup/rejudgings/"))

    assert "left out: another rejudging has it 1" in words(jury.get(answer.headers["Location"]))
    assert listed.index("a new checker") < listed.index("test 2 was wrong")


def test_no_button_is_offered_when_another_rejudging_has_everything(cup, jury):
    cup.judged(cup.ravens, "Wrong answer")
    address = "/admin/contest/cup/rejudge/?problem=A"
    assert "Judge it again" in words(jury.get(address))

    jury.post(address, {"reason": "test 2 was wrong", "aside": "on"})

    asked = words(jury.get(address))
    assert "There is nothing to judge again" in asked
    assert "Judge it again" not in asked


def test_only_who_may_rejudge_can(cup, jury):
    cup.judged(cup.ravens, "Wrong answer")
    looks = logged_in(StaffFactory(permissions=["judging.view_submission"]))

    assert looks.get(LIST).status_code == 200
    assert looks.post("/admin/contest/cup/rejudge/?problem=A", {"reason": "me too"}).status_code == 403
    assert not Rejudging.objects.exists()


def test_a_balloon_is_delivered_by_a_click_and_comes_back_when_the_verdict_changes(cup, jury):
    cup.ravens.seat = "B 12"
    cup.ravens.save()
    cup.judged(cup.ravens, "Accepted")
    brings = logged_in(StaffFactory(username="helper", role="balloons"))

    assert "B 12 Ravens A first" in words(brings.get("/admin/contest/cup/balloons/"))
    address = f"/admin/contest/cup/balloons/{cup.ravens.id}/A/"
    assert brings.get(address).status_code == 405
    for _ in range(2):
        brings.post(address)
    assert "Every balloon was delivered." in words(brings.get("/admin/contest/cup/balloons/"))

    cup.change_verdict("Wrong answer", team=cup.ravens)
    cup.judged(cup.otters, "Wrong answer")
    assert "Ravens, seat B 12, has a balloon for A, which it has not solved after all." in words(brings.get("/admin/contest/cup/balloons/"))
    brings.post(address, {"undo": "1"})
    assert "has a balloon for A" not in words(brings.get("/admin/contest/cup/balloons/"))
    assert brings.get(LIST).status_code == 403


def test_submissions_are_found_by_their_verdict(cup, jury):
    cup.judged(cup.ravens, "Wrong answer")
    cup.judged(cup.otters, "Runtime error")

    found = words(jury.get(f"{LIST}?kind=Wrong+answer"))

    assert "Ravens" in found
    assert "Otters" not in found


def test_an_interruption_stands_still_in_every_time_that_the_jury_reads(cup, jury):
    cup.judged(cup.ravens, "Accepted")
    start = cup.activity.opens_at
    cup.activity.interruptions.create(starts_at=start + timedelta(minutes=10), ends_at=start + timedelta(minutes=40), reason="power cut")

    assert "0:30 Ravens" in words(jury.get(LIST))
    assert "Contest time 0:30" in words(jury.get("/admin/contest/cup/"))


def test_a_contest_is_deleted_from_its_settings(cup, jury):
    settings = "/admin/contest/cup/settings/"
    address = reverse("admin:contests_activity_remove", args=[cup.activity.id])
    opened = {"HX-Request": "true", "HX-Current-URL": f"http://testserver{settings}"}

    assert address in links(jury.get(settings))
    answer = jury.post(address, {"reason": "made by mistake"}, headers=opened)

    assert answer.headers["HX-Redirect"] == "/admin/contests/activity/"


@first_in_gate("page", list(CONTEST_MENU), ids=lambda page: page.title)
def test_whoever_may_open_a_page_gets_its_colours_too(cup, jury, page):
    looks = logged_in(StaffFactory(permissions=[page.permission]))

    found = looks.get(reverse(page.route, args=["cup"]))

    assert found.status_code == 200
    for address in attributes(found, 'link[href^="/admin/contest/"]', "href"):
        assert ".p-A{" in looks.get(address).content.decode()


def test_an_announcement_is_for_the_contest_whose_page_it_was_begun_on(cup, jury):
    ActivityFactory(slug="warm-up")
    (announce,) = links(jury.get("/admin/contest/cup/"), "Announce")
    jury.get("/admin/contest/warm-up/")

    dialog = jury.get(announce, headers={"HX-Request": "true", "HX-Current-URL": "http://testserver/admin/contest/cup/"})

    assert dialog.context["form"]["contest"].value() == cup.activity.id


def test_a_page_that_refreshes_itself_does_not_change_the_contest_of_the_side_bar(cup, jury):
    ActivityFactory(slug="warm-up")
    jury.get("/admin/contest/warm-up/")
    jury.get("/admin/contest/cup/")

    jury.get("/admin/contest/warm-up/", headers={"HX-Request": "true"})

    assert jury.get("/admin/password_change/").context["sidebar_navigation"][1]["title"] == "Spring cup"


def test_the_side_bar_counts_the_balloons_to_deliver_without_reading_the_teams(cup, jury):
    cup.judged(cup.ravens, "Accepted")
    cup.judged(cup.otters, "Accepted")
    jury.post(f"/admin/contest/cup/balloons/{cup.ravens.id}/A/")
    jury.get("/admin/contest/cup/settings/")

    with CaptureQueriesContext(connection) as asked:
        page = jury.get("/admin/contest/cup/settings/")

    entries = [item for group in page.context["sidebar_navigation"] for item in group["items"]]
    assert [item["mark"] for item in entries if item["title"] == "Balloons and printing"] == ["1"]
    assert [query["sql"] for query in asked.captured_queries if '"contests_participant"."name"' in query["sql"]] == []


def test_the_jury_reads_that_the_public_sees_no_scoreboard(cup, jury):
    cup.judged(cup.ravens, "Accepted")
    Activity.objects.update(scoreboard_hidden=True)

    page = words(jury.get("/admin/contest/cup/?board=public"))

    assert "Only the jury sees the scoreboard." in page
    assert "2 teams, 1 submission" in page

"""Pages say what is so: about hidden results, winners, freezes, passwords and penalties."""

import json
from datetime import timedelta
from unittest.mock import ANY, Mock

import pytest
from django.urls import reverse

from config.shared.database import database_now
from contests.admin.overview import checklist
from contests.admin.shared.export_notes import unsettled_notes
from contests.models import Activity, ContestOptions, Participant, Publication, VersionOrigin
from contests.notices import Button
from contests.publishing.site import results
from contests.schedule.clock_changes import Interrupt
from contests.schedule.store import change_times
from contests.situations.settled import Cause, Settlement
from contests.standings.late import Lateness
from contests.standings.points import Problem
from contests.submissions import evidence
from contests.visibility.access import Role, is_frozen
from judging import queue, rejudging
from judging.models import LeaseToken, ProblemVersion, Rejudging
from tests import factories
from tests.factories import RoundFactory
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import elements, texts, words
from tests.support.pages.site import HOUR, judged_with

MINUTE = timedelta(minutes=1)


@pytest.fixture
def jury(cup):
    cup.at("running")
    return cup.browser(Role.JURY)


def dialog(row, name):
    return reverse(f"admin:{row._meta.app_label}_{row._meta.model_name}_{name}", args=[row.pk])


def test_an_exam_calls_hidden_points_hidden(cup):
    cup.at("running")
    Activity.objects.update(scoring="best")
    ContestOptions.objects.create(activity=cup.activity, feedback="exam")
    cup.judged(cup.ravens, "Accepted")

    [place] = texts(cup.browser(Role.TEAM).get(reverse("contest", args=["cup"])), "#place")

    assert place == "Results are hidden"


@pytest.mark.exhaustive
@pytest.mark.parametrize("always_compared", [3, 0])
def test_undoing_a_rejudging_supersedes_the_results_and_their_winner(cup, jury, monkeypatch, always_compared):
    monkeypatch.setattr(results, "ALWAYS_COMPARED", always_compared)
    sent = cup.judged(cup.ravens, "Wrong answer")
    batch = rejudging.begin([sent.id], by="user:1", wanted=rejudging.Wanted("Corrected", aside=True))
    queue.sweep()
    cup.judge("Accepted")
    queue.sweep()
    rejudging.apply(batch, by="user:1")
    Activity.objects.update(closes_at=database_now(), freeze_at=None, thaw_at=None)
    cup.activity.refresh_from_db()
    cup.publish(winner="Ravens")
    public = cup.browser(Role.PUBLIC)
    assert "Won by Ravens" in words(public.get("/"))

    form = OpenForm(jury, dialog(Rejudging.objects.get(), "undo"))
    assert "The published results are superseded by this. Publish them again afterwards." in form.effects
    form.save()

    assert "Won by" not in words(public.get("/"))


def test_an_early_reveal_is_not_final_and_a_new_freeze_freezes(cup, jury):
    cup.at("frozen")
    form = OpenForm(jury, dialog(cup.activity, "reveal"))
    assert "The contest still runs, until" in form.form.get_text()
    form.save()
    told = words(jury.get(reverse("jury_overview", args=["cup"])))
    assert "The contest still runs, so it is not final." in told
    assert "final scoreboard" not in told

    form = OpenForm(jury, dialog(cup.activity, "change_times"))
    assert form.values["freeze"] == ""
    assert form.send(freeze=90) or form.send(), form.errors

    assert is_frozen(Activity.objects.get(), at=database_now())


@pytest.mark.parametrize("recorded_at", [225, 245, 255, 280])
def test_a_stop_across_the_start_of_the_freeze_keeps_its_length(cup, recorded_at):
    start = database_now() - recorded_at * MINUTE
    Activity.objects.update(opens_at=start, freeze_at=start + 4 * HOUR, closes_at=start + 5 * HOUR, thaw_at=None)

    change_times(cup.activity.id, Interrupt(start + 220 * MINUTE, start + 250 * MINUTE, "No power", ends_later=True))

    contest = Activity.objects.get()
    assert (contest.freeze_at - start, contest.closes_at - start) == (270 * MINUTE, 330 * MINUTE)


def test_stop_the_clock_saves_as_it_opens(cup, jury):
    OpenForm(jury, dialog(cup.activity, "interrupt")).save()

    stop = cup.activity.interruptions.get()
    assert stop.ends_at - stop.starts_at == 15 * MINUTE


def test_a_list_with_its_own_passwords_needs_no_printing(cup, jury):
    def checks():
        return [check.title for check in checklist._teams(Activity.objects.get(), "")]

    assert checks() == ["Passwords not printed"]
    table = "Team,Login,Password\nVoles,voles,seven otters swim"

    assert jury.post(dialog(cup.activity, "take_in"), {"table": table, "sure": "on", "reason": "Late"}).status_code == 302

    assert checks() == []


def test_a_corrected_list_shows_the_seat_that_stays(cup, jury):
    Participant.objects.filter(name="Otters").update(seat="A4")

    preview = words(jury.post(dialog(cup.activity, "take_in"), {"table": "Team,Login,Seat\nOtters,otters,B7"}))

    assert "its seat stays A4" in preview
    assert "Seat B7" not in preview


def test_a_judge_s_bonus_is_cut_before_the_deduction():
    assert Lateness(days=1, percent=10).deduct(Problem("A", 20).points_for(25, 20)) == 18


def test_the_jury_reads_of_the_minutes_that_it_added(cup, jury):
    cup.judged(cup.ravens, "Accepted")
    Participant.objects.filter(name="Ravens").update(penalty_minutes=20, penalty_reason="A phone")
    row = {"team": "1", "name": "Ravens", "place": 1, "solved": 1, "score": "1"}
    document = json.dumps({"standings": [row], "teams": [{"id": "1", "penaltyMinutes": 20}]})
    published = Publication.objects.create(activity=cup.activity, number=1, at=database_now(), by="user:1", document=document)

    assert "the jury added 20 min" in words(jury.get("/admin/contest/cup/scoreboard/"))
    assert "the jury added 20 min" in jury.get(reverse("jury_results_csv", args=["cup"])).content.decode()
    assert "the jury added 20 min" in words(jury.get(dialog(published, "change")))


def test_the_administrator_chooses_the_organizer_of_a_new_contest(cup, jury):
    OpenForm(jury, reverse("admin:contests_activity_add")).save(title="Autumn", organization=cup.activity.organization_id)

    assert Activity.objects.get(title="Autumn").organization == cup.activity.organization


def test_extra_time_names_the_end_of_the_chosen_part(cup, jury):
    cup.activity.rounds.update(closes_at=database_now() + HOUR)
    second = RoundFactory(activity=cup.activity, position=2, title="Second")
    address = dialog(cup.otters, "extra_time")

    assert "The time in First ends" in texts(jury.get(address), "#consequences")[0]
    assert "The time in Second ends" in texts(jury.get(address, {"preview": 1, "part": second.id}), "#consequences")[0]


def test_a_notice_says_its_sentence_once(client, db, settings):
    settings.SENDS_MAIL = False

    page = client.get(reverse("forgotten_password"))

    assert words(page).count("Ask the organisers for a new password.") == 1
    assert not elements(page, "pre")


@pytest.mark.parametrize(("is_typed", "name"), [(True, ""), (False, "secret/1/002")])
def test_a_typed_test_has_no_file_s_name(cup, monkeypatch, is_typed, name):
    cup.at("running")
    sent = judged_with(cup, {evidence.EVIDENCE_ROLE: b"{}"})
    version = ProblemVersion.objects.get()
    VersionOrigin.objects.create(version=version, is_typed=is_typed)
    monkeypatch.setattr(evidence, "_test_name", lambda *_: "secret/1/002")
    test = evidence.ReportedTest(sent.lane_id, version.id, 2)

    assert evidence.names_of_tests({LeaseToken.objects.get().pk: test}) == {test: name}


@pytest.mark.django_db(transaction=True)
def test_the_audit_log_names_the_row_that_was_changed():
    factories.ActivityFactory(title="Autumn cup")
    admin = factories.logged_in(factories.UserFactory(superuser=True))

    assert "contest Autumn cup" in words(admin.get("/admin/judging/ledgerrecord/"))


def test_the_library_names_the_organizers_of_problems_with_one_name(db):
    for name in ("North", "South"):
        factories.ProblemFactory(slug="sum", organization=factories.OrganizationFactory(name=name).id)
    admin = factories.logged_in(factories.UserFactory(superuser=True))

    assert sorted(texts(admin.get("/admin/judging/problem/"), "td.field-owner")) == ["North", "South"]


@pytest.mark.parametrize(
    ("cause", "page"),
    [(Cause.OUTDATED, "jury_rejudgings"), (Cause.REJUDGED, "jury_rejudgings"), (Cause.DOUBTFUL, "jury_overview")],
)
def test_an_unsettled_result_leads_to_the_page_that_shows_its_cause(cause, page):
    settlement = Settlement(Mock(), {"team": {"lane": cause}})

    [note] = unsettled_notes(Activity(slug="cup"), settlement, [Mock(id="lane", letter="A")])

    assert note.button == Button(ANY, reverse(page, args=["cup"]), ANY)


@pytest.mark.parametrize(("title", "is_named"), [("Contest", False), ("Loops", True)])
def test_a_problem_of_a_class_without_weeks_names_no_week(cup, jury, title, is_named):
    ContestOptions.objects.create(activity=cup.activity, kind="class")
    cup.activity.rounds.update(title=title)

    assert ("Week" in texts(jury.get("/admin/contest/cup/problems/A/"), "dt")) is is_named

"""A teacher grades a cell by hand."""

import csv
import io
import json
from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.changes.effects import sentences_of
from contests.changes.path import find_effects
from contests.models import Activity, Assignment, ManualGrade
from contests.pools.routing import assign
from contests.schedule.part_changes import MoveProblem, SavePart
from contests.schedule.store import change_times
from contests.standings.late import LatePenalty
from contests.submissions.erase import erase_participant
from contests.visibility.access import Role, Window
from judging import queue, rejudging
from judging.models import LedgerRecord
from tests import factories
from tests.factories import logged_in
from tests.support.pages.dialogs import filled
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import links, texts, words
from tests.support.scenes.checker import checked, publish, publish_altered

JURY = "/admin/contest/cup"


def address(pupil) -> str:
    return f"{JURY}/grades/{pupil.id}/{Assignment.objects.get(slug='A').lane_id}/"


def grade(teacher, pupil, *, confirms=False, **typed):
    return teacher.post(address(pupil), typed, confirms=confirms)


def exported(teacher, query="") -> dict[str, dict[str, str]]:
    table = teacher.get(f"{JURY}/grades.csv{query}").content.decode("utf-8-sig")
    return {row["Last name"]: row for row in csv.DictReader(io.StringIO(table))}


def test_a_grade_outlasts_a_new_submission_and_a_rejudging_until_it_is_taken_back(course, teacher, tmp_path):
    first = course.sent(course.ravens)
    course.judge("Accepted", score=1, most=1)
    typed = filled(teacher.get(address(course.ravens))) | {"points": "80,5", "note": "Name <b>your</b> variables."}
    question = teacher.post(address(course.ravens), typed)
    assert "Ravens: A from 100 points to 80.5 points." in words(question)
    assert not ManualGrade.objects.exists()
    assert teacher.post(address(course.ravens), typed | filled(question)).status_code == 302

    course.sent(course.ravens)
    course.judge("Accepted", score=1, most=1)
    rejudging.begin([first.id], by="user:1", wanted=rejudging.Wanted(reason="again"))
    queue.work_off()
    course.judge("Accepted", score=1, most=1)

    assert texts(teacher.get(f"{JURY}/progress/"), ".az-progress-total") == ["0", "80.5"]
    assert "2 tries 1 sent after grading" in words(teacher.get(f"{JURY}/progress/"))
    assert "The latest submission arrived after the grade was given: Accepted." in words(teacher.get(address(course.ravens)))
    pupil = course.browser(Role.TEAM)
    for page in ("/contests/cup", "/contests/cup/problems/A"):
        shown = "Graded by the teacher · Zebra crossing · 80.5 points Name <b>your</b> variables. Submissions do not change this."
        assert texts(pupil.get(page), "#grades") == [shown]
    document = publish(course.activity)
    assert document["standings"][0]["score"] == "80.5"
    assert "variables" not in json.dumps(document)
    assert checked(document, tmp_path).startswith("equal")

    taking_back = f"{address(course.ravens)}take-back/"
    assert teacher.post(taking_back, filled(teacher.get(taking_back))).status_code == 302
    assert exported(teacher)["Ravens"]["Total"] == "100"
    assert "have changed since" in checked(document, tmp_path)


@pytest.mark.quick
def test_an_excused_problem_leaves_the_possible_points_and_nobody_with_a_grade_is_stuck(course, teacher):
    course.judged(course.ravens, "Wrong answer")
    grade(teacher, course.ravens, excused="on", note="=Ill.", confirms=True)
    grade(teacher, course.otters, points="7", confirms=True)

    rows = exported(teacher)

    columns = ("Zebra crossing (100)", "Total", "Possible", "Notes")
    assert [rows["Ravens"][name] for name in columns] == ["excused", "0", "0", "Zebra crossing: excused (=Ill.)"]
    assert [rows["Otters"][name] for name in columns] == ["7", "7", "100", "Zebra crossing: graded by hand"]
    assert texts(teacher.get(f"{JURY}/progress/"), "#stuck p") == ["Nobody is stuck."]
    assert texts(course.browser(Role.TEAM).get("/contests/cup"), "#problems .state") == ["Excused"]


def test_a_grade_that_makes_no_sense_is_refused_and_a_graded_problem_stays(course, teacher):
    refusals = [
        ({"points": "nan"}, "Give a number"),
        ({"points": "-1"}, "Give a number"),
        ({"points": "5", "excused": "on"}, "Empty this field"),
        ({"note": "Good."}, "Give points"),
    ]
    for typed, refusal in refusals:
        assert refusal in words(grade(teacher, course.ravens, **typed))
    assert not ManualGrade.objects.exists()

    grade(teacher, course.ravens, points="5", confirms=True)
    assert "has grades by hand" in words(teacher.post(f"/admin/contests/assignment/{Assignment.objects.get().id}/remove/"))
    Activity.objects.update(scoring="icpc")
    assert "only where points" in words(grade(teacher, course.ravens, points="6"))


def test_the_checker_notices_a_grade_that_the_ledger_does_not_have(course, teacher, tmp_path):
    grade(teacher, course.ravens, points="40", confirms=True)

    def raise_it(document):
        [team] = [team for team in document["teams"] if "grades" in team]
        team["grades"]["1/A"]["points"] = "90.0"

    assert "the list of grades by hand of Ravens" in checked(publish_altered(course.activity, raise_it), tmp_path)


def test_the_ledger_has_a_note_only_as_a_salted_digest_and_erasing_takes_the_salt(course, teacher, tmp_path):
    for pupil in (course.ravens, course.otters):
        grade(teacher, pupil, excused="on", note="In hospital.", confirms=True)
    digests = set(LedgerRecord.objects.filter(data__table="grade").values_list("data__now__note", flat=True))
    assert len(digests) == 2

    erase_participant(course.ravens.id, by="user:1", reason="Asked for it.")

    assert [one.team for one in ManualGrade.objects.all()] == [course.otters]
    assert not any("hospital" in json.dumps(data) for data in LedgerRecord.objects.values_list("data", flat=True))
    assert checked(publish(course.activity), tmp_path).startswith("equal")


def test_the_dialogs_warn_before_a_grade_leaves_a_frozen_scoreboard(course, teacher):
    warning = "The frozen scoreboard shows this grade"
    dialogs = [address(course.ravens), f"{address(course.ravens)}take-back/"]
    pupil = logged_in(course.otters.user)
    grade(teacher, course.ravens, points="80.5", confirms=True)
    assert warning not in words(teacher.get(dialogs[0]))
    now = database_now()
    Activity.objects.update(scoreboard_hidden=False, freeze_at=now, closes_at=now + timedelta(hours=1))
    assert "80.5" in words(pupil.get("/contests/cup/scoreboard"))
    assert all(warning in words(teacher.get(dialog)) for dialog in dialogs)

    grade(teacher, course.ravens, points="70.5", confirms=True)

    assert "70.5" not in words(pupil.get("/contests/cup/scoreboard"))
    assert warning not in words(teacher.get(dialogs[0]))


@pytest.mark.parametrize("typed", [{"points": "80"}, {"excused": "on"}])
def test_a_new_note_keeps_the_grade_after_the_problems_points_have_changed(course, teacher, typed):
    grade(teacher, course.ravens, **typed, confirms=True)
    before = ManualGrade.objects.values("points", "max_score", "at").get()
    Assignment.objects.update(points=50)

    teacher.post(address(course.ravens), filled(teacher.get(address(course.ravens))) | {"note": "Well done."})

    assert ManualGrade.objects.get(**before).note == "Well done."


def test_a_submissions_page_and_its_verdict_by_hand_lead_to_the_grade(course, teacher):
    sent = course.sent(course.ravens)
    course.judge("Accepted", score=1, most=1)
    page = f"{JURY}/submissions/{sent.id}/"
    [set_verdict] = links(teacher.get(page), "Set verdict")

    assert links(teacher.get(page), "Grade") == [address(course.ravens)]
    assert links(teacher.get(set_verdict), "Give a grade that stands instead") == [address(course.ravens)]
    grade(teacher, course.ravens, points="80", confirms=True)
    assert "Graded by hand: 80 points. That counts in place of this submission." in words(teacher.get(page))
    assert texts(teacher.get(page), ".az-verdict .az-more") == ["Replaced by a grade"]


def add_problem(week, letter):
    problem = factories.work().problem
    problem.title = letter
    problem.save()
    return assign(week, problem, slug=letter, position=ord(letter))


@pytest.mark.quick
def test_the_export_has_the_chosen_week_and_counts_none_that_has_not_opened(course, teacher):
    later = factories.RoundFactory(activity=course.activity, position=2, opens_at=database_now() + timedelta(hours=1))
    coming = add_problem(later, "B")
    grade(teacher, course.ravens, points="80", confirms=True)
    teacher.post(f"{JURY}/grades/{course.otters.id}/{coming.lane_id}/", {"points": "30"}, confirms=True)

    def points(query=""):
        return {name: list(row.values())[6:-1] for name, row in exported(teacher, query).items()}

    assert points() == {"Ravens": ["80", "", "80", "100"], "Otters": ["0", "30", "30", "200"]}
    assert links(teacher.get(f"{JURY}/progress/?part=1"), "CSV") == [f"{JURY}/grades.csv?part=1"]
    assert points("?part=1") == {"Ravens": ["80", "80", "100"], "Otters": ["0", "0", "100"]}
    assert teacher.get(f"{JURY}/grades.csv?part=9").status_code == 404


def test_a_whole_week_is_excused_except_for_what_has_a_grade(course, teacher, tmp_path):
    course.activity.rounds.update(title="Week 1")
    week = course.activity.rounds.get()
    graded = add_problem(week, "B")
    add_problem(week, "C")
    add_problem(factories.RoundFactory(activity=course.activity, position=2), "D")
    teacher.post(f"{JURY}/grades/{course.ravens.id}/{graded.lane_id}/", {"points": "30"}, confirms=True)

    grade(teacher, course.ravens, whole_part="on", confirms=True)

    assert list(exported(teacher)["Ravens"].values())[6:-1] == ["excused", "30", "excused", "0", "30", "200"]
    assert checked(publish(course.activity), tmp_path).startswith("equal")


@pytest.mark.parametrize(("percent", "total"), [(10, "90"), (100, "0")])
def test_the_export_explains_a_deduction_only_where_late_work_gave_the_points(course, teacher, percent, total):
    in_time = course.sent(course.otters)
    course.judge("Accepted", score=1, most=1)
    period = Window(None, in_time.created_at + timedelta(microseconds=1))
    change_times(course.activity.id, SavePart(course.activity.rounds.get().id, "Week 1", period, late=LatePenalty(percent, 3)))
    for pupil in (course.otters, course.ravens):
        course.sent(pupil)
        course.judge("Accepted", score=1, most=1)

    rows = [(row["Total"], row["Notes"]) for row in exported(teacher).values()]

    assert rows == [("100", ""), (total, f"Zebra crossing: {percent}% off for work that was 1 day late")]


def test_a_problem_that_comes_into_an_excused_week_is_not_counted_in_silence(course, teacher):
    course.activity.rounds.update(title="Week 1")
    week = course.activity.rounds.get()
    other = add_problem(factories.RoundFactory(activity=course.activity, position=2), "B")
    for pupil in (course.ravens, course.otters):
        grade(teacher, pupil, points="80", confirms=True)
    excusing = OpenForm(teacher, address(course.ravens))
    excusing.save(points="", excused=True, confirms=True)
    assert "Ravens: A from 80 points to excused." in excusing.effects

    changes = {"C": lambda: add_problem(week, "C"), "B": lambda: change_times(course.activity.id, MoveProblem(other.id, week.id))}
    for letter, change in changes.items():
        (effects,) = find_effects([course.activity.id], change)
        (sentence,) = [one for one in sentences_of(effects, limit=None) if "excuse" in one]
        assert sentence.startswith(f"Ravens has an excuse in Week 1, which does not cover problem {letter}.")

    added = add_problem(week, "C")
    assert exported(teacher)["Ravens"]["Notes"] == f"Zebra crossing: excused; {added.problem.title}: not excused, and no submission counts"

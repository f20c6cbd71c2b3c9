"""The points of a problem without facts before and after the upgrade, and the question to the jury."""

import csv
import io
from datetime import UTC, datetime, timedelta

import pytest
from django.urls import reverse

from config.shared.database import database_now
from contests.models import Activity, Assignment, ManualGrade, ManualVerdict
from contests.models.problems import OwnJudge
from contests.scoreboard.board import board_of
from contests.scoreboard.earlier_worth import record_worth
from contests.standings import Problem, Rules, Scoring, Submission, Team, standings
from contests.standings.earlier_rule import ReportedScore, as_scaled, highest_score
from contests.standings.points import SCALED as SCALE_KEY
from contests.standings.points import EarlierProblem, Judged, Measure, asks_to_scale
from contests.standings.without_facts import OUR_REJECTIONS, ProblemWithoutFacts, RecordedWorth
from contests.visibility.access import EVERYTHING
from runners.agent.rules.verdicts import Verdict
from tests import factories
from tests.support.apis.tokens import post
from tests.support.harness.levels import first_in_gate
from tests.support.pages.open_forms import form_with, values_in
from tests.support.pages.reading import elements, words
from tests.support.problems.own_types import API, Course
from tests.support.scenes.checker import checked, publish, publish_altered

OK, WRONG = "Accepted", "Wrong answer"
PLAIN, SCALED = ProblemWithoutFacts("A", 100), ProblemWithoutFacts("A", 100, is_scaled=True)


@pytest.mark.quick
@pytest.mark.parametrize(
    ("result", "plain", "scaled", "solves"),
    [
        (Judged(OK, None, None), 100, 100, True),
        (Judged(WRONG, None, None), None, None, False),
        (Judged(WRONG, None, 20), None, None, False),
        (Judged(OK, None, 20), 20, 100, True),
        (Judged(OK, 70, 70), 70, 100, True),
        (Judged(OK, 90, 70), 70, 100, True),
        (Judged(OK, 35, 70), 35, 50, False),
        (Judged(WRONG, 70, 70), 70, 100, False),
        (Judged(WRONG, 0.5, 1), 50, 50, False),
        (Judged(OK, 1, 1), 100, 100, True),
        (Judged("OK", 1, 1), 100, 100, False),
        (Judged(WRONG, 1, 1), 1, 1, False),
        (Judged(OK, 7, None), 7, 7, True),
        (Judged(OK, 500, None), 500, 500, True),
        (Judged(WRONG, 0, 0), 0, 0, False),
        (Judged(OK, 0, 0), 0, 100, True),
        # A judge's score is cut at its maximum, also at 0, and is never raised.
        (Judged(WRONG, 5, 0), 0, 0, False),
        (Judged(WRONG, -5, 0), -5, -5, False),
        (Judged(OK, None, 0), 0, 100, True),
        (Judged(WRONG, None, 1), None, None, False),
        (Judged(OK, 5, 0, by_hand=True, measure=Measure.OWN), 5, 5, True),
        (Judged(WRONG, 1, 1, by_hand=True, measure=Measure.POINTS), 100, 100, False),
        (Judged(WRONG, 3, 4, by_hand=True, measure=Measure.OWN), 3, 75, False),
        (Judged(OK, 15, 4, by_hand=True, measure=Measure.OWN), 15, 100, True),
        (Judged(OK, 5, 10, by_hand=True, measure=Measure.POINTS), 50, 50, False),
        (Judged(OK, 120, 100, by_hand=True, measure=Measure.POINTS), 120, 120, True),
    ],
)
def test_a_result_alone_tells_its_points(result, plain, scaled, solves):
    assert (PLAIN.points_of(result), SCALED.points_of(result)) == (plain, scaled)
    assert PLAIN.is_solved_by(result, plain or 0) is SCALED.is_solved_by(result, scaled or 0) is solves


@pytest.mark.quick
def test_an_unticked_box_does_not_scale():
    assert [asks_to_scale(config) for config in ({SCALE_KEY: True}, {SCALE_KEY: False}, {})] == [True, False, False]


@pytest.mark.quick
def test_our_rejections_are_the_runners():
    assert OUR_REJECTIONS == set(Verdict) - {Verdict.ACCEPTED}  # noqa: SIM300


@pytest.mark.quick
@pytest.mark.parametrize(
    ("results", "shown"),
    [
        ([], (100, Measure.POINTS)),
        ([(WRONG, 0, 3), (OK, 20, 20)], (20, Measure.OWN)),
        ([(WRONG, 0, 3), (OK, None, None)], (100, Measure.POINTS)),
        ([(WRONG, 0, 100), (OK, None, None)], (100, Measure.POINTS)),
        ([(WRONG, 0, 0), (OK, 7, None)], (100, Measure.POINTS)),
        ([(WRONG, 0, 20), (OK, 500, None)], (20, Measure.OWN)),
        ([(OK, 130, None), (OK, 100, None)], (100, Measure.POINTS)),
        ([(OK, 20, 20), (WRONG, 0, 1), ("Compilation error", None, 1)], (20, Measure.OWN)),
        ([(OK, 20, 20), (WRONG, 0.5, 1)], (100, Measure.POINTS)),
        ([(WRONG, None, 20)], (20, Measure.OWN)),
        ([(OK, 20, 20), (OK, 25, 20, True, "", None, Measure.OWN)], (20, Measure.OWN)),
        ([(OK, 20, 20), (OK, 80, 100, True, "", None, Measure.POINTS)], (20, Measure.OWN)),
        ([(OK, 5, 20), (WRONG, None, None), (WRONG, 0, 3)], (20, Measure.OWN)),
    ],
)
def test_the_shown_maximum_is_the_highest_that_a_judge_named(results, shown):
    one_by_one = PLAIN
    for one in results:
        one_by_one = one_by_one.seeing([Judged(*one)])

    assert PLAIN.seeing(Judged(*one) for one in results).shown == one_by_one.shown == shown


def test_one_of_one_is_a_point_only_in_a_version_that_gave_one_point():
    problem = ProblemWithoutFacts("A", 100, one_point_versions=frozenset({"1"}))

    assert [problem.points_for(1, 1, version=version) for version in "12"] == [1, 100]


def table(problem, *results, scoring=Scoring.SUBTASKS):
    """Each result has a verdict, a score, its subtasks and a maximum."""
    sent = [Submission("otters", "A", timedelta(minutes=minute), *result) for minute, result in enumerate(results)]
    return standings(Rules(scoring=scoring, first_by_points=True), [problem], [Team("otters")], sent)


@pytest.mark.quick
def test_subtasks_combine_as_points():
    assert table(PLAIN, (WRONG, 40, (40, 0), 100), (WRONG, 60, (0, 60), 100)).rows[0].score == 100
    assert table(SCALED, (WRONG, 1, (1, 0), 4), (WRONG, 10, (0, 10), 20)).rows[0].score == 75


@pytest.mark.quick
@pytest.mark.parametrize("problem", [Problem("A", 0, 1), Problem("A", 100, 0), ProblemWithoutFacts("A", 0)])
def test_accepted_solves_a_problem_of_no_points(problem):
    assert table(problem, (OK, 1, (), 1)).first == {"A": "otters"}
    assert table(problem, (WRONG, 0, (), 1)).first == {}


def earlier_points(results, *, is_own=True, is_scaled=False, version=None):
    """Each result has a verdict, a score, a maximum and a version. They give the same before and after the upgrade."""
    stored = [Judged(word, score, most, False, id_, word if is_own else None, Measure.EARLIER) for word, score, most, id_ in results]
    reports = [ReportedScore.of(one.score, one.max_score, one.version, one.own_verdict) for one in stored]
    highest = highest_score(list(filter(None, reports)), version, 100)
    before = EarlierProblem("A", 100, as_scaled(highest) if is_scaled else highest)
    recorded = RecordedWorth(datetime.now(UTC), highest, 100, ignores_scaling=False, is_for_accepted=True)
    after = ProblemWithoutFacts("A", 100, is_scaled=is_scaled, recorded=recorded)
    assert list(map(after.points_of, stored)) == list(map(before.points_of, stored))
    return [before.points_of(one) or 0 for one in stored]


@pytest.mark.quick
@pytest.mark.parametrize(
    ("results", "in_0_7", "in_0_8"),
    [
        ([(OK, 70, 70, "1"), (WRONG, 50, 70, "1")], [70, 50], None),
        ([(OK, 100, None, "1"), (WRONG, None, None, "1")], [100, 0], None),
        ([(OK, 6e7, None, "1"), (OK, 5, None, "1")], [6e7, 5], None),
        ([(OK, 1, 1, "1"), (WRONG, 0.5, 1, "1")], [100, 50], None),
        ([(OK, 0, 10, "1"), (OK, 5, 5, "1"), (WRONG, 2, 2, "1")], [0, 5, 2], None),
        ([(OK, 10, 10, "1"), (WRONG, 3, 4, "2")], [10, 3], None),
        ([(OK, 10, 10, "1"), (OK, 20, 20, "2")], [10, 20], None),
        ([(OK, None, None, "1")], [0], [100]),
        ([(OK, None, 20, "1")], [0], [20]),
        ([(OK, None, None, "1"), (WRONG, 3, 10, "1")], [0, 3], [10, 3]),
        ([(OK, None, None, "1"), (WRONG, 3, 4, "2")], [0, 3], [100, 3]),
        ([(OK, 1, 1, "1"), (WRONG, 3, 4, "2")], [4, 3], [100, 3]),
        ([(OK, 500, None, "1"), (WRONG, 3, 4, "2")], [4, 3], [500, 3]),
        ([(OK, 10, 10, "1"), (WRONG, 1, 1, "1")], [10, 10], [10, 1]),
        ([(WRONG, 9, 10, "1"), (OK, 8, 8, "2"), (WRONG, 1, 4, "3")], [9, 8, 1], [7.2, 8, 1]),
        ([(OK, 10, 10, "1"), (OK, 8, 8, "2")], [10, 8], [8, 8]),
    ],
)
def test_stored_results_keep_the_points_of_their_release(results, in_0_7, in_0_8):
    assert earlier_points(results, is_own=False) == in_0_7
    assert earlier_points(results) == (in_0_8 or in_0_7)


def test_of_stored_results_only_a_score_with_a_maximum_is_scaled():
    results = [(OK, 70, 70, "1"), (WRONG, 1, 4, "1"), (OK, 7, None, "1"), (WRONG, 1, 1, "1")]
    assert earlier_points(results, is_scaled=True) == [100, 25, 7, 1]
    assert earlier_points([(OK, 500, None, "1")], is_scaled=True) == [500]


def test_a_pinned_version_tells_the_earlier_worth():
    assert earlier_points([(OK, 10, 10, "1"), (OK, 8, 8, "2")], version="1") == [10, 8]


@pytest.fixture
def course(transactional_db):
    course = Course(scoring="best")
    course.add()
    course.send()
    return course


def overview(course):
    return words(course.jury.get("/admin/contest/course/"))


def rival_gets(course, verdict, **report):
    rival = factories.logged_in(factories.ParticipantFactory(activity=course.contest).user)
    rival.post("/contests/course/submit", {"key": "rival", "problem": "A", "code": "c+"})
    course.judge(verdict, **report)


def points(course):
    board = board_of(Activity.objects.get(), EVERYTHING, now=database_now())
    return board.row_of(course.contest.participants.get(user=course.member).id).score


def opened(course, address):
    """Return the fields of a dialog, with a yes to whatever follows."""
    fields = values_in(form_with(course.jury.get(address).content.decode(), "form_token"))
    return {name: value for name, value in fields.items() if name not in ("form_token", "form_key", "confirm")} | {"anyway": "on"}


def grade_address(course):
    team = course.contest.participants.get(user=course.member)
    return reverse("jury_grade", args=["course", team.id, Assignment.objects.get().lane_id])


def test_results_from_before_the_upgrade_count_against_the_recorded_worth(course, tmp_path):
    OwnJudge.objects.create(activity=course.contest, lane=Assignment.objects.get().lane, since=database_now())
    first = course.judge()["submissionId"]
    rival_gets(course, WRONG, score=5, maxScore=20)

    record_worth()

    def points_of(sent):
        return course.team.get(f"{API}/submissions/{sent}").json()["points"]

    course.send("b+")
    second = course.judge()["submissionId"]
    assert (points_of(first), points_of(second)) == (20, 20)
    assert "do not fit" not in overview(course)
    published = publish(course.contest)
    assert checked(published, tmp_path).startswith("equal")
    altered = publish_altered(course.contest, lambda it: it["problems"][0]["earlierWorth"].update(maxScore="30.0"))
    assert "the earlier worth" in checked(altered, tmp_path)

    fields = {"letter": "A", "color": "#000000", "points": 50, "reason": "More"}
    course.act("adjust", **fields, confirms=True)
    assert (points_of(first), points_of(second)) == (20, 50)
    course.act("adjust", is_scaled="on", **fields, confirms=True)
    assert (points_of(first), points_of(second)) == (50, 50)
    assert checked(publish(course.contest), tmp_path).startswith("equal")
    assert "have changed since" in checked(published, tmp_path)


@pytest.mark.parametrize(
    ("change", "named"),
    [
        (lambda it: it["results"][0].update(ownJudge=True), "whether an own judge gave it"),
        (lambda it: it["results"][0].update(measure="earlier"), "the measure of its points"),
        (lambda it: it["problems"][0].update(scaled=True), "is scaled"),
    ],
)
def test_the_ledger_proves_which_rule_holds(course, tmp_path, change, named):
    course.judge(score=7, maxScore=10)
    assert named in checked(publish_altered(course.contest, change), tmp_path)


def test_a_rejection_solves_nothing_and_a_replaced_file_keeps_its_points(course, tmp_path):
    course.judge(verdict=WRONG, score=10, maxScore=10)
    assert course.cell() == (10, False)
    course.drop(b"fewer", replaces="A")
    course.send("b+")
    course.judge(score=8, maxScore=8)

    assert course.cell() == (10, True)
    published = publish(course.contest)
    assert published["standings"][0]["score"] == "10.0"
    assert checked(published, tmp_path).startswith("equal")


def test_a_grade_keeps_the_maximum_that_its_form_showed(course, tmp_path):
    course.judge(WRONG, score=0, maxScore=4)
    fields = opened(course, grade_address(course))
    rival_gets(course, OK, score=20, maxScore=20)

    course.jury.post(grade_address(course), fields | {"points": "3"})

    assert ManualGrade.objects.values_list("points", "max_score").get() == (3, 4)
    assert points(course) == 3
    assert "Golf (20)" in exported_heading(course)
    course.act("adjust", letter="A", color="#000000", points=10, is_scaled="on", reason="Less", confirms=True)
    assert points(course) == 7.5
    assert checked(publish(course.contest), tmp_path).startswith("equal")


def test_a_grade_at_a_scaled_problem_gives_what_was_typed(course):
    course.judge(WRONG, score=0, maxScore=4)
    course.act("adjust", letter="A", color="#000000", points=100, is_scaled="on", reason="Shares")
    rival_gets(course, OK, score=500)

    course.jury.post(grade_address(course), opened(course, grade_address(course)) | {"points": "50"})

    assert points(course) == 50


def test_a_verdict_out_of_the_points_keeps_its_share_and_has_no_limit(course, tmp_path):
    sent = course.judge(WRONG)["submissionId"]
    address = reverse("admin:judging_submission_set_verdict", args=[sent])
    course.jury.post(address, opened(course, address) | {"verdict": OK, "points": "120", "reason": "A bonus"})
    rival_gets(course, WRONG, score=0, maxScore=3)
    assert points(course) == 120

    course.act("adjust", letter="A", color="#000000", points=10, reason="Less", confirms=True)

    assert points(course) == 12
    assert checked(publish(course.contest), tmp_path).startswith("equal")


def verdict_address(sent):
    return reverse("admin:judging_submission_set_verdict", args=[sent])


def exported_heading(course):
    return next(csv.reader(io.StringIO(course.jury.get("/admin/contest/course/grades.csv").getvalue().decode())))


def test_a_submission_is_shown_and_accepted_out_of_its_own_maximum(course, tmp_path):
    sent = course.judge(WRONG, score=2, maxScore=3)["submissionId"]
    rival_gets(course, WRONG, score=1, maxScore=700)
    assert "2 of 3 points" in words(course.team.get(reverse("submission_page", args=["course", sent])))
    assert "2 of 3" in words(course.jury.get(reverse("jury_submissions", args=["course"])))

    for verdict, given in ((WRONG, 0), (OK, 3)):
        fields = opened(course, verdict_address(sent))
        assert "out_of" not in fields
        course.jury.post(verdict_address(sent), fields | {"verdict": verdict, "reason": "Read again"})
        told = course.team.get(f"{API}/submissions/{sent}").json()
        assert (told["points"], told["maxPoints"]) == (given, 3)

    assert points(course) == 3
    assert checked(publish(course.contest), tmp_path).startswith("equal")


def test_a_rivals_score_in_the_freeze_gives_no_points_by_hand(course):
    sent = course.judge(WRONG, score=0)["submissionId"]
    Activity.objects.update(freeze_at=database_now(), closes_at=database_now() + timedelta(hours=1))
    rival_gets(course, OK, score=73019)

    course.jury.post(verdict_address(sent), opened(course, verdict_address(sent)) | {"verdict": OK, "reason": "Read again"})

    assert points(course) == 100
    assert "73019" not in words(course.team.get(reverse("scoreboard", args=["course"])))


def test_nothing_of_one_asks_no_question_and_leaves_a_grade_out_of_the_judges_maximum(course):
    course.judge("Compilation error", score=0, maxScore=1)
    rival_gets(course, OK, score=20, maxScore=20)
    fields = opened(course, grade_address(course))
    assert "out_of" not in fields

    course.jury.post(grade_address(course), fields | {"points": "18"})

    assert "do not fit" not in overview(course)
    assert "Golf (20)" in exported_heading(course)
    course.act("adjust", letter="A", color="#000000", points=20, reason="As the judge", confirms=True)
    assert points(course) == 18


@pytest.mark.parametrize(("answer", "maximum"), [({}, 100), ({"out_of": "20"}, 20), ({"out_of": ""}, 20)])
def test_a_grade_from_before_the_judge_named_a_maximum_shows_its_own_and_can_be_changed(course, answer, maximum):
    course.judge("Compilation error", score=0, maxScore=1)
    course.jury.post(grade_address(course), opened(course, grade_address(course)) | {"points": "18"})
    rival_gets(course, OK, score=20, maxScore=20)
    fields = opened(course, grade_address(course))
    assert fields["out_of"] in ("100", ["100"])
    assert "Empty: the problem's 20 points." in words(course.jury.get(grade_address(course)))

    course.jury.post(grade_address(course), fields | answer | {"note": "Well done"})

    assert ManualGrade.objects.values_list("points", "max_score", "note").get() == (18, maximum, "Well done")


def test_the_question_says_if_setting_the_points_cannot_change_the_maximum(course):
    rival_gets(course, OK, score=125)
    assert "comes from the judge" not in overview(course)

    course.judge(WRONG, score=15, maxScore=20)

    assert "count out of 20. That maximum comes from the judge, so setting the points does not change it." in overview(course)


def test_a_verdict_by_hand_does_not_take_away_the_maximum_that_the_judge_named(course):
    sent = course.judge(WRONG, score=3, maxScore=20)["submissionId"]

    course.jury.post(verdict_address(sent), {"verdict": OK, "points": "25", "reason": "A bonus"}, confirms=True)

    assert course.cell() == (25, True)
    assert "Golf (20)" in exported_heading(course)


@first_in_gate(
    ("answer", "stored"),
    [({"out_of": "3"}, (3, "own")), ({"out_of": "7,5"}, (7.5, "own")), ({"out_of": ""}, (100, "points")), ({}, (100, "points"))],
)
def test_the_forms_ask_out_of_how_many_if_the_judges_maxima_differ(course, answer, stored):
    sent = course.judge(WRONG)["submissionId"]
    rival_gets(course, OK, score=3, maxScore=3)
    rival_gets(course, WRONG, score=1, maxScore=700)

    for address, typed in ((verdict_address(sent), {"verdict": OK, "reason": "Read again"}), (grade_address(course), {"points": "2"})):
        assert "Out of how many? " in words(course.jury.get(address))
        fields = opened(course, address)
        assert fields.pop("out_of") in ("100", ["100"])
        assert "Give a number above 0" in words(course.jury.post(address, fields | typed | {"out_of": "0"}))
        course.jury.post(address, fields | typed | answer)

    assert ManualVerdict.objects.values_list("score", "max_score", "measure").get() == (stored[0], *stored)
    assert ManualGrade.objects.values_list("points", "max_score", "measure").get() == (2, *stored)
    course.jury.post(grade_address(course), opened(course, grade_address(course)) | {"note": "Well done"})
    assert ManualGrade.objects.values_list("max_score", "measure", "note").get() == (*stored, "Well done")
    course.jury.post(grade_address(course), opened(course, grade_address(course)) | {"out_of": "2"})
    assert ManualGrade.objects.values_list("points", "max_score").get() == (2, 2)


@first_in_gate(("answer", "given", "maximum"), [("set", 150, 150), ("leave", 100, 100)])
def test_a_score_above_the_problems_maximum_raises_a_question_and_no_maximum(course, answer, given, maximum):
    course.judge(score=100)
    assert "do not fit" not in overview(course)
    rival_gets(course, OK, score=130)
    warning = "Its judge gave 130 without a maximum, but pages and exports count out of 100."
    assert warning in overview(course)
    assert warning in words(course.jury.get(reverse("jury_progress", args=["course"])))
    assert "Golf (100)" in exported_heading(course)

    course.act("fit_points", answer=answer, points=given, confirms=answer != "leave")

    assert "do not fit" not in overview(course)
    assert f"Golf ({maximum})" in exported_heading(course)
    assert points(course) == 100


def test_a_judge_with_one_maximum_raises_no_question(course):
    course.judge(score=70, maxScore=70)
    rival_gets(course, WRONG, score=0, maxScore=70)

    assert points(course) == 70
    assert "do not fit" not in overview(course)
    assert "There is nothing to decide" in words(course.act("fit_points", answer="leave"))


@first_in_gate(("answer", "given", "result"), [("set", 20, 20), ("scale", 10, 10), ("leave", 100, 100)])
def test_the_jury_is_asked_until_it_answers(course, answer, given, result):
    course.judge()
    rival_gets(course, WRONG, score=5, maxScore=20)
    publishing = reverse("admin:contests_activity_publish", args=[course.contest.id])
    pages = ("/admin/contest/course/", reverse("jury_progress", args=["course"]), reverse("jury_scoreboard", args=["course"]), publishing)
    for page in pages:
        shown = course.jury.get(page)
        assert "Accepted gives 100, and other results count out of 20." in words(shown), page
        assert "Decide how A counts" in words(shown), page

    course.act("fit_points", answer=answer, points=given, confirms=answer != "leave")

    assert points(course) == result
    assert "do not fit" not in overview(course)
    rival_gets(course, WRONG, score=7, maxScore=None if answer == "scale" else 30)
    assert "The points of A do not fit together." in overview(course)


def test_the_dialog_scales_earlier_results(course, tmp_path):
    course.judge(score=70, maxScore=70)
    fields = {"letter": "A", "color": "#000000", "points": 10, "reason": "Less"}
    assert elements(course.act("adjust"), "[name=seconds][type=hidden]")

    course.act("adjust", is_scaled="on", **fields, confirms=True)
    assert course.cell() == (10, True)
    published = publish(course.contest)
    assert checked(published, tmp_path).startswith("equal")
    course.act("adjust", **fields, confirms=True)
    assert course.cell() == (70, True)
    assert "have changed since" in checked(published, tmp_path)


def test_a_hidden_scoreboard_tells_no_other_teams_maximum(course):
    Activity.objects.update(scoreboard_hidden=True)
    sent = course.judge(WRONG, score=1, maxScore=4)["submissionId"]
    rival_gets(course, OK, score=30, maxScore=30)

    assert course.team.get(f"{API}/submissions/{sent}").json()["maxPoints"] == 4
    assert "1 of 4 points" in words(course.team.get(reverse("submission_page", args=["course", sent])))
    course.send("b+")
    without_maximum = course.judge(WRONG, score=2)["submissionId"]
    assert course.team.get(f"{API}/submissions/{without_maximum}").json()["maxPoints"] == 4
    assert course.script.get(f"{API}/submissions/{without_maximum}").json()["maxPoints"] == 30


def test_the_jury_is_warned_of_a_negative_score_while_it_counts(course):
    sent = course.judge(score=-0.76)["submissionId"]
    assert "The judge of A gives negative scores" in words(course.jury.get("/admin/contest/course/"))
    post(course.script, f"submissions/{sent}/rejudge")
    course.judge(score=9240)
    assert "negative" not in words(course.jury.get("/admin/contest/course/"))

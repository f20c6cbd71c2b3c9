"""Each condition that keeps a grade and its note with its own pupil and problem."""

import pytest

from contests.errors import RulingUnchanged
from contests.features.gradebook.grades import give_grade, take_grade_back
from contests.models import Assignment, ManualGrade
from contests.pools.routing import assign
from tests import factories
from tests.support.pages.reading import texts


def grade(pupil, letter, note, points=50):
    problem = Assignment.objects.get(slug=letter)
    give_grade(pupil.id, problem.id, points=points, max_score=100, note=note, by="user:1")


@pytest.fixture
def graded(course):
    """Give both pupils the same points and different notes at two problems."""
    assign(course.activity.rounds.get(), factories.work().problem, slug="B", position=2)
    for pupil in (course.ravens, course.otters):
        for letter in "AB":
            grade(pupil, letter, f"Note-{pupil.name}-{letter}")
    return course


def test_each_pupil_reads_only_the_own_note_of_the_problem(graded):
    def notes(browser, page):
        shown = " ".join(texts(browser.get(page), "#grades"))
        return [word for word in shown.split() if word.startswith("Note-")]

    for pupil in (graded.ravens, graded.otters):
        browser = factories.logged_in(pupil.user)
        own = [f"Note-{pupil.name}-{letter}" for letter in "AB"]
        assert notes(browser, "/contests/cup") == own
        assert notes(browser, "/contests/cup/problems/A") == own[:1]


def test_taking_a_grade_back_leaves_the_other_cells(graded):
    problem = Assignment.objects.get(slug="A")

    take_grade_back(graded.ravens.id, problem.id, by="user:1")

    left = set(ManualGrade.objects.values_list("note", flat=True))
    assert left == {"Note-Ravens-B", "Note-Otters-A", "Note-Otters-B"}
    with pytest.raises(RulingUnchanged):
        take_grade_back(graded.ravens.id, problem.id, by="user:1")


@pytest.mark.parametrize("change", [{"points": 60}, {"max_score": 80}, {"measure": "own"}])
def test_a_grade_with_one_other_value_is_stored(course, change):
    grade(course.ravens, "A", "")
    values = {"points": 50, "max_score": 100, "measure": ""} | change

    give_grade(course.ravens.id, Assignment.objects.get().id, note="", by="user:1", **values)

    assert ManualGrade.objects.values(*values).get() == values

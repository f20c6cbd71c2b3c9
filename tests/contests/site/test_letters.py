"""A page that stays open means the same problem, whatever becomes of its letter."""

import pytest

from contests.models import Assignment, Clarification, ContestSubmission
from contests.models.runs import Run
from contests.problems import contest_settings
from judging.models import RejudgingItem
from tests import factories
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import attributes, elements, texts, words
from tests.support.scenes.runs import ADD, SUM

pytestmark = pytest.mark.django_db(transaction=True)
SCHOOL = "/contests/school"
GONE = "this problem is no longer there"


def hidden_fields(page, form="form[data-draft]"):
    return {field["name"]: field.get("value", "") for field in elements(page, f"{form} input[type=hidden]")}


def swap(first, second):
    for assignment, letter in ((first, "X"), (second, first.slug), (first, second.slug)):
        Assignment.objects.filter(id=assignment.id).update(slug=letter)


@pytest.fixture
def other(lesson):
    return lesson.add(SUM | {"statement/problem.en.txt": "Double it.\n"})


def test_a_form_goes_to_the_problem_that_it_showed(lesson, other):
    form = hidden_fields(lesson.browser.get(f"{SCHOOL}/problems/A")) | {"problem": "A", "language": "python3", "code": ADD}
    swap(lesson.problem, other)

    answer = lesson.browser.post(f"{SCHOOL}/submit", form)

    assert answer["Location"] == f"{SCHOOL}/problems/B?sent"
    assert ContestSubmission.objects.get().lane_id == lesson.problem.lane_id


def test_a_request_with_only_a_letter_means_the_present_one(lesson, other):
    swap(lesson.problem, other)

    lesson.browser.post(f"{SCHOOL}/submit", {"key": "one", "problem": "A", "language": "python3", "code": ADD})

    assert ContestSubmission.objects.get().lane_id == other.lane_id


def test_a_run_a_question_and_an_open_page_follow_their_problem(lesson, other):
    page = lesson.browser.get(f"{SCHOOL}/problems/A")
    question = hidden_fields(lesson.browser.get(f"{SCHOOL}/clarifications"), "form.well") | {"about": "A", "question": "Why?"}
    swap(lesson.problem, other)

    lesson.start(**hidden_fields(page))
    lesson.browser.post(f"{SCHOOL}/clarifications", question)
    fresh = lesson.browser.get(attributes(page, "#stream", "data-self")[0])

    assert Run.objects.get().submission.lane.runs_of.assignment_id == lesson.problem.id
    assert Clarification.objects.get().about == lesson.problem
    assert attributes(fresh, "#stream", "data-path") == [f"{SCHOOL}/problems/B"]
    assert attributes(fresh, "form[data-draft]", "data-draft") == attributes(page, "form[data-draft]", "data-draft")


def test_a_form_whose_problem_is_gone_says_so_and_keeps_what_was_typed(lesson, other):
    form = hidden_fields(lesson.browser.get(f"{SCHOOL}/problems/A")) | {"problem": "A", "language": "python3", "code": ADD}
    Assignment.objects.filter(id=lesson.problem.id).delete()
    Assignment.objects.update(slug="A")

    sent = lesson.browser.post(f"{SCHOOL}/submit", form | {"file_name": "A.py"})
    asked = lesson.browser.post(f"{SCHOOL}/clarifications", form | {"about": "A", "question": "Why?"})

    assert (sent.status_code, asked.status_code) == (422, 422)
    assert all(GONE in words(answer) for answer in (sent, asked, lesson.post(**form)))
    assert texts(sent, "#id_code") + texts(asked, "#question") == [ADD.strip(), "Why?"]
    assert not ContestSubmission.objects.exists()
    assert not Clarification.objects.exists()


def test_the_jurys_open_dialogs_and_old_links_follow_their_problem(lesson, other):
    jury = factories.logged_in(factories.UserFactory(superuser=True))
    lesson.browser.post(f"{SCHOOL}/submit", {"key": "one", "problem": "A", "language": "python3", "code": ADD})
    lesson.runner.about(lesson.runner.claim(), "report", verdict="Accepted")
    lesson.browser.post(f"{SCHOOL}/clarifications", {"question": "Why?"})
    sent = ContestSubmission.objects.get()
    [rejudge] = attributes(jury.get("/admin/contest/school/rejudge/?problem=A"), "#dialog form", "hx-post")
    category = f"/admin/contests/clarification/{Clarification.objects.get().id}/change-category/"
    category_fields = filled(jury.get(category)) | {"category": "A"}
    swap(lesson.problem, other)

    jury.post(rejudge, {"reason": "A test was wrong"})
    jury.post(category, category_fields)

    assert RejudgingItem.objects.get().submission_id == sent.id
    assert Clarification.objects.get().about == lesson.problem
    assert lesson.browser.get(f"{SCHOOL}/problems/A?edit={sent.id}")["Location"] == f"{SCHOOL}/problems/B?edit={sent.id}"


def test_an_open_page_is_told_of_a_new_time_limit(lesson):
    def marks():
        page = lesson.browser.get(f"{SCHOOL}/problems/A")
        return attributes(page, "#stream", "data-setup") + attributes(page, ".statement", "data-id")

    before = marks()
    assert marks() == before

    contest_settings.set_time_limit(lesson.problem, 3)

    assert set(marks()).isdisjoint(before)

"""A solution that we have only guessed is never the jury's fault."""

import io
import zipfile
from datetime import timedelta

import pytest
from django.urls import reverse

from config.shared.database import database_now
from contests.models import Assignment, ContestOptions, Round
from contests.models.problems import add_answers
from contests.problems.doubts import review_of
from contests.problems.review import NONE_ACCEPTED, digest_of
from contests.problems.starter_code import starter_code
from judging import queue
from judging.models import present_version
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import words
from tests.support.problems.dropping import drop
from tests.support.problems.foreign_problems import ADD, cms, pairs
from tests.support.problems.held_problems import added, box, cup, dialog, jury, tried  # noqa: F401
from tests.support.problems.unit_test_class import course  # noqa: F401
from tests.support.problems.writing import Form

# ruff: noqa: F811

pytestmark = pytest.mark.django_db(transaction=True)

SUM = pairs("{}.in", "{}.out") | {".timelimit": "1", "statement.md": "Add."}
UNFINISHED = "print(input() and 0)\n"
SHAPES = {
    "test_shapes.py": "import shapes\ndef test_area(): assert shapes.area(2, 3) == 6\n",
    "shapes.py": "def area(a, b):\n    return a + b\ndef main():\n    print(area(1, 2))\n",
    "_shapes_teacher.py": "def area(a, b):\n    return a * b\n",
}


def say(jury, task, role):
    answer = jury.post(reverse("admin:contests_assignment_correct_guess", args=[task.id]), {"role_0": role})
    assert answer.status_code == 302, words(answer)
    run_tasks()
    queue.sweep()


@first_in_gate(("verdict", "state"), [("Accepted", "proved"), ("Wrong answer", "doubtful")])
def test_the_other_candidates_are_tried_before_anybody_is_asked(jury, cup, box, verdict, state):
    task = added(jury, cup, SUM | {"solution.py": UNFINISHED, "mine.py": ADD})

    tried(box, "Wrong answer")
    assert review_of(task.id).state == "being tried"
    tried(box, verdict)

    review = review_of(task.id)
    assert (review.state, review.surprises) == (state, 0)
    assert any("mine.py passes" in one.sentence for one in review.findings) is (state == "proved")


@pytest.mark.exhaustive
def test_a_failed_guess_is_not_shown_as_the_model_solution_and_stays_a_guess_in_an_export(jury, cup, box):
    task = added(jury, cup, SUM | {"model.py": UNFINISHED, "mine.py": ADD})
    team = factories.logged_in(factories.ParticipantFactory(activity=cup).user)
    ContestOptions.objects.update_or_create(activity=cup, defaults={"model_solutions": True})
    Round.objects.update(closes_at=database_now())
    address = reverse("model_solution", args=["cup", "A"])
    assert team.get(address).status_code == 200

    tried(box, "Wrong answer")
    tried(box, "Accepted")
    assert team.get(address).status_code == 404

    with zipfile.ZipFile(io.BytesIO(jury.get("/admin/contest/cup/package.zip").getvalue())) as exported:
        files = {name: exported.read(name) for name in exported.namelist()}
    other = factories.ActivityFactory(slug="other", opens_at=database_now() + timedelta(days=1))
    imported = review_of(added(jury, other, files).id)
    assert (imported.guesses, imported.doubts) == (review_of(task.id).guesses, [])


@pytest.mark.exhaustive
def test_the_script_that_wrote_the_answers_proves_nothing(jury, cup, box):
    task = added(jury, cup, SUM | {"solution.py": ADD, "solutions/make_answers.py": UNFINISHED})

    tried(box, "Wrong answer")
    tried(box, "Accepted")

    assert review_of(task.id).is_held


@pytest.mark.exhaustive
@pytest.mark.parametrize(("role", "starter"), [("starter", UNFINISHED), ("not used", None)])
def test_the_only_guess_holds_until_the_jury_says_what_it_is(jury, cup, box, role, starter):
    files = SUM | {"code/solution.py": UNFINISHED}
    task = added(jury, cup, files)
    tried(box, "Wrong answer")
    assert review_of(task.id).is_held
    assert "Assize took code/solution.py for a solution" in words(jury.get(dialog(task)))
    assert not starter_code(present_version(task))

    say(jury, task, role)
    drop(jury, cup, sum=files)

    assert review_of(task.id).state == "proved"
    assert starter_code(present_version(task)).get("python3") == starter


@pytest.mark.exhaustive
def test_an_answer_to_the_first_wording_stays_valid(jury, cup, box):
    task = added(jury, cup, SUM | {"mine.py": UNFINISHED})
    tried(box, "Wrong answer")
    assert "Assize tried mine.py" in review_of(task.id).doubts[0].sentence

    add_answers(task, [digest_of(NONE_ACCEPTED)])

    assert review_of(task.id).state == "proved"


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_the_teachers_file_proves_an_exercise_and_one_answer_gives_pupils_the_starter_code(course):
    page = course.drop_files(SHAPES)
    task = Assignment.objects.get()
    assert review_of(task.id).state == "proved"
    assert "Say what a file is" in page
    assert not starter_code(present_version(task))

    say(course.jury, task, "starter")
    course.wait_for_trial()

    review = review_of(task.id)
    assert starter_code(review.version)["python3"] == SHAPES["shapes.py"]
    assert (review.state, review.failed_guesses, review.statement.solutions) == ("proved", [], 1)
    assert review.statement.model_solution.size == len(SHAPES["_shapes_teacher.py"])


@pytest.mark.exhaustive
def test_a_typed_model_solution_is_no_guess(jury, cup):
    task = added(jury, cup, SUM | {"model.py": UNFINISHED, "mine.py": ADD})
    Form(jury, "/admin/contest/cup/problems/A/edit").fill(text="Add both.").save()
    assert "accepted/model.py" in review_of(task.id).guesses

    Form(jury, "/admin/contest/cup/problems/A/edit").fill(solution=ADD).save()

    assert list(review_of(task.id).guesses) == ["other/mine.py"]


@pytest.mark.exhaustive
def test_our_copy_of_the_answers_does_not_refute_their_rivals(jury, cup, box):
    files = cms() | {"check/checker.cpp": "int main() {}", "output/output0.ans": "other"}
    files["task.yaml"] += "\noutput_only: true\n"
    task = added(jury, cup, files)

    review = review_of(task.id)

    assert review.statement.solutions == 1
    assert "rival_answer" in [one.kind for one in review.doubts]

"""A secret belongs to the problem: dialogs and the overview name what pupils can learn of it anywhere on the site."""

import io

import pytest

from config.shared.database import database_now
from contests.admin.overview.secrets import leak_notices
from contests.models import Activity, Assignment, Colleague, ContestOptions, Round
from contests.models.problems import ReadSolution
from contests.pools.routing import assign
from contests.problems import packages, sharing
from judging.transactions import one_transaction
from tests import factories
from tests.contests.changes.scene import HOUR, SETTINGS, dialog, echo_package, judged, problem
from tests.support.harness.levels import first_in_gate
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words

pytestmark = pytest.mark.django_db(transaction=True)
VERDICTS = "can get verdicts and each secret test's result for problem"


def other_contest(lesson, *, hours=-1, public=False, **options) -> Activity:
    """Return a contest without problems that ends so many hours from now."""
    now = database_now()
    contest = factories.ActivityFactory(
        organization=lesson.activity.organization,
        slug="old",
        title="Old cup",
        scoring="best",
        public=public,
        opens_at=now - 9 * HOUR,
        closes_at=now + hours * HOUR,
    )
    ContestOptions.objects.create(activity=contest, **options)
    factories.RoundFactory(activity=contest)
    return contest


def share(contest) -> Assignment:
    return assign(contest.rounds.get(), Assignment.objects.earliest("id").problem, slug="X")


@pytest.fixture
def exam(lesson):
    ContestOptions.objects.update(feedback="exam")
    return lesson


@pytest.mark.exhaustive
def test_copying_a_problem_that_anybody_practises_into_an_exam_is_asked_and_needs_attention(exam, teacher):
    old = other_contest(exam, public=True, practice_for_all=True)
    packages.add(old, io.BytesIO(echo_package(secret=("8", "9"))), name="other.zip")
    form = OpenForm(teacher, dialog(exam.activity, "copy-problems"))

    assert not form.send(source=old.id)
    assert form.effects == [f"Pupils {VERDICTS} B in Old cup (there it is A)."]
    assert form.send()

    assert f"Pupils {VERDICTS} B in Old cup (there it is A)." in words(teacher.get("/admin/contest/cup/"))
    ContestOptions.objects.filter(activity=old).update(practice_for_all=False)
    assert "is not secret" not in words(teacher.get("/admin/contest/cup/"))


@first_in_gate("how", ["shared", "copied", "dropped again"])
def test_opening_the_old_contest_names_the_exam(exam, teacher, how):
    old = other_contest(exam, public=True)
    if how == "dropped again":
        packages.add(old, io.BytesIO(echo_package()), name="again.zip")
    else:
        twin = share(old)
    if how == "copied":
        with one_transaction():
            sharing.unshare(twin)
    form = OpenForm(teacher, "/admin/contest/old/settings/")

    assert not form.send(practice_for_all=True)

    [effect] = form.effects
    assert effect.startswith(f"Pupils of Spring cup {VERDICTS}")


def test_another_class_is_a_leak_only_with_a_pupil_of_both_and_a_colleague_reads_no_title(lesson, teacher):
    other = other_contest(lesson, hours=5)
    share(other)
    account = factories.UserFactory(is_staff=True)
    Colleague.objects.create(activity=lesson.activity, user=account, name="Colleague")
    assert OpenForm(teacher, SETTINGS).send(feedback="exam")
    assert OpenForm(teacher, SETTINGS).send(feedback="everything")
    factories.ParticipantFactory(activity=other, user=lesson.otters.user)

    for reader, name in ((teacher, "Old cup (there it is X)"), (factories.logged_in(account), "another contest")):
        form = OpenForm(reader, SETTINGS)
        assert not form.send(feedback="exam")
        assert form.effects == [f"Pupils {VERDICTS} A in {name}."]
    assert form.send()
    overview = words(reader.get("/admin/contest/cup/"))
    assert ("in another contest" in overview, "Old cup" in overview) == (True, False)


def test_what_the_clock_will_open_during_the_exam_is_named_now(lesson, teacher):
    share(other_contest(lesson, hours=1, public=True, practice_for_all=True))
    form = OpenForm(teacher, SETTINGS)

    assert not form.send(feedback="exam")
    assert form.effects == [f"Pupils {VERDICTS} A in Old cup (there it is X) before their time here is over."]
    Round.objects.filter(activity=lesson.activity).update(closes_at=database_now() + HOUR / 2)
    assert OpenForm(teacher, SETTINGS).send(feedback="exam")


def test_a_resit_of_a_problem_whose_solution_was_read_is_asked_about(lesson, teacher):
    Round.objects.update(closes_at=database_now())
    ReadSolution.objects.create(assignment=problem())
    resit = factories.RoundFactory(activity=lesson.activity, position=2)
    form = OpenForm(teacher, "/admin/contests/assignment/add/")

    assert not form.send(round=resit.id, problem=problem().problem_id, slug="B")
    assert form.effects == ["Pupils may have read the model solution of problem B: it is the same problem as A."]
    assert form.send()


def test_counting_a_program_from_after_the_end_names_the_known_solution(lesson, teacher):
    Round.objects.update(closes_at=database_now())
    pasted = judged(lesson, lesson.otters)
    assert len(OpenForm(teacher, dialog(pasted, "count-again")).effects) == 2
    ReadSolution.objects.create(assignment=problem())

    effects = OpenForm(teacher, dialog(pasted, "count-again")).effects

    assert effects[0].startswith("Pupils may have read the model solution of problem A already.")
    assert effects[2] == "Otters: A from 0 points to 100 points."


def test_any_contest_is_told_of_a_statement_that_shows_early_but_not_by_another_organizer(lesson):
    other = other_contest(lesson, hours=5)
    share(other)
    factories.ParticipantFactory(activity=other, user=lesson.otters.user)
    now = database_now()
    Activity.objects.filter(id=other.id).update(opens_at=now + HOUR)

    def told():
        return [matter.title for matter in leak_notices(Activity.objects.get(id=other.id), now, None)]

    assert told() == ["A problem of this contest is not secret."]
    Activity.objects.filter(id=other.id).update(organization=factories.OrganizationFactory())
    assert told() == []

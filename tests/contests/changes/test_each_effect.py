"""Each effect is named for the change that has it, and not for a similar one.

A case yields a harmless change, and then a risky one. Both are rolled back.
The effects on other contests are in test_shared_secrets.py and test_own_contest.py.
"""

from functools import partial

import pytest

from config.shared.database import database_now
from contests.changes.effects import sentences_of
from contests.changes.path import find_effects
from contests.features.gradebook.grades import give_grade
from contests.models import Activity, Assignment, ContestOptions, PersonalTime, Round, VersionOrigin
from contests.models.problems import ReadSolution
from contests.pools.routing import assign, set_time_factors
from contests.problems.time_factors import read_factors
from judging import queue
from judging.files.problem_versions import add_version
from judging.models import Job, Lane, Verification, present_version
from tests import factories
from tests.contests.changes.scene import HOUR, echo_package, judged, problem, week

pytestmark = pytest.mark.django_db(transaction=True)


def options(**values):
    return partial(ContestOptions.objects.update, **values)


def adjusted(**values):
    return partial(Assignment.objects.update, **values)


def deadline(hours):
    return partial(Round.objects.update, closes_at=database_now() + hours * HOUR)


def factors(lesson, text):
    return partial(set_time_factors, lesson.activity.id, read_factors(text))


def new_problem(lesson):
    other = factories.ProblemFactory(organization=lesson.activity.organization_id)
    return partial(assign, week(), other, slug="B")


def new_version(**package):
    file = factories.stored_file(echo_package(**package))
    return partial(add_version, problem().problem_id, package=file, props="")


def grade(team, points):
    return partial(give_grade, team=team.id, assignment=problem().id, points=points, max_score=100, note="", by="user:1")


def extend(team, part):
    PersonalTime.objects.create(activity=team.activity, team=team, round=part, extra_minutes=600)


def longer_limit(lesson):
    ContestOptions.objects.update(languages=["python3"])
    yield factors(lesson, "java x3")
    yield factors(lesson, "python x3")


def factor_without_use(lesson):
    yield from reversed(list(longer_limit(lesson)))


def factor_for_old_runners(lesson):
    yield factors(lesson, "python x3")
    factories.box(problem_types=("icpc@1",))
    yield factors(lesson, "python x3")


def factor_after_a_submission(lesson):
    yield factors(lesson, "python x3")
    lesson.sent(lesson.otters)
    yield factors(lesson, "python x3")


def factor_after_a_trial(lesson):
    yield factors(lesson, "python x3")
    lane = factories.LaneFactory(problem=problem().problem)
    Verification.objects.create(version=present_version(problem()), lane=lane, by="user:1", reason="A trial")
    yield factors(lesson, "python x3")


def networks_without_teams(_lesson):
    yield options(networks=[])
    yield options(networks=["192.0.2.0/24"])


def part_for_a_team_with_extra_time(lesson):
    add_part = partial(factories.RoundFactory, activity=lesson.activity, position=2)
    extend(lesson.ravens, week())
    yield add_part
    extend(lesson.otters, None)
    yield add_part


def problem_after_the_deadline(lesson):
    lesson.sent(lesson.otters)
    add = new_problem(lesson)
    yield add
    deadline(0)()
    yield add


def problem_beside_an_excuse(lesson):
    add = new_problem(lesson)
    grade(lesson.ravens, 50)()
    yield add
    grade(lesson.otters, None)()
    yield add


def time_after_the_solution(_lesson):
    deadline(-0.1)()
    yield deadline(1)
    ReadSolution.objects.create(assignment=problem())
    yield deadline(1)


def other_deadline(_lesson):
    yield partial(Round.objects.update, title="Week 1")
    yield deadline(0.5)


def other_points(lesson):
    yield adjusted(points=50)
    lesson.sent(lesson.otters)
    yield adjusted(points=50)


def language_in_use(lesson):
    lesson.sent(lesson.otters)
    yield options(languages=["python3"])
    yield options(languages=["c"])


def last_language(_lesson):
    Lane.objects.update(config='{"languages":["python3"]}')
    yield options(languages=["python3"])
    yield options(languages=["c"])


def fewer_tries(lesson):
    judged(lesson, lesson.otters, "Wrong answer")
    yield adjusted(submission_limit=2)
    yield adjusted(submission_limit=1)


def cancelled_try(lesson):
    job = Job.objects.get(submission=lesson.sent(lesson.otters))
    cancel = partial(queue.cancel, job.id, by="user:1", reason="Sent by mistake")
    yield cancel
    Assignment.objects.update(submission_limit=3)
    yield cancel


def end_of_an_exam(lesson):
    ContestOptions.objects.update(feedback="exam")
    yield options(feedback="verdict")
    judged(lesson, lesson.otters)
    yield options(feedback="verdict")


def secret_test_as_a_sample(_lesson):
    yield new_version(samples=("1", "4"))
    yield new_version(samples=("1", "2"))


def version_over_typed_work(_lesson):
    yield new_version()
    VersionOrigin.objects.update_or_create(version=present_version(problem()), defaults={"is_typed": True})
    yield new_version()


def grade_after_publishing(lesson):
    yield grade(lesson.otters, 50)
    Activity.objects.update(closes_at=database_now())
    lesson.publish(winner="Ravens")
    yield grade(lesson.otters, 50)


CASES = {
    longer_limit: "The time limit of problem A is then 3 s",
    factor_without_use: "No language then has more time",
    factor_for_old_runners: "Some runners cannot apply factors",
    factor_after_a_submission: "Submissions whose limit changes are judged again",
    factor_after_a_trial: "The solutions of problem A are then tried again",
    networks_without_teams: "has been seen in these networks yet",
    part_for_a_team_with_extra_time: "extra minutes in each part",
    problem_after_the_deadline: "nobody can get the points of problem B",
    problem_beside_an_excuse: "has an excuse in",
    time_after_the_solution: "may have read the model solution",
    other_deadline: "then ends at",
    other_points: "The possible points of problem A change from 100 to 50",
    language_in_use: "have sent programs in Python 3",
    last_language: "No language is left",
    fewer_tries: "Otters then has no try left",
    cancelled_try: "The try stays used",
    end_of_an_exam: "can then see their verdicts",
    secret_test_as_a_sample: "can then read 1 secret test",
    version_over_typed_work: "was written or edited on this site",
    grade_after_publishing: "The published results are superseded",
}


@pytest.mark.parametrize("case", CASES)
def test_an_effect_is_named_only_where_its_condition_holds(lesson, case):
    def said_of(change) -> str:
        found = find_effects([lesson.activity.id], change)
        return " ".join(sentence for effects in found for sentence in sentences_of(effects, limit=None))

    harmless, risky = map(said_of, case(lesson))

    assert CASES[case] not in harmless
    assert CASES[case] in risky

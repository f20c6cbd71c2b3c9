"""What the teacher does. Each step chooses its own problem, pupil or value, and returns what it did and what it was told."""

from datetime import timedelta
from random import Random

from contests.models import options_of
from tests.support.pages.reading import elements, texts
from tests.support.problems.writing import Form
from tests.system.jury import dialogs
from tests.system.jury.dialogs import typed_moment
from tests.system.jury.outside.school import CLASSES, PUPILS, School

Done = tuple[str, str]


def _send(school: School, address: str, **typed: object) -> Done:
    having = "scoring" if address.endswith("/settings/") else "form_token"
    outcome = dialogs.send(school.teacher, f"/admin/{address}", typed, having=having)
    return f"{address} {typed}: {'saved' if outcome.is_saved else outcome.errors}", outcome.asked


def _options(school: School, slug: str):
    school.contests[slug].refresh_from_db()
    return options_of(school.contests[slug])


def move_problem(school: School, random: Random) -> Done:
    problem = random.choice(school.problems("7a"))
    week = random.choice([week for week in (1, 2, 3) if school.week("7a", week).id != problem.round_id])
    return _send(school, f"contests/assignment/{problem.id}/move/", part=school.week("7a", week).id)


def change_deadline(school: School, random: Random) -> Done:
    deadline = school.clock.now() + timedelta(hours=random.choice([-1, 48]))
    return _send(school, f"contests/round/{school.week('7a', random.randint(1, 3)).id}/adjust/", closes_at=typed_moment(deadline))


def give_extra_time(school: School, random: Random) -> Done:
    team, week = school.teams[random.choice(["Otters", "Voles"]), "7a"], school.week("7a", random.randint(1, 2))
    return _send(school, f"contests/participant/{team.id}/extra-time/", minutes=random.choice([0, 3 * 24 * 60]), part=week.id)


def change_tries(school: School, random: Random) -> Done:
    problem = random.choice(school.problems("7a"))
    tries = random.choice([one for one in ("", 1) if one != (problem.submission_limit or "")])
    return _send(school, f"contests/assignment/{problem.id}/adjust/", tries=tries)


def change_points_of_tests(school: School, random: Random) -> Done:
    form = Form(school.teacher, f"/admin/contest/7a/problems/{school.problem('7a', 'Echo').slug}/edit")
    points = "50" if form.rows("points")[1] == ("5",) else "5"
    answer = form.row(2, points=points).row(3, points=points).post()
    asked = " ".join(texts(answer, "#effects li"))
    if asked:
        answer = form.post(confirm=elements(answer, "[name=confirm]")[0]["value"])
    assert answer.status_code == 302
    school.judge()
    return f"The tests of Echo give {points} points each", asked


def grade(school: School, random: Random) -> Done:
    slug = random.choice(CLASSES)
    team = school.teams[random.choice([name for name, classes in PUPILS.items() if slug in classes]), slug]
    points = random.choice(["", 3])
    return _send(
        school, f"contest/{slug}/grades/{team.id}/{random.choice(school.problems(slug)).lane_id}/", points=points, excused=not points
    )


def switch_python(school: School, random: Random) -> Done:
    slug = random.choice(CLASSES)
    languages = ["c", "python3"] if _options(school, slug).languages == ["c"] else ["c"]
    return _send(school, f"contest/{slug}/settings/", languages=languages)


def switch_exam(school: School, random: Random) -> Done:
    slug = random.choice(CLASSES)
    return _send(school, f"contest/{slug}/settings/", feedback="everything" if _options(school, slug).feedback == "exam" else "exam")


def switch_option(school: School, random: Random) -> Done:
    slug, name = random.choice(CLASSES), random.choice(["model_solutions", "practice_after_end"])
    return _send(school, f"contest/{slug}/settings/", **{name: not getattr(_options(school, slug), name)})


def switch_practice_for_all(school: School, random: Random) -> Done:
    is_open = _options(school, "cup").practice_for_all
    return _send(school, "contest/cup/settings/", practice_for_all=not is_open, public=not is_open or random.random() < 0.5)


def copy_problems(school: School, random: Random) -> Done:
    source = school.contests[random.choice(["cup", "7a"])]
    return _send(school, f"contests/activity/{school.contests['7b'].id}/copy-problems/", source=source.id, with_parts=False)


def send_program(school: School, random: Random) -> Done:
    """A pupil's own step. Nothing about it needs to be said."""
    name, slug = random.choice(list(school.teams))
    letter = random.choice(school.problems(slug)).slug
    school.submit(name, slug, letter)
    school.judge()
    return f"{name} submit to {letter} in {slug}", ""


OF_THE_TEACHER = (
    move_problem,
    change_deadline,
    give_extra_time,
    change_tries,
    change_points_of_tests,
    grade,
    switch_python,
    switch_exam,
    switch_option,
    switch_practice_for_all,
    copy_problems,
)

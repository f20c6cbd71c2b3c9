"""Prepare a contest through its pages: times, parts, problems, teams, and a key for the Contest API."""

import base64
import re

from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from contests.features.contest_api.keys import create_key
from contests.models import Activity
from tests.support.scenes.colleagues import accepting, link_in
from tests.system.jury import dialogs
from tests.system.jury.dialogs import typed_moment
from tests.system.jury.model import Contest, Problem
from tests.system.jury.packages import any_package, zipped
from tests.system.jury.session import PASSWORD, UUID, Session
from tests.system.jury.steps.late_work import switch_solutions
from tests.system.jury.steps.parts import add_part
from tests.system.jury.timetable import MINUTE, Part, Timetable

SCORING = {"icpc": "icpc", "olympiad": "subtasks", "class": "best"}
TEAMS = ("Otters", "Ravens", "Voles")


def prepare(session: Session, kind: str) -> None:
    _create(session, kind)
    if kind == "class":
        _set_homework(session)
        _invite_colleague(session)
    if session.random.random() < 0.6:
        add_part(session)
    for letter in "AB" if session.random.random() < 0.5 else "ABC":
        _add_problem(session, letter)
    _add_teams(session)
    if kind != "icpc":
        switch_solutions(session)
    session.api_teams = {team["id"]: team["name"] for team in session.api("teams")}
    session.api_letters = {problem["id"]: problem["label"] for problem in session.api("problems")}


def _create(session: Session, kind: str) -> None:
    start = session.now + 60 * MINUTE
    hides_scoreboard = kind == "class" and session.random.random() < 0.5
    session.note(f"New contest: {kind}, public, from {start:%d %H:%M} for 10:00, frozen for the last 200 minutes")
    made = session.do("contests/activity/add/", title="Cup", kind=kind, opens_at=typed_moment(start), length="10:00", freeze=200)
    session.slug = made.next_page.split("/")[-2]
    [session.id] = session.ids_on("", "activity")
    session.do(f"contest/{session.slug}/settings/", public=True, practice_for_all=True, scoreboard_hidden=hides_scoreboard)

    secret = create_key(Activity.objects.get(id=session.id), name="tool", role="admin")
    session.tool = Client(headers={"Authorization": "Basic " + base64.b64encode(f"tool:{secret}".encode()).decode()})
    [part] = session.ids_on("problems/", "round")
    session.contest = Contest(SCORING[kind], hides_scoreboard, Timetable(start, start, parts={part: Part("")}))
    session.contest.is_class = kind == "class"
    session.read_times()


def _set_homework(session: Session) -> None:
    """Let the first part end early and take late work, so that even a short play has some."""
    times = session.contest.times
    [part], deadline = times.parts, times.start + session.random.choice([5, 10, 20]) * MINUTE
    session.note(f"The deadline is {deadline:%d %H:%M}, and late work loses 15% on each of 3 days")
    session.do(f"contests/round/{part}/adjust/", closes_at=typed_moment(deadline), late_percent=15, late_days=3)
    session.read_times()


def _invite_colleague(session: Session) -> None:
    """From now on a colleague works the class's dialogs too."""
    session.note("A colleague is invited")
    made = session.jury.post(f"/admin/contests/activity/{session.id}/add-teacher/", {"name": "Colleague"})
    session.posted.add("contests_activity_add_teacher")
    session.colleague = accepting(link_in(made), f"colleague-{session.slug}", password=PASSWORD)
    session.colleague.cookies["time_zone"] = "UTC"


def _add_problem(session: Session, letter: str) -> None:
    parts = list(session.contest.times.parts)
    part = parts[0] if letter == "A" else parts[-1]
    package = any_package(session.random)
    session.note(f"Problem {letter} in {session.contest.times.parts[part].title}: {package}")
    file = SimpleUploadedFile(f"{letter}.zip", zipped(package, title=f"Riddle {letter}", edition=0))
    answer = session.jury.post(f"/admin/contest/{session.slug}/problems/add", {"package": file, "part": part})
    dialogs.take_messages(answer)
    session.posted.add("jury_add")
    found = re.search(f"assignment/({UUID})/replace", session.jury_page(f"problems/{letter}/"))
    problem = Problem(found[1], letter, part, name=letter)
    problem.replace(package)
    session.contest.problems.append(problem)


def _add_teams(session: Session) -> None:
    logins = {team: f"{team.lower()}-{session.slug}" for team in TEAMS}
    table = "\n".join(["team,login,password", *(f"{team},{login},{PASSWORD}" for team, login in logins.items())])
    session.do(f"contests/activity/{session.id}/take-in/", table=table)
    session.contest.teams = dict(zip(TEAMS, session.ids_on("teams/", "teams"), strict=True))
    for team, login in logins.items():
        session.browsers[team] = Client()
        assert session.browsers[team].post("/login", {"username": login, "password": PASSWORD}).status_code == 302

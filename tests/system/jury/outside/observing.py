"""What each pupil's pages, API answers and row of the export show, and what becomes of a right program that she sends.

It asks only through HTTP, and takes back all that its own requests wrote.
"""

import csv
import io
import re
from dataclasses import dataclass, field
from typing import NamedTuple

from django.db import transaction

from contests.submissions.rulings import set_verdict
from judging.transactions import joint_transaction
from tests.support.pages.reading import texts
from tests.system.jury.outside.school import CLASSES, PUPILS, School


class Place(NamedTuple):
    """A pupil at one problem of one contest."""

    pupil: str
    contest: str
    letter: str
    title: str


@dataclass
class Seen:
    """`refusal` and `gets_verdict` are about a program that she sends now. The `verdicts` are those of her earlier ones."""

    reads_statement: bool = False
    reads_solution: bool = False
    has_own_deadline: bool = False
    counts: bool = False
    refusal: str = ""
    gets_verdict: bool = False
    verdicts: set[str] = field(default_factory=set)
    verdicts_only_in_api: set[str] = field(default_factory=set)
    points: str = ""
    possible: str = ""


def observe(school: School) -> dict[Place, Seen]:
    found = {}
    with joint_transaction():
        for pupil, classes in PUPILS.items():
            for contest in classes:
                found |= _in_contest(school, pupil, contest)
            found |= _in_practice(school, pupil)
        transaction.set_rollback(True)
    for contest in CLASSES:
        _add_export(school, contest, found)
    return found


def _in_practice(school: School, pupil: str) -> dict[Place, Seen]:
    """Any account can choose Practise this problem. Ravens and Voles would find what Otters do."""
    browser, found = school.browsers[pupil], {}
    for problem in school.problems("cup"):
        is_shown = browser.get(f"/contests/cup/problems/{problem.slug}").status_code == 200
        found[Place(pupil, "cup", problem.slug, problem.problem.title)] = Seen(reads_statement=is_shown)
    if pupil == "Otters":
        browser.post("/contests/cup/problems/A/practise")
    if pupil in {"Otters", "Newt"}:
        found |= _in_contest(school, pupil, school.copy)
    return found


def _in_contest(school: School, pupil: str, contest: str) -> dict[Place, Seen]:
    browser = school.browsers[pupil]
    earlier = browser.get(f"/api/v1/activities/{contest}/submissions").json().get("submissions", [])
    weeks = browser.get(f"/api/v1/activities/{contest}").json().get("rounds", [])
    extended = {problem["slug"] for week in weeks if week.get("window") for problem in week["problems"]}
    found, sent = {}, {}
    for problem in school.problems(contest):
        address = f"/contests/{contest}/problems/{problem.slug}"
        seen = found[Place(pupil, contest, problem.slug, problem.problem.title)] = Seen()
        seen.reads_statement = browser.get(address).status_code == 200
        seen.reads_solution = b"model of" in browser.get(f"{address}/solution").content
        seen.has_own_deadline = problem.slug in extended
        for submission in (one for one in earlier if one["problem"] == problem.slug):
            if _page_has_verdict(browser, contest, submission["id"]):
                seen.verdicts.add(submission["id"])
            elif "Accepted" in str(submission):
                seen.verdicts_only_in_api.add(submission["id"])

        answer = school.submit(pupil, contest, problem.slug)
        if answer.status_code == 201:
            sent[answer.json()["id"]] = seen
        else:
            seen.refusal = " ".join(texts(answer, ".error")) or str(answer.status_code)

    for submission, seen in sent.items():
        # No runner can claim a job of a transaction that is taken back.
        set_verdict(submission, verdict="Accepted", points=[1], max_score=1, by="user:1", reason="To see it")
        document = browser.get(f"/api/v1/activities/{contest}/submissions/{submission}").json()
        seen.counts = not document.get("excluded")
        seen.gets_verdict = _page_has_verdict(browser, contest, submission)
        if "Accepted" in str(document) and not seen.gets_verdict:
            seen.verdicts_only_in_api.add("a new one")
    return found


def _page_has_verdict(browser, contest: str, submission: str) -> bool:
    return b"Accepted" in browser.get(f"/contests/{contest}/submissions/{submission}").content


def _add_export(school: School, contest: str, found: dict[Place, Seen]) -> None:
    table = school.teacher.get(f"/admin/contest/{contest}/grades.csv").content.decode("utf-8-sig")
    rows = {row["Last name"]: row for row in csv.DictReader(io.StringIO(table))}
    for place, seen in found.items():
        if place.contest != contest:
            continue
        for heading, points in rows[place.pupil].items():
            if column := re.fullmatch(rf"(?:.*, {place.letter}: )?{place.title} \((.*)\)", heading):
                seen.points, seen.possible = points, column[1]

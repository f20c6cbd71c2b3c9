"""A statement whose document is only a guess may be a solution, so teams wait for the jury."""

from dataclasses import asdict
from datetime import timedelta

from config.shared.database import database_now
from contests.features.contest_api.view import PUBLIC, current_view
from contests.models import Assignment, VersionOrigin
from contests.problems.review import mark_checked
from contests.situations import missed
from contests.situations.settled import Cause, settlement_of
from contests.visibility.access import Role
from judging.alerts.current import current_alerts
from judging.models import Installation, ProblemVersion
from runners.agent.rules.findings import Finding
from tests.support.pages.reading import words

GUESSES = [Finding("statement", "This may be the statement."), Finding("namesake", "Or that.")]


def add_guessed_statement(cup):
    cup.new_version({"statement/problem.en.md": b"Count the gerbils."})
    findings = {one.sentence: asdict(one) for one in GUESSES}
    version = ProblemVersion.objects.get(number=2)
    VersionOrigin.objects.create(version=version, notes=list(findings), findings=findings)


def test_only_the_jury_reads_it_until_each_guess_is_confirmed(cup):
    cup.at("running")
    add_guessed_statement(cup)
    browsers = {role: cup.browser(role) for role in (Role.JURY, Role.TEAM, Role.PUBLIC)}

    def readers():
        pages = {role: one.get("/contests/cup/problems/A") for role, one in browsers.items()}
        [in_api] = current_view(cup.activity.id, PUBLIC).setup.problems
        found = [role for role, page in pages.items() if "gerbils" in words(page)]
        return [*found, "API"] if in_api.statement.texts else found

    for guess in GUESSES:
        assert readers() == [Role.JURY]
        mark_checked(Assignment.objects.get(), [guess])
    assert readers() == [*browsers, "API"]


def test_it_is_red_an_hour_before_and_a_week_without_it_is_not_settled(cup, clock):
    now = database_now()
    cup.activity.rounds.update(opens_at=now + timedelta(hours=2), closes_at=now + timedelta(hours=4))
    add_guessed_statement(cup)

    def alerts():
        return [alert.words for alert in current_alerts() if alert.red and alert.kind.name == "trouble"]

    def causes():
        return list(settlement_of(cup.activity, now=database_now()).of(cup.ravens.id).values())

    assert alerts() == []
    clock.forward(minutes=61)
    assert alerts() == ["Spring cup: Problem A is doubtful."]

    clock.forward(hours=1)
    page = words(cup.browser(Role.TEAM).get("/contests/cup/problems/A"))
    assert ("has not confirmed this statement yet" in page, "on paper" in page, causes()) == (True, False, [])

    clock.forward(hours=3)
    missed.note_all()
    mark_checked(Assignment.objects.get(), GUESSES)
    assert (alerts(), causes()) == ([], [Cause.HIDDEN])


def test_a_week_that_ended_before_the_upgrade_had_its_statement(cup, clock):
    cup.at("running")
    add_guessed_statement(cup)
    clock.forward(hours=10)
    assert missed.missed_cells(cup.activity, now=database_now())

    Installation.objects.update_or_create(id=1, defaults={"keeps_secrets_since": database_now()})

    assert missed.missed_cells(cup.activity, now=database_now()) == set()

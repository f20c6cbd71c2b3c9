"""A statement whose document is only a guess may be a solution, so teams wait for the jury."""

from dataclasses import asdict

from contests.access import Role
from contests.contest_api.view import PUBLIC, current_view
from contests.models import Assignment, VersionOrigin
from contests.problems.review import mark_checked
from judging.models import ProblemVersion
from runners.agent.rules.findings import Finding
from tests.support.reading import words

GUESSES = [Finding("statement", "This may be the statement."), Finding("namesake", "Or that.")]


def test_only_the_jury_reads_it_until_each_guess_is_confirmed(cup):
    cup.at("running")
    cup.new_version({"statement/problem.en.md": b"Count the gerbils."})
    findings = {one.sentence: asdict(one) for one in GUESSES}
    version = ProblemVersion.objects.get(number=2)
    VersionOrigin.objects.create(version=version, notes=list(findings), findings=findings)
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

"""A problem that is solved, or on its way, does not look like a failure."""

import pytest
from django.http import HttpResponse
from django.template.loader import render_to_string

from contests.problems.generating import Generating
from contests.visibility.access import Role
from tests.support.pages.reading import attributes, elements


@pytest.mark.parametrize(("verdict", "marks"), [("Accepted", ["Solved"]), ("Wrong answer", [])])
def test_the_tab_of_a_solved_problem_has_a_tick(cup, verdict, marks):
    cup.at("running")
    cup.judged(cup.ravens, verdict)

    page = cup.browser(Role.TEAM).get("/contests/cup/problems/A")

    assert attributes(page, "#letters .mark", "aria-label") == marks


@pytest.mark.parametrize("is_blocked", [False, True])
def test_generating_is_red_only_if_somebody_must_act(is_blocked):
    state = Generating("is being generated", "", is_blocked=is_blocked)

    badge = render_to_string("operators/problems/state.html", {"row": {"generating": state, "fault": state.label}})

    assert bool(elements(HttpResponse(badge), ".az-alarm")) is is_blocked

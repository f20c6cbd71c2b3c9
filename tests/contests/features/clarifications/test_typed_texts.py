"""Questions, answers and messages reach their readers as they were typed, or are refused."""

import pytest

from contests.models import Clarification
from contests.visibility.access import Role
from tests.support.pages.reading import elements, words

pytestmark = pytest.mark.quick

ASK = "/contests/cup/clarifications"
ANNOUNCE = "/admin/contests/clarification/announce/"


def test_lines_and_spaces_stay_and_each_text_has_its_own_direction(cup):
    team, jury, typed, kept = cup.browser(Role.TEAM), cup.browser(Role.JURY), "  *\r\n*   *\r\n", "  *\n*   *"
    team.post(ASK, {"question": typed})
    answer = f"/admin/contests/clarification/{Clarification.objects.get().id}/answer/"
    dialog = jury.get(answer)

    for address in (answer, ANNOUNCE, f"/admin/contests/participant/{cup.ravens.id}/message/"):
        jury.post(address, {"contest": cup.activity.id, "text": typed})

    assert [one.text for one in elements(dialog, ".az-words[dir=auto]")] == [kept]
    assert [one.text for one in elements(team.get(ASK), ".typed[dir=auto]")] == [kept] * 8, "four texts, as news and in the list"


def test_a_text_that_is_too_long_is_refused_with_the_limit_and_not_cut(cup):
    question = cup.browser(Role.TEAM).post(ASK, {"question": "x" * 4001})
    announcement = cup.browser(Role.JURY).post(ANNOUNCE, {"contest": cup.activity.id, "text": "x" * 4001})

    for page in (question, announcement):
        assert "4000 characters" in words(page)
        assert "x" * 4001 in words(page)
    assert not Clarification.objects.exists()

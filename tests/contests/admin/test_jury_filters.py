"""The jury narrows down questions and submissions."""

import pytest

from contests.features.clarifications import questions as clarifications
from contests.models import Clarification, Participant
from contests.visibility.access import Role
from judging.models import LeaseToken, RejudgingItem
from tests import factories
from tests.support.pages.reading import links, texts, words

QUESTIONS, SUBMISSIONS = "/admin/contest/cup/clarifications/", "/admin/contest/cup/submissions/"


def test_questions_have_numbers_and_categories_that_the_jury_filters_and_changes(cup):
    cup.at("running")
    team, jury = cup.browser(Role.TEAM), cup.browser(Role.HELPER)
    for about, question in ((".sysops", "Mouse?"), ("A", "Even?"), (".operations", "Lunch?")):
        team.post("/contests/cup/clarifications", {"about": about, "question": question})
    clarifications.announce(cup.activity, "Welcome.", by="system")
    clarifications.ask(cup.otters, "When?", about=None)

    def found(**query):
        return texts(jury.get(QUESTIONS, query), ".az-question .az-words")

    assert list(Clarification.objects.order_by("asked_at").values_list("number", flat=True)) == [1, 2, 3, None, 4]
    assert texts(jury.get(QUESTIONS), ".az-question")[0].startswith("No. 1 · minute 6")
    assert found(category=[".sysops", "A"]) == ["Mouse?", "Even?"]
    assert found(category=".general", teams="otters") == ["When?"]
    assert found(category="Z") == []
    jury.post(links(jury.get(QUESTIONS), "Change category")[1], {"category": ".operations"})
    assert (found(category=".operations"), found(category="A")) == (["Even?", "Lunch?"], [])


@pytest.mark.exhaustive
def test_all_filters_of_submissions_combine_and_choose_what_is_rejudged(cup):
    cup.at("running")
    Participant.objects.filter(id=cup.otters.id).update(number=71)
    teams = (cup.otters, cup.ravens, factories.ParticipantFactory(activity=cup.activity, name="Ravens, too"))
    sent = [cup.judged(team, "Wrong answer") for team in teams]
    jury = cup.browser(Role.JURY)

    def found(**query):
        return sorted(sent.index(row.submission.submission) for row in jury.get(SUBMISSIONS, query).context["rows"])

    assert found(teams="Ravens, too") == [2]
    assert found(since=sent[1].created_at.isoformat(), until=sent[2].created_at.isoformat()) == [1]
    assert found(machine=LeaseToken.objects.get(job__submission=sent[0]).runner.name) == [0]
    assert found(language="java") == found(since="noon") == found(teams="71, owls") == found(teams=",") == []
    assert "No team has the number, login or name “owls”." in words(jury.get(SUBMISSIONS, {"teams": "71, owls"}))
    page = jury.get(SUBMISSIONS, {"teams": "71, RAVENS", "language": "python3", "kind": "rejected"})
    jury.post(links(page, "Rejudge these")[0], {"reason": "Their machine failed."})
    assert {item.submission for item in RejudgingItem.objects.all()} == set(sent[:2])

"""What the feature adds to the site and to contests."""

from collections.abc import Collection, Iterator

from config.shared.registry import PANELS, Panel
from contests.admin.shared.csv_table import csv_table
from contests.clarifications import news, site
from contests.clarifications.admin import overview
from contests.models import Activity, Clarification, Participant
from contests.registry import (
    CONTEST_MENU,
    ERASING,
    EXPORTED,
    FINAL_CHECKS,
    MATTERS,
    NEWS,
    PERSONAL,
    ContestPage,
    Erasing,
    News,
)
from judging.text import instant, many

CONTEST_MENU.add(ContestPage(40, "$Clarifications", "forum", "jury_clarifications", "contests.view_clarification", mark=overview.mark))
PANELS.add(Panel("operators/overview buttons", "clarifications/operators/announce.html"))
PANELS.add(Panel("operators/rejudging that counts", "clarifications/operators/announce.html"))
PANELS.add(Panel("operators/overview", "clarifications/operators/on_overview.html", overview.panel_facts))
MATTERS.add(overview.matters)
FINAL_CHECKS.add(overview.final_checks)

PANELS.add(Panel("site/tabs", "clarifications/site/tab.html", site.unread_facts))
PANELS.add(Panel("site/news", "clarifications/site/news.html", site.unread_facts))
PANELS.add(Panel("site/contest", "clarifications/site/on_contest.html", site.latest_facts))
PANELS.add(Panel("site/problem", "clarifications/site/on_problem.html", site.latest_facts))
PANELS.add(Panel("site/below submission", "clarifications/site/on_submission.html"))
NEWS.add(News(news.news_versions, news.TeamNews, shown=lambda viewer: len(viewer.once(site.unread_of))))
PERSONAL.add(lambda team: Clarification.objects.filter(team=team))
PERSONAL.add(lambda team: Clarification.read_by.through.objects.filter(participant=team))


@EXPORTED.add
def _table(contest: Activity) -> dict[str, str]:
    rows = []
    for one in Clarification.objects.filter(activity=contest).select_related("team").order_by("asked_at"):
        asker = one.team.name if one.team else "The jury, to all"
        rows.append((instant(one.asked_at), asker, one.question, one.answer))
    return {"clarifications.csv": csv_table(("asked", "team", "question", "answer"), rows)}


def _keep_answers_to_all(teams: Collection[Participant]) -> None:
    """The other teams go on reading what the jury answered to all: it stays, as an announcement."""
    Clarification.objects.filter(team__in=teams, to_all=True).update(team=None, question="")


def _stays(teams: Collection[Participant]) -> Iterator[str]:
    if answers := Clarification.objects.filter(team__in=teams, to_all=True).count():
        yield f"{many(answers, 'answer')} to everybody, without the question"


ERASING.add(Erasing("questions", with_teams=_keep_answers_to_all, stays=_stays))

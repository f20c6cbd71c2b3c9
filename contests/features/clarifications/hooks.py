"""What the feature adds to the site and to contests."""

from config.shared.registry import PANELS, Panel
from contests.admin.shared.csv_table import csv_table
from contests.features.clarifications import news, site
from contests.features.clarifications.admin import erasing, overview
from contests.models import Activity, Clarification
from contests.registry import (
    CONTEST_MENU,
    ERASING,
    EXPORTED,
    FINAL_CHECKS,
    NEWS,
    NOTICES,
    PERSONAL,
    ContestPage,
    Erasing,
    News,
)
from judging.text import instant

CONTEST_MENU.add(ContestPage(40, "$Clarifications", "forum", "jury_clarifications", "contests.view_clarification", mark=overview.mark))
PANELS.add(Panel("operators/overview buttons", "clarifications/operators/announce.html"))
PANELS.add(Panel("operators/rejudging that counts", "clarifications/operators/announce.html"))
PANELS.add(Panel("operators/overview", "clarifications/operators/on_overview.html", overview.panel_facts))
NOTICES.add(overview.notices)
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
    found = Clarification.objects.filter(activity=contest).select_related("team").order_by("asked_at")
    rows = [(instant(one.asked_at), one.sender, one.question, one.answer) for one in found]
    return {"clarifications.csv": csv_table(("asked", "team", "question", "answer"), rows)}


ERASING.add(
    Erasing(
        "questions",
        with_teams=erasing.keep_answers_to_all,
        stays=erasing.what_stays,
        asks=erasing.question_fields,
        with_answers=erasing.reword_questions,
    ),
)

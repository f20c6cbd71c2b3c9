"""What the core of contests adds to the registries."""

from django.conf import settings
from django.contrib.auth.models import Group as Role
from django.contrib.auth.models import User
from django.template import Context
from django_otp.plugins.otp_totp.models import TOTPDevice

from config.shared.admin.side_bar import MENU, Group, MenuEntry
from config.shared.contests import ANSWERS
from config.shared.registry import COMPANIONS, METRICS, PANELS, SERVICES, WARM_UP, Panel
from contests.admin.answers import WithContests
from contests.admin.contest.language_versions import moved_notices
from contests.admin.overview.secrets import included_file_notices
from contests.admin.problems.missed import missed_notices
from contests.admin.runners.pools import judged_in_pool
from contests.admin.teams.computers import refusal_notices
from contests.models import Activity, Admission, Assignment, Operator, Organization, PersonalTime, UnlistedTeam
from contests.models.options import is_class
from contests.models.practice import is_only_practice
from contests.registry import CONTEST_MENU, NOTICES, PERSONAL, STALE, ContestPage
from contests.scoreboard.warm_up import read_running_contests
from contests.serving.service import OpenPages
from contests.site.changed_results import changed_results
from contests.situations.stopped_teams import waiting_notices
from contests.tasks import supervisor
from contests.tasks.metrics import TaskCollector
from contests.visibility.lookups import JURY
from judging.models import Problem, ProblemVersion, Submission, Verification

ANSWERS.add(WithContests())
if not settings.FOR_RUNNERS:
    COMPANIONS.add(supervisor)
SERVICES.add(OpenPages)
WARM_UP.add(read_running_contests)
METRICS.add(TaskCollector())
NOTICES.add(included_file_notices)
NOTICES.add(waiting_notices)
NOTICES.add(missed_notices)
NOTICES.add(refusal_notices)
NOTICES.add(moved_notices)

PANELS.add(Panel("operators/pool", "operators/contest/in_pool.html", judged_in_pool))


def _changed_results(page: Context) -> dict[str, object]:
    return {"changed_results": changed_results(page["viewer"])}


PANELS.add(Panel("site/own news", "site/changed_results.html", _changed_results))
STALE.add("SELECT sum(hashtext(r.xmin::text)) FROM contests_readresult r WHERE r.team_id = team.id")
STALE.add("SELECT u.admission FROM contests_unlistedteam u WHERE u.team_id = team.id AND u.admission <> 'admitted'")
PERSONAL.add(lambda team: UnlistedTeam.objects.filter(team=team).exclude(admission=Admission.ADMITTED))
PERSONAL.add(lambda team: Submission.objects.filter(author=team))
PERSONAL.add(lambda team: PersonalTime.objects.filter(team=team))


def _has_scoreboard(contest: Activity) -> bool:
    return not (is_class(contest) or is_only_practice(contest))


CONTEST_MENU.add(ContestPage(10, "Overview", "dashboard", "jury_overview", JURY))
CONTEST_MENU.add(ContestPage(20, "Progress", "grid_on", "jury_progress", JURY, is_shown=is_class))
CONTEST_MENU.add(ContestPage(30, "Submissions", "upload_file", "jury_submissions", JURY))
CONTEST_MENU.add(ContestPage(50, "Scoreboard", "leaderboard", "jury_scoreboard", JURY, is_shown=_has_scoreboard))
CONTEST_MENU.add(ContestPage(70, "Rejudgings", "replay", "jury_rejudgings", "judging.view_rejudging"))
CONTEST_MENU.add(ContestPage(100, "Problems", "menu_book", "jury_problems", "contests.view_assignment"))
CONTEST_MENU.add(ContestPage(110, "$Teams", "groups", "jury_teams", "contests.view_participant"))
CONTEST_MENU.add(ContestPage(120, "Settings", "settings", "jury_settings", "contests.view_activity"))

MENU.add(MenuEntry(Group.OUTSIDE, 10, "All contests", "list", Activity))
MENU.add(MenuEntry(Group.OUTSIDE, 20, "Problem library", "library_books", Problem))
MENU.add(MenuEntry(Group.OUTSIDE, 30, "Users", "person", User))
MENU.add(MenuEntry(Group.ADVANCED, 20, "All submissions", "upload_file", Submission))
MENU.add(MenuEntry(Group.ADVANCED, 40, "Problems of contests", "menu_book", Assignment))
MENU.add(MenuEntry(Group.ADVANCED, 50, "Problem versions", "history", ProblemVersion))
MENU.add(MenuEntry(Group.ADVANCED, 60, "Problem checks", "fact_check", Verification))
MENU.add(MenuEntry(Group.ADVANCED, 80, "Roles", "badge", Role))
MENU.add(MenuEntry(Group.ADVANCED, 90, "Organizers", "apartment", Organization))
MENU.add(MenuEntry(Group.ADVANCED, 100, "Limited operators", "corporate_fare", Operator))
MENU.add(MenuEntry(Group.ADVANCED, 110, "Login codes", "phonelink_lock", TOTPDevice))

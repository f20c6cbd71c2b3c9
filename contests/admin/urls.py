"""The addresses of a contest's jury pages, below /admin/contest/."""

from django.urls import path

from contests.admin.contest import settings
from contests.admin.overview import views as overview
from contests.admin.problems import detail_view as problem
from contests.admin.problems import list_view as problems
from contests.admin.problems import preview
from contests.admin.rejudgings import views as rejudgings
from contests.admin.results import everything, scoreboard, tables
from contests.admin.shared import taken
from contests.admin.submissions import detail_view as submission
from contests.admin.submissions import list_view as submissions
from contests.admin.teams import detail_view as team
from contests.admin.teams import list_view as teams
from contests.admin.teams import login_addresses, progress

ONE = "<slug:slug>/submissions/<uuid:submission>/"
urlpatterns = [
    path("<slug:slug>/", overview.page, name="jury_overview"),
    path("<slug:slug>/colors.css", overview.colors, name="jury_colors"),
    path("<slug:slug>/submissions/", submissions.listed, name="jury_submissions"),
    path(ONE, submission.page, name="jury_submission"),
    path(f"{ONE}tests/<int:number>/<slug:part>", submission.download, name="jury_test"),
    path("<slug:slug>/rejudge/", rejudgings.begin, name="jury_rejudge"),
    path("<slug:slug>/rejudgings/", rejudgings.listed, name="jury_rejudgings"),
    path("<slug:slug>/rejudgings/<uuid:batch>/", rejudgings.page, name="jury_rejudging"),
    path("<slug:slug>/scoreboard/", scoreboard.page, name="jury_scoreboard"),
    path("<slug:slug>/progress/", progress.page, name="jury_progress"),
    path("<slug:slug>/problems/", problems.page, name="jury_problems"),
    path("<slug:slug>/problems/polled", problems.polled, name="jury_problems_polled"),
    path("<slug:slug>/problems/order", problems.order, name="jury_order"),
    path("<slug:slug>/problems/try", problems.try_all, name="jury_try"),
    path("<slug:slug>/problems/checked", problems.check_warnings, name="jury_check_warnings"),
    path("<slug:slug>/problems/measure", problems.measure, name="jury_measure"),
    path("<slug:slug>/problems/accept-limits", problems.accept_limits, name="jury_accept_limits"),
    path("<slug:slug>/problems/<slug:letter>/preview/", preview.page, name="jury_preview"),
    path("<slug:slug>/problems/<slug:letter>/preview/page", preview.frame, name="jury_preview_frame"),
    path("<slug:slug>/problems/<slug:letter>/versions/<int:number>/original", preview.original, name="jury_original"),
    path("<slug:slug>/problems/<slug:letter>/", problem.page, name="jury_problem"),
    path("<slug:slug>/problems/<slug:letter>/versions/<int:number>", problem.package, name="jury_package"),
    path("<slug:slug>/take", taken.take, name="jury_take"),
    path("<slug:slug>/teams/", teams.page, name="jury_teams"),
    path("<slug:slug>/teams/addresses/", login_addresses.page, name="jury_login_addresses"),
    path("<slug:slug>/teams/<uuid:team>/", team.page, name="jury_team"),
    path("<slug:slug>/results.csv", tables.download, {"ending": "csv"}, name="jury_results_csv"),
    path("<slug:slug>/results.xlsx", tables.download, {"ending": "xlsx"}, name="jury_results_xlsx"),
    path("<slug:slug>/everything.zip", everything.download, name="jury_everything"),
    path("<slug:slug>/settings/", settings.page, name="jury_settings"),
]

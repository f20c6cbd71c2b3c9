"""The addresses of the Contest API, and of the jury's pages for it."""

from django.urls import URLPattern, URLResolver, include, path, re_path

from contests.features.contest_api.admin import api_keys, package
from contests.features.contest_api.endpoints import Collections, Contests, Feed, Files
from contests.features.contest_api.queries import TYPES
from contests.features.contest_api.versions import OLDER

CONTEST = r"^contests/(?P<slug>[-\w]+)"
KIND = f"(?P<kind>{'|'.join(TYPES)})"
CODE = r"(?P<code>[-.\w]+)"

information = Contests.as_view({"get": "information"})
contest = Contests.as_view({"get": "retrieve", "patch": "partial_update"})
unknown = Contests.as_view(dict.fromkeys(("get", "post", "put", "patch", "delete"), "unknown"))
routes = [
    re_path(r"^contests/?$", Contests.as_view({"get": "list"})),
    re_path(rf"{CONTEST}/?$", contest),
    *(re_path(rf"{CONTEST}/{name}/?$", Contests.as_view({"get": name})) for name in ("access", "account", "state", "scoreboard")),
    re_path(rf"{CONTEST}/event-feed/?$", Feed.as_view({"get": "retrieve"})),
    re_path(rf"{CONTEST}/(?P<kind>submissions|clarifications)/?$", Collections.as_view({"get": "list", "post": "create"})),
    re_path(rf"{CONTEST}/{KIND}/?$", Collections.as_view({"get": "list"})),
    re_path(rf"{CONTEST}/{KIND}/{CODE}/?$", Collections.as_view({"get": "retrieve"})),
    re_path(rf"{CONTEST}/submissions/(?P<code>[0-9]{{1,18}})/files$", Files.as_view({"get": "sources"})),
    re_path(rf"{CONTEST}/problems/{CODE}/(?P<name>[-.\w]+)$", Files.as_view({"get": "statement"})),
    re_path(rf"{CONTEST}/problems/{CODE}/attachments/(?P<name>.+)$", Files.as_view({"get": "attachment"})),
    re_path(rf"{CONTEST}/organizations/{CODE}/logo$", Files.as_view({"get": "logo"})),
]

BELOW_API: list[URLPattern | URLResolver] = [
    re_path(r"^ccs/?$", information),
    path("ccs/contests/<slug:slug>", contest, name="ccs_contest"),
    path("ccs/", include(routes)),
    # Tools append to the address that they are given, so the version is in the path and not in the query.
    re_path(rf"^ccs/{OLDER.name}/?$", information, {"version": OLDER}),
    path(f"ccs/{OLDER.name}/", include(routes), {"version": OLDER}),
    # DOMjudge's submit client adds /api/contests to the site's address.
    *routes,
    re_path(r"^(?:ccs|contests)/", unknown),
]
OF_THE_JURY = [
    path("<slug:slug>/package.zip", package.download, name="jury_export"),
    path("<slug:slug>/settings/api/", api_keys.page, name="jury_api_keys"),
]

urlpatterns = [
    path("api/", include(BELOW_API)),
    path("admin/contest/", include(OF_THE_JURY)),
]

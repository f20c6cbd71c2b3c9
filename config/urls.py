"""Every address of the site: pages and the admin for people, /api/v1/ for programs."""

from django.contrib import admin
from django.urls import URLPattern, URLResolver, include, path, re_path
from django.views.decorators.csrf import csrf_exempt
from django.views.generic import RedirectView
from django.views.i18n import set_language
from drf_spectacular.views import SpectacularAPIView, SpectacularSwaggerView

from config.admin_site import first_administrator
from config.doctor.proxy import echo
from contests.admin.queue import dashboard
from contests.tasks.metrics import TaskCollector
from judging.api.errors import unknown_route
from judging.api.metrics import metrics

urlpatterns: list[URLPattern | URLResolver] = [
    path("admin/", include(dashboard.urls())),
    path("admin/setup/", first_administrator.create, name="first_administrator"),
    path("admin/contest/", include("contests.admin.urls")),
    # The first release listed accounts that were locked out here.
    re_path(r"^admin/axes/", RedirectView.as_view(pattern_name="admin:auth_user_changelist")),
    path("admin/", admin.site.urls),
    path("api/v1/", include("judging.api.urls")),
    path("api/v1/", include("contests.api.urls")),
    path("api/v1/schema/", SpectacularAPIView.as_view(), name="schema"),
    path("api/v1/docs/", SpectacularSwaggerView.as_view(), name="docs"),
    path("api/doctor", echo, name="doctor"),
    path("api/", include("contests.api.icpc.urls")),
    path("metrics", metrics, {"collectors": [TaskCollector()]}),
    path("runner/", include("config.deploy.runner_downloads")),
    path("", include("config.manual.urls")),
    path("", include("contests.site.urls")),
    # Without a token, as the theme (contests/site/theme.py).
    path("language", csrf_exempt(set_language), name="set_language"),
    path("", include("judging.channel.urls")),
    # Last under the prefix: programs are told in their own form that there is nothing.
    re_path(r"^api/v1(?![^/])", unknown_route),
]

handler400 = "contests.site.too_large.bad_request"

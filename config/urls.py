"""Every address of the site: pages and the admin for people, /api/v1/ for programs."""

from django.apps import apps
from django.contrib import admin
from django.urls import URLPattern, URLResolver, include, path, re_path
from django.views.decorators.csp import csp_override
from django.views.decorators.csrf import csrf_exempt
from django.views.i18n import set_language
from drf_spectacular.views import SpectacularAPIView, SpectacularSwaggerView

from config.admin_site import first_administrator
from config.operations.doctor.proxy import echo
from config.shared.apps import OurConfig, load_pages_and_hooks
from config.shared.registry import METRICS
from judging.api.errors import unknown_route
from judging.api.metrics import metrics

# The admin has addresses only for the pages that are registered by now.
load_pages_and_hooks()

OF_APPS = [f"{app.name}.urls" for app in apps.get_app_configs() if isinstance(app, OurConfig) and app.has_module("urls")]

urlpatterns: list[URLPattern | URLResolver] = [
    # First, because Django tries addresses in turn: behind the others, that was a fifth of a runner's call.
    path("api/v1/", include("judging.api.urls")),
    path("api/v1/", include("runners.api.urls")),
    # Before the admin, which answers for every address below its own.
    *(path("", include(module)) for module in OF_APPS),
    path(first_administrator.ROUTE, first_administrator.create, name="first_administrator"),
    path("admin/", admin.site.urls),
    path("api/v1/schema/", SpectacularAPIView.as_view(), name="schema"),
    # The description of the API draws itself with styles and scripts of its own.
    path("api/v1/docs/", csp_override({})(SpectacularSwaggerView.as_view()), name="docs"),
    path("api/doctor", echo, name="doctor"),
    path("metrics", metrics, {"collectors": METRICS}),
    path("runner/", include("config.deploy.runner_downloads")),
    path("", include("config.manual.urls")),
    # Without a token, as the theme (config/shared/pages/theme.py).
    path("language", csrf_exempt(set_language), name="set_language"),
    # Last under the prefix: programs are told in their own form that there is nothing.
    re_path(r"^api/v1(?![^/])", unknown_route),
]

handler400 = "config.shared.pages.too_large.bad_request"

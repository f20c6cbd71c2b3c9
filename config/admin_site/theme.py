"""How the operators' site looks, in the terms of django-unfold."""

from contextlib import suppress
from functools import partial
from typing import Any

from django.http import HttpRequest
from django.templatetags.static import static
from django.urls import NoReverseMatch, reverse

STYLE_SHEETS = (
    "base",
    "sidebar",
    "queue",
    "dialogs",
    "controls",
    "overview",
    "scoreboard",
    "progress",
    "submissions",
    "setup",
    "print",
)
"""In the order of the cascade."""

SCRIPTS = ("clock", "logout", "polls", "operators", "copy")


def style(name: str, request: HttpRequest) -> str:
    return static(f"judging/css/{name}.css")


def fonts(request: HttpRequest) -> str:
    """The typefaces, which the teams' pages have too."""
    return static("site/fonts.css")


def script(name: str, request: HttpRequest) -> str:
    return static(f"judging/{name}.js")


def icon(request: HttpRequest) -> str:
    """The mark, in the side bar and in the browser's tab."""
    return static("judging/assize.svg")


def account_links(request: HttpRequest) -> list[dict[str, str]]:
    """The menu below the account's name. A site without contests has no page for tokens."""
    links = [{"title": "Change password", "link": reverse("admin:password_change")}]
    with suppress(NoReverseMatch):
        links.append({"title": "API tokens", "link": reverse("tokens")})
    return links


# A calm blue, in the steps of Unfold's own palette.
PRIMARY = {
    "50": "oklch(97% .014 254.604)",
    "100": "oklch(93.2% .032 255.585)",
    "200": "oklch(88.2% .059 254.128)",
    "300": "oklch(80.9% .105 251.813)",
    "400": "oklch(70.7% .165 254.624)",
    "500": "oklch(62.3% .214 259.815)",
    "600": "oklch(54.6% .245 262.881)",
    "700": "oklch(48.8% .243 264.376)",
    "800": "oklch(42.4% .199 265.638)",
    "900": "oklch(37.9% .146 265.522)",
    "950": "oklch(28.2% .091 267.935)",
}

UNFOLD: dict[str, Any] = {
    "SITE_TITLE": "Assize",
    "SITE_HEADER": "Assize",
    "SITE_ICON": icon,
    "SITE_FAVICONS": [{"rel": "icon", "type": "image/svg+xml", "href": icon}],
    "SITE_URL": None,
    "SHOW_VIEW_ON_SITE": False,
    "COLORS": {"primary": PRIMARY},
    "STYLES": [fonts, *(partial(style, name) for name in STYLE_SHEETS)],
    "SCRIPTS": [partial(script, name) for name in SCRIPTS],
    "ACCOUNT": {"navigation": account_links},
    "LOGIN": {"form": "config.admin_site.login.OperatorLogin"},
    "DASHBOARD_CALLBACK": "judging.admin.dashboard.callback",
    "SIDEBAR": {"show_search": True, "show_all_applications": False, "navigation": "config.shared.admin.side_bar.navigation"},
}

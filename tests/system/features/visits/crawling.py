"""Follow a site's links, to one page of each route."""

import html
import re
from urllib.parse import urljoin, urlsplit

from django.contrib.staticfiles import finders
from django.test import Client
from django.urls import resolve

LINK = re.compile(r'(?:href|src|hx-get)="([^"#]+)')
NOT_FOLLOWED = ("/manual/", "/runner/")


def crawl(browser: Client, start: str) -> set[str]:
    """Return the names of the routes that were opened. Each link must lead to a route, and each page must render."""
    opened, waiting = set(), [start]
    while waiting:
        address = waiting.pop(0)
        parts = urlsplit(address)
        if parts.scheme or parts.path.startswith(NOT_FOLLOWED):
            continue
        if parts.path.startswith("/static/"):
            assert finders.find(parts.path.removeprefix("/static/")), address
            continue
        route = resolve(parts.path).view_name
        if route in opened:
            continue
        opened.add(route)
        page = browser.get(address, follow=True)
        assert page.status_code == 200, (address, page.status_code)
        if page["Content-Type"].startswith("text/html"):
            here = page.request["PATH_INFO"]
            waiting += [urljoin(here, html.unescape(link)) for link in LINK.findall(page.content.decode())]
    return opened

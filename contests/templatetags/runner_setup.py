"""The line that turns a machine into a runner of this site."""

import shlex
from typing import Any
from urllib.parse import urlsplit

from django import template
from django.conf import settings
from django.http import HttpRequest
from django.urls import reverse

register = template.Library()


@register.simple_tag
def runner_setup(request: HttpRequest) -> dict[str, Any]:
    server = settings.PUBLIC_URL or request.build_absolute_uri("/").rstrip("/")
    return {
        "line": f"wget -nv -O- {shlex.quote(server + reverse('runner_installer'))} | sh -s {shlex.quote(server)}",
        "local": urlsplit(server).hostname in {"localhost", "127.0.0.1", "::1"},
        "plain": server.startswith("http:"),
    }

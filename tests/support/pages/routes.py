"""The one list of the site's routes, and the one walk over addresses."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from django.urls import URLPattern, get_resolver

PARAMETER = re.compile(r"\(\?P<(\w+)>[^)]*\)|<(?:\w+:)?(\w+)>")


class Route(NamedTuple):
    pattern: str
    namespace: str
    entry: URLPattern


def all_routes(resolver=None, above="", namespace="") -> Iterator[Route]:
    for entry in (resolver or get_resolver()).url_patterns:
        pattern = above + str(entry.pattern).strip("^$")
        if isinstance(entry, URLPattern):
            yield Route(pattern, namespace, entry)
        else:
            inner = f"{namespace}{entry.namespace}:" if entry.namespace else namespace
            yield from all_routes(entry, pattern, inner)


def routes_below(prefix: str) -> dict[str, URLPattern]:
    """Return the routes that begin like this, by the rest of their patterns."""
    below = (route for route in all_routes() if route.pattern.startswith(prefix))
    return {route.pattern.removeprefix(prefix): route.entry for route in below}


def jury_routes() -> list[URLPattern]:
    """Return the routes of a contest's pages for the jury."""
    return list(routes_below("admin/contest/").values())


def jury_routes_of(*features: str) -> dict[str, URLPattern]:
    """Return these features' routes below admin/contest/, by the rest of their patterns."""
    packages = tuple(f"contests.features.{feature}." for feature in features)
    return {rest: route for rest, route in routes_below("admin/contest/").items() if route.lookup_str.startswith(packages)}


def parameters_of(pattern: str) -> list[str]:
    return [found[1] or found[2] for found in PARAMETER.finditer(pattern)]


def filled(pattern: str, values: dict, *, otherwise=None) -> str:
    """Return the address with these values. Without `otherwise`, a missing one raises KeyError."""
    if otherwise is not None:
        values = dict.fromkeys(parameters_of(pattern), otherwise) | values
    return PARAMETER.sub(lambda found: str(values[found[1] or found[2]]), pattern)


def walk(client, addresses, **options):
    """Yield each address with its answer and body. No walk may meet an error of the server."""
    for address in addresses:
        answer = client.get(address, **options)
        # A streamed answer can fail late, and closes its file only when it is read.
        body = answer.getvalue()
        assert answer.status_code != 500, address
        yield address, answer, body


def bulk_action_names(model_admin) -> list[str]:
    """Return the values that a list posts as `action`."""
    return [model_admin.get_action(action).name for action in model_admin.actions or ()]

"""The site's routes, whichever app has them."""

from django.urls import URLPattern, get_resolver


def routes_below(prefix: str) -> dict[str, URLPattern]:
    """Return the routes that begin like this, by the rest of their patterns."""
    return {whole.removeprefix(prefix): route for whole, route in _routes(get_resolver(), "") if whole.startswith(prefix)}


def jury_routes() -> list[URLPattern]:
    """Return the routes of a contest's pages for the jury."""
    return list(routes_below("admin/contest/").values())


def _routes(resolver, above):
    for entry in resolver.url_patterns:
        whole = f"{above}{entry.pattern}"
        if isinstance(entry, URLPattern):
            yield whole, entry
        else:
            yield from _routes(entry, whole)


def jury_routes_of(*features: str) -> dict[str, URLPattern]:
    """Return these features' routes below admin/contest/, by the rest of their patterns."""
    packages = tuple(f"contests.{feature}." for feature in features)
    return {rest: route for rest, route in routes_below("admin/contest/").items() if route.lookup_str.startswith(packages)}


def bulk_action_names(model_admin) -> list[str]:
    """Return the values that a list posts as `action`."""
    return [model_admin.get_action(action)[1] for action in model_admin.actions or ()]

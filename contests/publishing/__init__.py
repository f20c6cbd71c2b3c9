"""Final results: what an operator publishes of a contest, once nothing is open and an audit has seen the last judgement."""

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from contests.models import Override
    from contests.publishing.medals import medals_of
    from contests.publishing.new_publication import Readiness, check_log, publish, readiness
    from contests.publishing.published import confirmed, newest, published_in, superseded, withdraw
    from contests.publishing.ranking import ranking_of
    from contests.submissions.rejudgings import held_rejudgings

_EXPORTS = {
    "contests.models": ("Override",),
    "contests.publishing.medals": ("medals_of",),
    "contests.publishing.new_publication": ("Readiness", "check_log", "publish", "readiness"),
    "contests.publishing.published": ("confirmed", "newest", "published_in", "superseded", "withdraw"),
    "contests.publishing.ranking": ("ranking_of",),
    "contests.submissions.rejudgings": ("held_rejudgings",),
}


def __getattr__(name: str) -> Any:
    """Import an export when it is asked for. Django imports this package, as an app, before there are models."""
    for module, names in _EXPORTS.items():
        if name in names:
            return getattr(import_module(module), name)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

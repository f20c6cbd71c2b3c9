"""What colleagues add to the rest of the site."""

from django.template import Context

from config.shared.registry import PANELS, Panel
from contests.features.colleagues import invitations


def _teachers(page: Context) -> dict[str, object]:
    contest = page["contest"]
    colleagues = contest.colleagues.select_related("user")
    return {"colleagues": list(colleagues), "invitations": list(invitations.valid().filter(activity=contest))}


PANELS.add(Panel("operators/settings", "colleagues/on_settings.html", _teachers))

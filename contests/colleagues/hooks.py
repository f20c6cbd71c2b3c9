"""What colleagues add to the rest of the site."""

from django.db.models.signals import post_delete
from django.template import Context

from config.shared.registry import PANELS, PERIODIC, Every, Panel, Periodic
from contests.colleagues import invitations
from contests.models import Colleague


def _teachers(page: Context) -> dict[str, object]:
    contest = page["contest"]
    colleagues = contest.colleagues.select_related("user")
    return {"colleagues": list(colleagues), "invitations": list(invitations.valid().filter(activity=contest))}


PANELS.add(Panel("operators/settings", "colleagues/on_settings.html", _teachers))
PERIODIC.add(Periodic(Every.DAY, invitations.delete_expired))
post_delete.connect(invitations.after_removal, sender=Colleague)

"""What webhooks add to the rest of the site."""

from django.conf import settings

from config.shared.admin.side_bar import MENU, Group, MenuEntry
from config.shared.registry import COMPANIONS
from contests.features.webhooks.sender import Sender
from contests.models import Webhook

# The runners' own server leaves this to the site.
if not settings.FOR_RUNNERS:
    COMPANIONS.add(Sender())

MENU.add(MenuEntry(Group.ADVANCED, 120, "Webhooks", "webhook", Webhook))

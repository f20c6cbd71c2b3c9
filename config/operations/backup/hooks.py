"""What backups add to the operators' site."""

from django.http import HttpRequest

from config.operations.backup import download_page, handover, restore_page
from config.shared.admin.side_bar import MENU, Group, MenuEntry
from config.shared.registry import PANELS, UPLOADERS, Panel, Uploader
from judging.models import Installation


class BackupsEntry(MenuEntry):
    def is_open_to(self, request: HttpRequest) -> bool:
        return download_page.may_download(request)


MENU.add(BackupsEntry(Group.ADVANCED, 190, "Backups", "backup", Installation, route="backups"))
PANELS.add(Panel("operators/forecast", "backup/forecast.html", download_page.warning_facts))
PANELS.add(Panel("operators/health", "backup/warning.html", download_page.warning_facts))
PANELS.add(Panel("operators/first administrator", "backup/offer.html", lambda _page: {"is_site_empty": handover.is_site_empty()}))
UPLOADERS.add(Uploader(("/admin/setup/restore/",), restore_page.sender, handover.TOO_LARGE))

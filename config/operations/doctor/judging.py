"""The list of alerts, as findings."""

from collections.abc import Iterator

from django.core import checks

from judging.alerts import Alert, Kinds, addresses, current_alerts, disk_alerts
from judging.capacity import expected_work
from judging.models import Installation, Maintenance


def finding_of(alert: Alert) -> checks.CheckMessage:
    if alert.key == "audit diverged":
        return checks.Error(alert.words, alert.remedy, id="assize.diverged")
    level = checks.WARNING if alert.red or alert.kind.has_own_check else checks.INFO
    if alert.stops_contest and not _is_chosen(alert):
        level = checks.ERROR
    return checks.CheckMessage(level, alert.words, alert.remedy, id=f"assize.{alert.kind.name}")


def _is_chosen(alert: Alert) -> bool:
    """An operator runs `doctor` during an upgrade, with the site closed or stopped."""
    if alert.kind is Kinds.NO_SERVER:
        is_open = Installation.read().level == Maintenance.OPEN
        return not (is_open and any(work.is_running for work in expected_work()))
    return alert.kind is Kinds.MAINTENANCE


def check_kind(kind: str) -> list[checks.CheckMessage]:
    return [finding_of(alert) for alert in current_alerts() if alert.kind.name == kind]


def check_judging() -> Iterator[checks.CheckMessage]:
    of_this_disk = {alert.key for alert in disk_alerts()}
    for alert in current_alerts():
        if not alert.kind.has_own_check and alert.key not in of_this_disk:
            yield finding_of(alert)
    for address in addresses():
        if not address.name:
            finding = f"Address {address.number} of ASSIZE_ALERT_URLS is not one that Apprise knows."
            remedy = "Correct it, and restart the site. In a password, write # / ? @ as %23 %2F %3F %40."
            yield checks.Warning(finding, remedy, id="assize.alert_urls")

"""The alerts of judging, as findings."""

from collections.abc import Iterator

from django.core import checks

from judging.health.current_alerts import current_alerts
from judging.health.receivers import addresses

OWN_CHECKS = frozenset({"reaper", "audit"})
"""`doctor` lists these kinds of alert under their own names."""


def check_judging() -> Iterator[checks.CheckMessage]:
    for alert in current_alerts():
        if alert.kind in OWN_CHECKS:
            continue
        level = checks.WARNING if alert.red else checks.INFO
        # An operator has chosen maintenance, and runs `doctor` during an upgrade.
        if alert.stops_contest and alert.kind != "maintenance":
            level = checks.ERROR
        yield checks.CheckMessage(level, alert.words, alert.remedy, id=f"assize.{alert.kind}")
    for address in addresses():
        if not address.name:
            finding = f"Address {address.number} of ASSIZE_ALERT_URLS is not one that Apprise knows."
            yield checks.Warning(finding, "Correct it, and restart the site.", id="assize.alert_urls")

"""The check of waiting work, which takes the steps of this package in their order."""

from collections import Counter

from judging.alerts.checks.late_jobs import HOLDING, holding_alerts
from judging.alerts.checks.pools import BEHIND, TOO_FEW, behind_alerts, too_few_alerts
from judging.alerts.checks.servers import is_without_server
from judging.alerts.checks.versions import with_other_version
from judging.alerts.checks.work.finding import find_gaps, is_part_of_outage, sorted_heaps
from judging.alerts.checks.work.kinds import CONTEST, EXTERNAL_OFF, LANGUAGES, MAINTENANCE, NO_LIMIT, NO_TESTS, SLOW, STUCK
from judging.alerts.checks.work.merging import of_paused_pool, with_fallback, with_shortage, without_absences
from judging.alerts.checks.work.offers import with_offers
from judging.alerts.checks.work.wording import maintenance_alert, of_gaps, of_heaps
from judging.alerts.kinds import Alert, source
from judging.capacity.survey import Survey
from judging.capacity.why_waiting import STEPPED_OVER, Obstacle
from judging.models import Maintenance


@source("waiting work", CONTEST, LANGUAGES, STUCK, SLOW, NO_LIMIT, NO_TESTS, EXTERNAL_OFF, BEHIND, TOO_FEW, HOLDING, MAINTENANCE)
def of_work(survey: Survey) -> list[Alert]:
    """Return one alert for each fault.

    Jobs that wait because of a gap get no alert of their own.
    """
    if is_without_server(survey):
        return []
    if survey.installation.level != Maintenance.OPEN:
        return [maintenance_alert(survey.installation.level, survey.expected)]

    gaps = list(find_gaps(survey))
    behind = list(behind_alerts(survey)) if survey.heaps else []
    waiting, heaps = sorted_heaps(gaps, behind, survey)
    problems = Counter(work.contest for work in survey.expected)
    alerts = list(of_gaps(gaps, waiting, problems, survey))
    outages = [alert for alert in alerts if alert.obstacle not in STEPPED_OVER]
    dead = {pool for alert in outages for pool in alert.pools}
    heaps = [heap for heap in heaps if not is_part_of_outage(heap, dead, survey)]
    alerts += [*behind, *of_heaps(heaps, problems, survey)]

    helped = [alert for alert in alerts if alert.kind is TOO_FEW]
    alerts = [with_fallback(alert, survey) for alert in alerts if alert.kind is not TOO_FEW]
    for short in list(too_few_alerts(helped, alerts, survey)):
        alerts = with_shortage(alerts, short)
    alerts = [of_paused_pool(alert, survey) for alert in alerts]
    if survey.are_runners_shut_out:
        alerts = without_absences(alerts)
    offering = [with_other_version(alert, survey) if _lacks_workers(alert) else alert for alert in with_offers(alerts, gaps, survey)]
    return [*offering, *holding_alerts(survey.heaps, survey.now)]


def _lacks_workers(alert: Alert) -> bool:
    return alert.obstacle is Obstacle.NO_VERSION or alert.kind in (BEHIND, TOO_FEW, SLOW)

"""The app's periodic work. Every command imports this, so keep it light."""

from config.shared.registry import PERIODIC, Every, Periodic
from contests.importing.drops.states import forget_old_drops
from contests.importing.generating.jobs import follow_jobs
from contests.importing.generating.troubles import troubles
from contests.models import Assignment, VersionOrigin
from contests.models.problems import CONVERSION_REVISION
from contests.notices import ALERTED
from judging.models.present import present_version_id

# It imports the readers of all package formats, and only an upgrade brings work for it.
lazy from contests.importing.problems.converting_again import examine_conversion


def _examine_conversions() -> None:
    """Have each problem examined once that an earlier revision has converted."""
    unexamined = VersionOrigin.objects.filter(revision__lt=CONVERSION_REVISION, mistakes=None).exclude(original=None)
    in_use = Assignment.objects.annotate(present=present_version_id()).filter(present__in=unexamined.values("version"))
    for assignment in map(str, in_use.values_list("id", flat=True)):
        if not examine_conversion.is_pending(assignment=assignment):
            examine_conversion.defer(assignment=assignment)


PERIODIC.add(Periodic(Every.SWEEP, follow_jobs, "following the generating of tests"))
PERIODIC.add(Periodic(Every.MINUTE, _examine_conversions, "examining earlier conversions"))
PERIODIC.add(Periodic(Every.DAY, forget_old_drops, "forgetting old imports"))
ALERTED.add(troubles)

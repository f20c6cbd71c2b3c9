"""The app's periodic work and audited tables. Every command imports this, so keep it light."""

from django.contrib.auth.models import Group
from django.db.models import Q
from django_otp.plugins.otp_totp.models import TOTPDevice

from config.shared.registry import PERIODIC, Every, Periodic
from contests import audited
from contests.accounts.login_addresses import delete_old_logins
from contests.language_versions.changing import ForAlerts
from contests.language_versions.follow import choose_versions, choose_where_jobs_wait
from contests.notices import ALERTED, alerts_of_contests
from contests.pools.awaited import awaited_pools
from contests.pools.expected import coming_contests, expected_work, patient_lanes
from contests.pools.forecast import forecasts, needed_workers
from contests.problems import hold_alerts, holds
from contests.problems.default_python import settle_default_pythons
from contests.problems.measured_limits import set_measured_limits
from contests.problems.offered import allowed_for_own_judge
from contests.problems.statements.upkeep import prepare_statements, remove_unused_statements
from contests.situations import missed, stopped_teams
from contests.submissions import retention
from contests.submissions.export_files import remove_old_exports
from contests.submissions.old_drafts import delete_old_drafts
from contests.submissions.rejudge_outdated import note_other_code, rejudge_outdated
from contests.submissions.unchanged_rejudgings import apply_unchanged
from contests.tasks.alerts import alerts_of_tasks
from contests.tasks.missing_files import give_up_tasks, waiting_tasks
from judging.alerts import ALERTS, TASKS, Tasks
from judging.capacity import (
    AWAITED_POOLS,
    COMING_CONTESTS,
    CONTEST_VERSIONS,
    EXPECTED_WORK,
    FORECASTS,
    NEEDED_WORKERS,
    PATIENT_LANES,
    SETTLED,
)
from judging.ledger import covered
from judging.queue.allowed_languages import ALLOWED_LANGUAGES
from judging.queue.runners.versions import VERSION_CHOICES
from judging.queue.submit import HOLD_REVIEWS
from judging.text import many

# Only `prune` needs it.
lazy from contests.submissions.erase import finish_erasing

covered.TABLES += audited.TABLES
ALERTS.add(alerts_of_contests)
ALERTS.add(alerts_of_tasks)
TASKS.add(Tasks(waiting_tasks, give_up_tasks))
ALERTED.add(hold_alerts.troubles)
ALERTED.add(stopped_teams.troubles)
HOLD_REVIEWS.add(holds.review_hold)
SETTLED.add(Q(submission__manual_verdict__isnull=False))
EXPECTED_WORK.add(expected_work)
PATIENT_LANES.add(patient_lanes)
NEEDED_WORKERS.add(needed_workers)
FORECASTS.add(forecasts)
COMING_CONTESTS.add(coming_contests)
AWAITED_POOLS.add(awaited_pools)
ALLOWED_LANGUAGES.add(allowed_for_own_judge)
VERSION_CHOICES.add(choose_versions)
CONTEST_VERSIONS.add(ForAlerts())

# Our words for models of Django and django-otp. `migrate` names their permissions after them.
Group._meta.verbose_name = "role"
Group._meta.verbose_name_plural = "roles"
TOTPDevice._meta.verbose_name = "login code"
TOTPDevice._meta.verbose_name_plural = "login codes"


def _finish_erasing() -> str:
    erased = finish_erasing()
    return f"The files of {many(erased, 'submission')} of erased teams were deleted" if erased else ""


def _restore_pruned() -> str:
    restored = retention.restore_pruned()
    return f"{restored} pruned jobs restored from the audit log" if restored else ""


PERIODIC.add(Periodic(Every.SWEEP, delete_old_logins, "forgetting old logins"))
PERIODIC.add(Periodic(Every.SWEEP, choose_where_jobs_wait, "choosing versions for waiting jobs"))
PERIODIC.add(Periodic(Every.MINUTE, choose_versions, "choosing versions of languages"))
PERIODIC.add(Periodic(Every.SWEEP, set_measured_limits, "setting measured time limits"))
PERIODIC.add(Periodic(Every.SWEEP, settle_default_pythons, "choosing default Pythons"))
PERIODIC.add(Periodic(Every.SWEEP, holds.review_holds, "reviewing held problems"))
PERIODIC.add(Periodic(Every.MINUTE, holds.review_coming, "looking for doubts before the start"))
PERIODIC.add(Periodic(Every.MINUTE, missed.note_all, "noting hidden problems"))
PERIODIC.add(Periodic(Every.SWEEP, rejudge_outdated, "rejudging outdated verdicts"))
PERIODIC.add(Periodic(Every.SWEEP, apply_unchanged, "applying unchanged rejudgings"))
PERIODIC.add(Periodic(Every.MINUTE, note_other_code, "looking for changed judges"))
PERIODIC.add(Periodic(Every.MINUTE, prepare_statements, "converting statements"))
PERIODIC.add(Periodic(Every.MINUTE, delete_old_drafts, "deleting old drafts"))
PERIODIC.add(Periodic(Every.MINUTE, remove_old_exports, "removing old exports"))
PERIODIC.add(Periodic(Every.DAY, _finish_erasing, "deleting files of erased teams"))
PERIODIC.add(Periodic(Every.DAY, remove_unused_statements, "removing unused statements"))
PERIODIC.add(Periodic(Every.DAY, remove_old_exports, "pruning old exports"))
PERIODIC.add(Periodic(Every.DAY, _restore_pruned, "restoring pruned jobs"))

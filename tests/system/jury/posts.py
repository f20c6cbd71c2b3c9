"""Every route of the operators' pages that takes a POST, and the steps of the simulated jury that send them."""

import inspect
import re

from django.contrib import admin

from tests.support.pages.routes import bulk_action_names, jury_routes
from tests.system.jury import opening
from tests.system.jury.steps import editing, grades, judging, late_work, open_pages, parts, publishing, removing, rulings, times

STEPS = {
    opening.prepare: ["contests_activity_add", "contests_activity_take_in", "jury_add"],
    editing.edit_problem: ["jury_edit"],
    grades.give_grade: ["jury_grade"],
    grades.take_grade_back: ["jury_grade_back"],
    judging.replace_package: ["contests_assignment_replace", "jury_drop_confirm", "judging_problem_publish"],
    judging.pin_old_version: ["contests_assignment_change"],
    judging.rejudge: ["jury_rejudge"],
    judging.rejudge_at_once: ["judging_submission_rejudge", "judging_job_rejudge"],
    judging.settle_rejudging: ["judging_rejudging_apply", "judging_rejudging_undo", "judging_rejudging_cancel"],
    late_work.switch_exam: ["jury_settings"],
    late_work.switch_output: ["contests_assignment_hide_output", "contests_assignment_show_output"],
    late_work.count_late: ["contests_activity_count_late"],
    open_pages.swap_letters: ["contests_assignment_adjust"],
    parts.add_part: ["contests_activity_add_part", "contests_activity_add_week", "contests_round_add"],
    parts.change_part: ["contests_round_adjust"],
    parts.move_problem: ["contests_assignment_move"],
    parts.give_extra_time: ["contests_participant_extra_time"],
    publishing.publish: ["contests_activity_publish"],
    removing.remove_verdict: ["judging_job_void"],
    removing.delete_submission: ["judging_submission_withdraw"],
    removing.erase_team: ["contests_participant_erase"],
    removing.delete_all_submissions: ["contests_activity_reset"],
    rulings.set_verdict: ["judging_submission_set_verdict"],
    rulings.take_verdict_back: ["judging_submission_restore_verdict"],
    rulings.count_or_not: ["judging_submission_leave_out", "judging_submission_count_again"],
    rulings.disqualify_or_reinstate: ["contests_participant_disqualify", "contests_participant_reinstate"],
    times.change_times: ["contests_activity_change_times"],
    times.end_later_under_advanced: ["contests_activity_change"],
    times.import_times: ["contests_activity_import_package"],
    times.start_now: ["contests_activity_start_now"],
    times.end_now: ["contests_activity_end_now"],
    times.add_minutes: ["contests_activity_extend"],
    times.interrupt: ["contests_activity_interrupt"],
    times.go_on: ["contests_activity_go_on"],
    times.take_interruption_back: ["contests_activity_take_back"],
    times.reveal: ["contests_activity_reveal", "jury_ceremony_reveal"],
}
"""A play fails if such a step has sent none of its routes."""
SIMULATED = {route for routes in STEPS.values() for route in routes}


def _takes_post(view) -> bool:
    return re.search(r"POST|request\.method|@for_script", inspect.getsource(inspect.unwrap(view))) is not None


def post_routes(request) -> set[str]:
    """Return the names of the routes. An act on ticked rows is named as if it had a route. `request` is an administrator's."""
    found = {route.name for route in jury_routes() if _takes_post(route.callback)}
    for model, page in admin.site._registry.items():
        acts = [*page._extract_action_names([*page.actions_list, *page.actions_detail]), *bulk_action_names(page)]
        acts += ["add"] * page.has_add_permission(request) + ["change"] * page.has_change_permission(request)
        acts += ["delete"] * page.has_delete_permission(request)
        found |= {f"{model._meta.app_label}_{model._meta.model_name}_{name}" for name in acts}
        found |= {name for _, name, view in page.get_custom_urls() if _takes_post(view)}
    return found

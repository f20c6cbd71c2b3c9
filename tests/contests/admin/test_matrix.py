"""The rights of each role on each page and for each act, in one table. A: administrator,
C: contest operator, J: judge, O: observer. Every act asks by GET, and an empty POST does nothing, unless the act is in NO_QUESTION.
"""

from typing import Any

import pytest
from django.contrib import admin as django_admin
from django.contrib.admin.models import LogEntry
from django.db import connection
from django.urls import reverse
from django_otp.plugins.otp_totp.models import TOTPDevice

from contests.models import Publication
from contests.pools import routing
from judging import rejudging
from judging.models import Installation, Job, LedgerRecord, Rejudging, Toolchain
from judging.rejudging import Wanted
from runners.models import Runner
from tests import factories
from tests.factories import (
    ActivityFactory,
    OperatorFactory,
    OrganizationFactory,
    ParticipantFactory,
    PoolFactory,
    RoundFactory,
    StaffFactory,
    logged_in,
)
from tests.support.pages.doors import NAMES
from tests.support.pages.reading import words
from tests.support.pages.routes import bulk_action_names, jury_routes, jury_routes_of
from tests.support.services.webhooks import some_message

pytestmark = pytest.mark.django_db
ROLES = {"A": "administrator", "C": "contest operator", "J": "judge", "O": "observer"}

# Page: who sees it, who makes one, who edits one (where the page has a form at all).
PAGES = {
    "judging.Job": ("ACJO", "", ""),
    "judging.Submission": ("ACJO", "", ""),
    "judging.Rejudging": ("ACJO", "", ""),
    "judging.Verification": ("ACJO", "", ""),
    "judging.Lane": ("ACJO", "", ""),
    "judging.LeaseToken": ("ACJO", "", ""),
    "judging.LedgerRecord": ("ACJO", "", ""),
    "judging.Problem": ("ACJO", "AC", "AC"),
    "judging.ProblemVersion": ("ACJO", "", ""),
    "judging.Installation": ("ACJO", "", ""),
    "runners.Runner": ("ACJO", "", ""),
    "runners.Pool": ("ACJO", "AC", "AC"),
    "contests.Activity": ("ACJO", "AC", "AC"),
    "contests.Round": ("ACJO", "AC", "AC"),
    "contests.Assignment": ("ACJO", "AC", "AC"),
    "contests.Participant": ("ACJO", "AC", "AC"),
    "contests.Organization": ("ACJO", "A", "A"),
    "contests.Publication": ("ACJO", "", ""),
    "contests.Clarification": ("ACJO", "", ""),
    "contests.Operator": ("A", "A", "A"),
    "contests.Webhook": ("A", "", ""),
    "contests.WebhookMessage": ("A", "", ""),
    "judging.Toolchain": ("A", "", ""),
    "auth.User": ("A", "A", "A"),
    "auth.Group": ("A", "A", "A"),
    "otp_totp.TOTPDevice": ("A", "", ""),
}
ACTS = {
    "judging.Job": {
        "rejudge": "ACJ",
        "give_back": "AC",
        "prioritise": "AC",
        "cancel": "AC",
        "void": "AC",
        "judge_given_up": "ACJ",
        "give_up_missing": "AC",
        "rejudge_work": "AC",
        "pause_and_return": "AC",
    },
    "judging.Submission": {
        "rejudge": "ACJ",
        "set_verdict": "AC",
        "restore_verdict": "AC",
        "leave_out": "AC",
        "count_again": "AC",
        "withdraw": "A",
    },
    "judging.Rejudging": {"apply": "ACJ", "undo": "ACJ", "cancel": "ACJ"},
    "contests.Clarification": {"announce": "ACJ", "answer": "ACJ", "change_category": "ACJ"},
    "judging.Lane": {"pause": "AC", "resume": "AC"},
    "judging.Problem": {"publish": "AC", "image_key": "AC", "remove": "AC"},
    "judging.ProblemVersion": {"verify": "ACJ"},
    "judging.Verification": {"cancel": "ACJ"},
    "judging.Installation": {
        "drain": "A",
        "close": "A",
        "reopen": "A",
        "external_on": "A",
        "external_off": "A",
        "sweep_now": "A",
        "test_alerts": "A",
    },
    "runners.Runner": {
        "approve": "AC",
        "pause": "AC",
        "resume": "AC",
        "retag": "AC",
        "revoke": "AC",
        "rejudge_work": "AC",
        "channel_key": "A",
        "forget": "A",
        "add_for_channel": "A",
        "add_fleet": "AC",
        "fleet_token": "AC",
        "resize_fleet": "AC",
    },
    "runners.Pool": {
        "rename": "AC",
        "resume": "AC",
        "retag_runners": "AC",
        "give_back": "AC",
        "choose_fallback": "AC",
        "pause": "AC",
        "resume_pool": "AC",
    },
    "contests.Activity": {
        **dict.fromkeys(("add_teacher", "withdraw_invitation", "remove_teacher"), "AC"),
        "change_times": "AC",
        "start_now": "AC",
        "make_public": "AC",
        **dict.fromkeys(("admit", "free_computers", "allow_twins"), "AC"),
        "open_practice": "AC",
        "change_versions": "AC",
        "newer_python": "A",
        "extend": "AC",
        "end_now": "AC",
        "interrupt": "AC",
        "go_on": "AC",
        "take_back": "AC",
        "count_late": "AC",
        "take_in": "AC",
        "import_package": "AC",
        "copy_contest": "AC",
        "copy_teams": "AC",
        "copy_problems": "AC",
        "add_own_type": "AC",
        "add_part": "AC",
        "add_week": "AC",
        "print_passwords": "AC",
        "reveal": "AC",
        "publish": "AC",
        "retag": "AC",
        "reserve": "AC",
        "prioritise": "AC",
        "give_back": "AC",
        "reset": "A",
        "remove": "AC",
    },
    "contests.Assignment": {
        "adjust": "AC",
        "move": "AC",
        "replace": "AC",
        "correct_guess": "AC",
        "convert_again": "AC",
        "renew": "AC",
        "generate_again": "AC",
        "hide_output": "AC",
        "show_output": "AC",
        "set_limit": "AC",
        "fit_points": "AC",
        "answer_doubts": "AC",
        "judge_without_trial": "AC",
        "let_points_stand": "AC",
        "try_solution": "ACJ",
        "upload_pdf": "AC",
        "remove": "AC",
    },
    "contests.Round": {"adjust": "AC", "retag": "AC", "remove": "AC"},
    "contests.Participant": {
        "message": "ACJ",
        "adjust": "AC",
        "extra_time": "AC",
        "allow_computer": "AC",
        "new_password": "AC",
        "new_code": "AC",
        "disqualify": "AC",
        "reinstate": "AC",
        "remove": "AC",
        "erase": "A",
    },
    "contests.Publication": {"withdraw": "AC"},
    "contests.Webhook": dict.fromkeys(
        ("register", "resume", "send_again", "give_up", "new_secret", "remove"),
        "A",
    ),
    "contests.WebhookMessage": {"send_again": "A", "give_up": "A"},
    "judging.Toolchain": dict.fromkeys(("add_usual", "add_packages", "upload", "remove"), "A"),
    "otp_totp.TOTPDevice": {"remove": "A"},
    "auth.User": {"set_registration": "A"},
}
ON_MANY = {
    "auth.User": {"decide_many": "A", "set_owner_many": "A"},
    "judging.Job": {"rejudge_many": "ACJ", "prioritise_many": "AC", "cancel_many": "AC"},
    "judging.Submission": {"rejudge_many": "ACJ", "download_many": "ACJ"},
    "runners.Runner": {
        "approve_many": "AC",
        "retag_many": "AC",
        "pause_many": "AC",
        "resume_many": "AC",
        "revoke_many": "AC",
        "forget_many": "A",
    },
}
# Nobody could dispute these, so they need no reason, and an empty POST does them.
NO_QUESTION = {
    "judging.Job": {"give_back", "pause_and_return", "judge_given_up"},
    "judging.Lane": {"resume"},
    "judging.Problem": {"image_key"},
    "judging.Installation": {"reopen", "external_on", "external_off", "sweep_now", "test_alerts"},
    "runners.Runner": {
        "pause",
        "resume",
        "retag",
        "channel_key",
        "fleet_token",
        "forget",
        "forget_many",
        "pause_many",
        "resume_many",
        "retag_many",
    },
    "runners.Pool": {"choose_fallback", "give_back", "resume", "pause", "resume_pool"},
    "contests.Activity": {
        "retag",
        "give_back",
        "admit",
        "free_computers",
        "make_public",
        "open_practice",
        "change_versions",
        "newer_python",
    },
    "contests.Assignment": {"set_limit", "hide_output", "correct_guess", "answer_doubts", "judge_without_trial", "let_points_stand"},
    "contests.Round": {"retag", "remove"},
    "contests.Webhook": {"resume", "send_again", "give_up", "new_secret", "remove"},
    "contests.WebhookMessage": {"send_again", "give_up"},
    "judging.Toolchain": {"remove"},
}
ON_ALL = {"judging_job_prioritise_listed": "AC", "judging_submission_rejudge_listed": "ACJ", "judging_submission_sources": "ACJ"}
READS_SOURCES = "ACJ"
# The pages of a contest for classes: the method, and who may.
OF_A_CLASS = {
    "jury_write": ("GET", "AC"),
    "jury_write_draft": ("POST", "AC"),
    "jury_write_preview": ("POST", "AC"),
    "jury_write_upload": ("POST", "AC"),
    "jury_write_picture": ("GET", "AC"),
    "jury_edit": ("GET", "AC"),
    "jury_edit_draft": ("POST", "AC"),
    "jury_edit_preview": ("POST", "AC"),
    "jury_edit_upload": ("POST", "AC"),
    "jury_comment": ("POST", "ACJ"),
    "jury_comments_read": ("POST", "ACJ"),
    "jury_comment_remove": ("POST", "ACJ"),
    "jury_similar": ("GET", "ACJO"),
    "jury_compare_programs": ("POST", "ACJ"),
    "jury_similar_pair": ("GET", READS_SOURCES),
    "jury_progress": ("GET", "ACJO"),
    "jury_grade": ("POST", "AC"),
    "jury_grade_back": ("POST", "AC"),
    "jury_grades_csv": ("GET", "ACJO"),
    "jury_grades_xlsx": ("GET", "ACJO"),
    "jury_login_addresses": ("GET", "AC"),
}
SITE: dict[str, Any] = {page.model._meta.label: page for page in django_admin.site._registry.values()}


@pytest.fixture
def scene(judged):
    """One of everything that a page may show; the submission that was judged, and its source."""
    organization = OrganizationFactory()
    activity = ActivityFactory(organization=organization, slug="cup")
    routing.assign(RoundFactory(activity=activity), factories.work().problem, slug="A")
    source = factories.stored_file(b"x = 1")
    sent = factories.submission(factories.work(slug="sent"), source=source)
    some_message(ParticipantFactory(activity=activity))
    published = {"at": activity.created_at, "by": "user:1", "reason": "over", "document": '{"standings":[]}'}
    Publication.objects.create(activity=activity, number=1, **published)
    factories.pending_box()
    PoolFactory(name="hall-a")
    Toolchain.objects.create(title="Python 3.15")
    TOTPDevice.objects.create(user=StaffFactory(), name="phone")
    OperatorFactory(organization=organization)
    rejudging.begin([judged[1].row.submission], by="user:1", wanted=Wanted(reason="again"))
    Installation.read()
    return sent.submission, source.id


# The gate has the role to which most is refused.
@pytest.fixture(params=["O", *(pytest.param(role, marks=pytest.mark.exhaustive) for role in "ACJ")])
def role(request):
    """A letter of the table."""
    return request.param


@pytest.fixture
def client(role):
    """Return a browser of an operator in this role."""
    return logged_in(StaffFactory(password="secret", role=ROLES[role]))


def route(label, page, *args):
    return reverse(f"admin:{label.lower().replace('.', '_')}_{page}", args=args)


def row_of(label):
    return SITE[label].model._default_manager.first()


def act_address(label, act):
    """Return the address of an act: of a row, or of the list when the page offers it there."""
    of_none = act in SITE[label]._extract_action_names(SITE[label].actions_list)
    row = row_of(label)
    return None if row is None and not of_none else route(label, act, *([] if of_none else [row.pk]))


def state_of_things():
    """Return the rows that a GET and an act without a reason must not change."""
    connection.check_constraints()  # The fixtures' own ledger records wait for a commit.
    return (
        sorted(Job.objects.values_list("id", "state", "priority", "voided_at")),
        sorted(Runner.objects.values_list("id", "state", "tags")),
        list(Rejudging.objects.values_list("state", flat=True)),
        list(Installation.objects.values_list("level", "external_judging")),
        LedgerRecord.objects.count(),
        LogEntry.objects.count(),
    )


@pytest.mark.quick
def test_the_table_names_every_page_and_every_act():
    acts = {label: set(page._extract_action_names([*page.actions_list, *page.actions_detail])) for label, page in SITE.items()}

    assert set(PAGES) == set(SITE)
    assert {label: set(row) for label, row in ACTS.items()} == {label: names for label, names in acts.items() if names}
    assert {label: set(row) for label, row in ON_MANY.items()} == {
        label: set(bulk_action_names(page)) for label, page in SITE.items() if page.actions
    }
    assert {page.name for page in jury_routes_of("writing", "comments", "gradebook", "similarity").values()} <= set(OF_A_CLASS)


def test_the_pages_for_classes_are_refused_to_those_who_are_not_in_the_table(scene, client, role):
    patterns = {page.name: page.pattern for page in jury_routes()}
    wrong = {}
    for name, (method, who) in OF_A_CLASS.items():
        address = reverse(name, kwargs={key: NAMES.get(key, scene[0]) for key in patterns[name].converters})
        status = client.generic(method, address).status_code
        if (status == 403) is (role in who) or status == 405:
            wrong[name] = status

    assert wrong == {}


def test_pages_open_to_those_who_are_in_the_table(scene, client, role):
    wrong = {}
    for label, (see, add, _) in PAGES.items():
        row = row_of(label)
        asked = {"list": (see, route(label, "changelist")), "add": (add, route(label, "add"))}
        asked |= {"one": (see, route(label, "change", row.pk)), "history": (see, route(label, "history", row.pk))} if row else {}
        for name, (who, address) in asked.items():
            status = client.get(address, follow=name == "one").status_code
            if (status == 200) is not (role in who) or status not in {200, 403}:
                wrong[label, name] = status

    assert wrong == {}


def test_nobody_else_writes_through_a_form(scene, client, role):
    wrong = {}
    for label, (_, add, edit) in PAGES.items():
        row = row_of(label)
        asked = [(add, route(label, "add")), *([(edit, route(label, "change", row.pk))] if row else [])]
        for who, address in asked:
            status = client.post(address, {}).status_code
            if (status == 403) is not (role not in who):
                wrong[address] = status

    assert wrong == {}


def test_acts_ask_those_who_are_in_the_table_and_do_nothing_without_a_reason(scene, client, role):
    before, wrong = state_of_things(), {}
    for label, acts in ACTS.items():
        for act, who in acts.items():
            address = act_address(label, act)
            if address is None:
                continue
            found, right = [client.get(address).status_code], [200 if role in who else 403]
            if role not in who or act not in NO_QUESTION.get(label, ()):
                found.append(client.post(address, {}).status_code)
                right.append(422 if role in who else 403)
            if found != right:
                wrong[label, act] = found

    assert wrong == {}
    assert state_of_things() == before


def test_acts_on_many_ask_those_who_are_in_the_table_and_do_nothing_without_a_reason(scene, client, role):
    before, wrong = state_of_things(), {}
    for label, acts in ON_MANY.items():
        for act, who in acts.items():
            if act == "download_many":
                continue
            ticked = {"action": act, "_selected_action": [row_of(label).pk]}
            posts = [ticked]
            if role not in who or act not in NO_QUESTION.get(label, ()):
                posts.append(ticked | {"confirmed": "1"})
            for said in posts:
                answer = client.post(route(label, "changelist"), said)
                if ("1 chosen" in words(answer)) is not (role in who):
                    wrong[label, act] = answer.status_code

    assert wrong == {}
    assert state_of_things() == before


def test_acts_on_everything_listed_are_for_those_who_are_in_the_table(scene, client, role):
    found = {name: client.get(reverse(f"admin:{name}")).status_code for name in ON_ALL}
    posted = {name: client.post(reverse(f"admin:{name}"), {}).status_code for name in ON_ALL if name != "judging_submission_sources"}

    assert found == {name: 200 if role in who else 403 for name, who in ON_ALL.items()}
    assert posted == {name: 422 if role in ON_ALL[name] else 403 for name in posted}


def test_sources_are_read_by_those_who_read_sources(scene, client, role):
    address = reverse("admin:judging_submission_file", args=list(scene))

    ticked = client.post(route("judging.Submission", "changelist"), {"action": "download_many", "_selected_action": [scene[0]]})
    archive = ticked.get("Content-Type") == "application/zip"
    answer = client.get(address)
    answer.close()

    assert archive is (role in READS_SOURCES)
    assert (answer.status_code == 200) is (role in READS_SOURCES)


def test_every_role_sees_the_dashboard(client):
    assert [client.get(address).status_code for address in ("/admin/health/", "/admin/live/", "/admin/live/tempo/")] == [200, 200, 200]


def test_buttons_are_shown_to_those_alone_who_may_press_them(scene, client, role):
    wrong = {}
    for label, acts in ACTS.items():
        row = row_of(label)
        if row is None or role not in PAGES[label][0]:
            continue
        page = client.get(route(label, "change", row.pk), follow=True).content.decode()
        for act, who in acts.items():
            if act_address(label, act) in page and role not in who:
                wrong[label, act] = role

    assert wrong == {}

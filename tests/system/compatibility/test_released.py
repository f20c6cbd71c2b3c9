"""What a release offered to programs is still there. `released.txt` only grows: bring a missing name back as an alias."""

import os
import re
import subprocess
import sys
from types import SimpleNamespace
from uuid import uuid4

import pytest

from config.launch import PROJECT
from contests.site.patterns import filled
from contests.standings.compute import Cell, possible_points
from contests.visibility import latest_submissions
from judging import queue
from judging.notify import Poll
from judging.wake import Look
from runners.models import Pool, Runner
from tests import factories
from tests.support.reading import words
from tests.system.compatibility import surface

pytestmark = pytest.mark.quick

PROGRESS = "request POST /api/v1/runner/jobs/*/progress"
WITHOUT_DJANGO = (
    *("contests.importing.formats", "contests.standings", "judging.ledger.replay", "judging.replay"),
    *("judging.rows", "judging.rules", "queue_contract", "runners.agent", "tests.contract"),
)
WITHOUT_SETUP = (
    *("config.dev_postgres", "config.embedded", "config.front", "contests.access", "contests.tasks"),
    *("config.shared.admin.merging", "config.shared.admin.side_bar", "config.shared.apps", "config.shared.database"),
    *("config.shared.limit", "config.shared.pages.not_done", "config.shared.prepared", "config.shared.registry"),
    *("judging.feed", "judging.ledger.append", "judging.ledger.covered", "judging.ledger.feed"),
    *("judging.notify", "judging.sql", "judging.wake"),
)


def python(*arguments, **variables):
    return subprocess.check_output([sys.executable, *arguments], cwd=PROJECT, env=os.environ | variables, text=True)


def broken(released):
    """Yield what a program that was written against a release would miss."""
    today = surface.offered(surface.stored_imports())
    for name, members in released.items():
        if name not in today:
            yield name
            continue
        by_keyword = {re.sub(r"\d+:(\w+)", r"\1=", member) for member in today[name]}
        lost = members - today[name] - by_keyword
        if name.startswith("request "):
            # A request may demand less than it did, but not more.
            lost = {member for member in lost if not member.endswith("!")}
            lost |= newly_required(today[name], members)
        yield from (f"{name} {member}" for member in sorted(lost))


def newly_required(today, released):
    """Leave out the members of an object that no older program sends."""
    known = {"", *released}
    return {member for member in today - released if member.endswith("!") and member.rpartition(".")[0] in known}


@pytest.mark.gate
def test_no_route_field_type_command_flag_variable_or_import_has_disappeared(monkeypatch):
    monkeypatch.chdir(PROJECT)
    released = surface.stored() | {"import judging.queue:never_there": set()}
    released["command manage.py audit"].add("--never-there")
    released[PROGRESS] ^= {"leaseToken!", "tests:string"}

    assert set(broken(released)) == {
        "command manage.py audit --never-there",
        "import judging.queue:never_there",
        f"{PROGRESS} leaseToken!",
        f"{PROGRESS} tests:string",
    }


@pytest.mark.gate
def test_the_imports_that_worked_without_setting_django_up_still_do():
    def released_in(modules):
        return [name for name in surface.stored_imports() if name.partition(":")[0].startswith(modules)]

    code = f"""import pkgutil, sys
list(map(pkgutil.resolve_name, {released_in(WITHOUT_DJANGO)}))
print("django" in sys.modules)
list(map(pkgutil.resolve_name, {released_in(WITHOUT_SETUP)}))
from django.conf import settings
print(settings.configured)"""

    assert python("-c", code, DJANGO_SETTINGS_MODULE="").split() == ["False", "False"]


def test_the_manuals_public_modules_are_those_with_released_or_joining_names():
    page = (PROJECT / "docs/reference/python.md").read_text()
    table = page.partition("## Find a module")[2].partition("##")[0]
    named = set(re.findall(r"`((?:config|contests|judging|runners|queue_contract)\.[\w.]+)`", table))
    joining = {name.partition(":")[0] for name in surface.JOINING}
    released = {name.partition(":")[0] for name in surface.stored_imports()}

    assert joining <= named <= joining | released
    assert len(list(surface.imports(surface.JOINING))) == len(surface.JOINING)
    assert "judging.queue" in named


def test_the_replay_runs_under_its_earlier_name_with_python_alone():
    assert "--anchor" in python("-S", "-m", "judging.replay", "--help")


def test_the_variables_of_the_first_release_reach_their_settings():
    given = {"DB_LOCK_MS": 19000, "DB_IDLE_MS": 7000, "DB_POOL_MAX": 9, "DB_POOL_MIN": 4, "DB_POOL_WAIT": 3}
    given |= {"JSON_BODY_BYTES": 999, "OPERATOR_SESSION_HOURS": 2, "TAG_LENGTH": 10, "VERDICT_LENGTH": 20}
    code = """from config.settings import *
options = DATABASES["default"]["OPTIONS"]
print(options["pool"]["min_size"], options["pool"]["timeout"], DATABASE_CALL_SECONDS, JSON_BODY_BYTES, OPERATOR_SESSION)
print(LIMITS.tag_length, LIMITS.verdict_length, options["options"])"""

    told = python("-c", code, **{f"ASSIZE_{name}": str(value) for name, value in given.items()}).split()

    assert told[:7] == ["4", "3", "20.0", "999", "2:00:00", "10", "20"]
    assert {"lock_timeout=19000", "idle_in_transaction_session_timeout=7000"} <= set(told)


@pytest.mark.gate
@pytest.mark.django_db(transaction=True)
def test_a_runner_registers_with_any_readable_tags_and_gets_their_work(client):
    tags = ["c++", "größe", "python 3.12", "room/2", "<b>"]
    body = {"publicKey": "A" * 42 + "E=", "name": "judge-1", "problemTypes": [factories.STANDARD_IO], "tags": tags}
    job = factories.submission(factories.work(pools=("python 3.12",))).job
    admin = factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))

    assert client.post("/api/v1/runner/register", body, content_type="application/json").status_code == 200

    runner = Runner.objects.get(tags=tags)
    queue.approve(runner.id)
    assert queue.claim(runner.id).row.id == job
    for page in ("/admin/runners/pool/", f"/admin/runners/runner/{runner.id}/change/"):
        assert all(tag in words(admin.get(page)) for tag in tags), page


def test_a_report_takes_its_fields_in_the_order_of_either_release():
    failure, accepted = queue.Report(infrastructure_failure=True, failure_reason="disk full"), queue.Report(verdict="Accepted", score=1.0)

    assert [queue.Report(*fields) for fields in [(True, "disk full"), (True, False, "disk full")]] == [failure] * 2
    assert [queue.Report(*fields, score=1.0) for fields in [(False, "", "Accepted"), (False, False, "", "Accepted")]] == [accepted] * 2


def test_a_look_takes_a_handout_and_finds_the_servers_poll():
    handout, poll = (uuid4(), uuid4()), Poll()

    assert Look(handout=handout).delivery == Look(None, None, None, handout).handout == handout
    assert Look.of({"asgi.scope": {"assize.poll": poll}}) is poll


@pytest.mark.django_db
def test_the_addresses_of_lockouts_lead_to_the_accounts():
    admin = factories.logged_in(factories.UserFactory(superuser=True))

    for address in ("/admin/axes/", "/admin/axes/accessattempt/7/change/"):
        page = admin.get(address, follow=True)
        assert (page.status_code, page.redirect_chain) == (200, [("/admin/auth/user/", 302)])


def test_a_pool_takes_and_tells_its_sizes_in_bytes():
    pool = Pool(memory_bytes=2**31, disk_bytes=1)

    assert (pool.memory_mib, pool.disk_bytes) == (2048, 2**20)


def test_a_teams_latest_submissions_come_newest_first(cup):
    cup.sent(cup.otters)
    newest = cup.sent(cup.otters)
    cup.sent(cup.ravens)

    found = latest_submissions(cup.otters, cup.activity.timetable(cup.otters.id), count=1)

    assert [sent.id for sent in found] == [newest.id]


def test_a_filled_template_is_escaped_and_has_no_indentation(settings, tmp_path):
    settings.TEMPLATES = [settings.TEMPLATES[0] | {"DIRS": [tmp_path]}]
    (tmp_path / "cell.html").write_text("<td>\n  {{ name }}{{ tries }}\n</td>\n")

    assert filled("cell.html", None, {"name": "<b>", "tries": None}) == "<td>\n&lt;b&gt;\n</td>"


def test_the_possible_points_leave_out_an_excused_problem():
    problems = [SimpleNamespace(id=name, worth=worth) for name, worth in {"A": 100, "B": 50, "C": None}.items()]
    row = SimpleNamespace(cells={"A": Cell(), "B": Cell(is_excused=True), "C": Cell()})

    assert possible_points(problems[:2], row) == 100
    assert possible_points(problems, row) is None

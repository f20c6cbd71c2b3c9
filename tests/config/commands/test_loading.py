"""A new process imports only what it uses, and still finds all that it needs."""

import os
import subprocess
import sys
from urllib.parse import urlsplit

import pytest
from django.db import connection

from config.launcher.launch import PROJECT
from runners.agent.packages.formats import KINDS
from runners.agent.problem_types import PACKAGE_TYPES
from tests.support.harness.own_site import NO_ENV_FILE
from tests.support.jobs.fleets import Fleet

REAP = """
import sys
from config.__main__ import main
main()
unused = {"procrastinate", "prometheus_client", "rich", "runners.agent.packages.icpc.package"}
assert not unused & sys.modules.keys(), unused & sys.modules.keys()
# A sweep that defers a task sets the library up.
from contests.tasks.library import app
app()
print(*sys.modules)
"""
AS_A_COMMAND = """
import django
from config.launcher.command_line import CommandLine
CommandLine(["assize", "reap"])
django.setup()
"""
CHECK = """
from django.contrib import admin
from django.core import checks
admin.ModelAdmin.save_as = "no boolean"
print(*{error.id for error in checks.run_checks(tags=["admin"])})
"""
PAGES = """
import config.urls
from django.contrib import admin
print(sorted(str(type(pages).__mro__) for pages in admin.site._registry.values()))
"""
ORDER = f"""{PAGES}
import re
from config.shared.registry import PANELS, PERIODIC
print(re.sub(" at 0x[0-9a-f]+", "", str([*PERIODIC, *PANELS])))
"""
COUNTS = """
from config.shared.registry import PANELS, PERIODIC
from judging.ledger.covered import TABLES
print(len(list(PERIODIC)), len(TABLES))
assert list(PANELS)
print(len(list(PERIODIC)), len(TABLES))
"""


def python(code, *arguments, environment=None):
    command = [sys.executable, "-c", code, *arguments]
    return subprocess.check_output(
        command,
        cwd=PROJECT,
        env=environment,
        stderr=subprocess.STDOUT,
        text=True,
    )


def after_setup(code):
    """Run the code in a process that has started as a command's does."""
    environment = os.environ | {"DJANGO_SETTINGS_MODULE": "config.settings"}
    return python(f"{AS_A_COMMAND}{code}", environment=environment)


@pytest.mark.exhaustive
def test_reap_in_production_prints_one_line_and_imports_no_pages(transactional_db, tmp_path):
    # Only with a fleet does the reaper ask which pools await work.
    Fleet.add("cloud")
    server = urlsplit(os.environ["DATABASE_URL"])
    database = connection.settings_dict["NAME"]
    production = {
        "DATABASE_URL": f"{server.scheme}://{server.netloc}/{database}?{server.query}",
        "ASSIZE_SECRET_KEY": "k" * 20 + "0123456789-abcdefghijklmnopqrstuvwxyz",
        "ASSIZE_HOSTS": "judge.example",
        "ASSIZE_DATA": str(tmp_path),
    }
    inherited = {name: value for name, value in os.environ.items() if "ASSIZE_" not in name}

    *said, modules = python(REAP, "reap", environment=inherited | NO_ENV_FILE | production).splitlines()

    assert said == ["Nothing to do"]
    heavy = {"contests.admin", "judging.admin", "unfold.admin", "openpyxl", "pypdf"}
    assert heavy & set(modules.split()) == set()


@pytest.mark.exhaustive
def test_the_shell_has_the_admins_pages():
    code = "from django.contrib import admin; print(admin.site.is_registered(Runner))"

    assert python("from config.__main__ import main; main()", "shell", "-c", code).split()[-1] == "True"


@pytest.mark.exhaustive
def test_a_script_gets_the_pages_and_hooks_in_a_commands_order():
    environment = os.environ | {"DJANGO_SETTINGS_MODULE": "config.settings"}

    assert python(f"import django\ndjango.setup(){ORDER}", environment=environment) == after_setup(ORDER)


@pytest.mark.exhaustive
def test_the_admins_checks_see_its_pages():
    assert "admin.E101" in after_setup(CHECK)


@pytest.mark.exhaustive
def test_the_admin_has_the_same_pages_if_a_command_imports_ours_first():
    assert after_setup(f"import contests.admin{PAGES}") == after_setup(PAGES)


@pytest.mark.exhaustive
def test_periodic_work_and_audited_tables_are_complete_without_the_hooks():
    before, after = after_setup(COUNTS).splitlines()

    assert before == after


@pytest.mark.exhaustive
def test_the_types_of_packages_are_those_of_the_readers():
    assert tuple(KINDS) == PACKAGE_TYPES

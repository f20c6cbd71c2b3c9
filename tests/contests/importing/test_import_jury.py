"""`import_jury` makes the jury's accounts, and never raises the rights of an existing one."""

import io
import json

import pytest
from django.contrib.auth.models import User
from django.core.management import CommandError, call_command
from django.test import Client

from contests.visibility.lookups import organization_of

pytestmark = pytest.mark.quick

PASSWORD = "long and unusual 47"


@pytest.fixture
def run(cup, tmp_path):
    def imported(**accounts):
        path, out = tmp_path / "accounts.json", io.StringIO()
        path.write_text(json.dumps([{"username": name, "type": "judge", "password": PASSWORD} | more for name, more in accounts.items()]))
        call_command("import_jury", "cup", path, stdout=out)
        return out.getvalue()

    return imported


def test_judges_and_admins_get_limited_roles(cup, run, settings):
    settings.OPERATOR_2FA = True
    output = run(judge1={}, admin1={"type": "admin", "password": "admin"}, ravens={}, cds={"type": "analyst"}, team1={"type": "team"})

    admin, judge = User.objects.filter(is_staff=True).order_by("username")
    assert [user.groups.get().name for user in (admin, judge)] == ["contest operator", "judge"]
    assert organization_of(admin) == organization_of(judge) == cup.activity.organization_id
    assert judge.check_password(PASSWORD)
    assert admin.check_password(output.splitlines()[1].split()[-1])
    assert PASSWORD not in output
    assert all(line in output for line in ("ravens: exists already", "cds: left out", "operator_otp"))
    client = Client()
    client.post("/admin/login/", {"username": "judge1", "password": PASSWORD})
    assert client.get("/admin/contest/cup/").status_code == 302


@pytest.mark.gate
def test_a_password_that_repeats_the_login_or_the_name_is_replaced(run):
    output = run(marmaduke_quill={"password": "marmaduke_quill"}, judge2={"name": "Philippa Heron", "password": "Philippa Heron"})

    assert output.count("Its password was missing or weak.") == 2
    assert not User.objects.get(username="marmaduke_quill").check_password("marmaduke_quill")
    assert not User.objects.get(username="judge2").check_password("Philippa Heron")


def test_one_bad_account_leaves_nothing_behind(run):
    for fault in ({"username": ""}, {"username": "two words"}, {"name": "x" * 200}):
        with pytest.raises(CommandError, match="No account was made"):
            run(judge1={}, judge2=fault)
    assert not User.objects.filter(is_staff=True).exists()

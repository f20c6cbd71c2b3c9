"""Django's own commands work as usual, or give their true reason."""

import pytest

from config import dev_postgres
from config.launcher.command_line import LEDGER_GUARDS
from tests.support.servers.standalone import standalone

SUBMIT = "from tests import factories; factories.submission()"


def succeeds(site, *arguments):
    done = site.run(*arguments)
    assert done.returncode == 0, done.stderr
    return done


def refusal(site, *arguments):
    done = site.run(*arguments)
    assert done.returncode == 1, done.stdout
    assert ("Traceback" in done.stderr) == ("--traceback" in arguments), done.stderr
    return done.stderr


@pytest.fixture
def site():
    with standalone() as made:
        succeeds(made, "migrate")
        dev_postgres.ensure(made.data / "postgres")
        yield made
        dev_postgres.release(made.data / "postgres")


# One test, because each way through the migrations takes long.
@pytest.mark.exhaustive
@pytest.mark.timeout(1500)
def test_an_empty_site_migrates_to_zero_and_back_and_a_used_one_keeps_its_ledger(site, tmp_path):
    for app in ("contests", "runners"):
        assert f"Unapplying {app}.0001_initial... OK" in succeeds(site, "migrate", app, "zero").stdout
    assert "UndefinedTable" in refusal(site, "prune", "--traceback")
    succeeds(site, "migrate")
    succeeds(site, "shell", "-c", SUBMIT)

    everything, runners = tmp_path / "all.json", tmp_path / "runners.json"
    assert LEDGER_GUARDS in succeeds(site, "dumpdata", "-o", everything).stderr
    assert LEDGER_GUARDS in refusal(site, "loaddata", everything)
    assert LEDGER_GUARDS in refusal(site, "flush", "--no-input")
    assert "The ledger has records" in refusal(site, "migrate", "judging", "zero")

    succeeds(site, "dumpdata", "runners", "-o", runners)
    succeeds(site, "loaddata", runners)
    succeeds(site, "audit")

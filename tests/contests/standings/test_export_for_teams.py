"""The ledger that the manual tells organizers to hand to a team."""

import re

from django.conf import settings
from django.core.management import call_command

from contests import publishing
from contests.models import Override, Publication
from contests.standings import __main__ as standings
from judging.ledger.audit import audit
from tests import factories
from tests.support.scenes.contests import participant, program
from tests.support.scenes.houses import House


def test_the_manual_s_command_exports_one_contest_and_that_is_enough_to_check_it(contest, tmp_path, monkeypatch):
    House("theirs", factories.box())
    assert participant(contest, "otters").post(contest.sending, **program()).status_code == 201
    audit()
    publishing.publish(contest.activity.id, by="user:1", reason="over", despite=list(Override))
    monkeypatch.chdir(tmp_path)
    (tmp_path / "cup.json").write_text(Publication.objects.get(activity=contest.activity).document)
    manual = (settings.BASE_DIR / "docs/contest/check-results.md").read_text()
    [arguments] = re.findall(r"`assize audit ([^`]*--export[^`]*)`", manual)

    call_command("audit", *arguments.replace("SLUG", contest.activity.slug).split())

    assert "theirs" not in (tmp_path / "ledger.jsonl").read_text()
    assert standings.main(["cup.json", "ledger.jsonl"]) == 0

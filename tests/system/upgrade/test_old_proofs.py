"""What a release published is proved by the ledger that today's server hands out, and its anchor is compared."""

import json

import pytest
from django.contrib.auth.models import User
from django.core.management import call_command

from contests.models import Publication
from contests.publishing.proof import write_ledger
from contests.standings import __main__ as standings
from contests.submissions.erase import erase_participant
from tests.support.scenes.checker import publish, seal_again
from tests.support.scenes.contests import logged_in
from tests.support.servers.releases import FIRST, THIRD

PARTLY_EQUAL = 3


@pytest.mark.django_db(transaction=True)
def test_each_publication_is_equal_to_its_download_and_to_an_export_after_a_team_was_erased(upgraded_site, release, tmp_path, capsys):
    jury = logged_in(User.objects.create_superuser("auditor"))
    results, download, export = (tmp_path / name for name in ("results", "download", "export"))
    for publication in Publication.objects.all():
        results.write_text(publication.document)
        erase_participant(json.loads(publication.document)["results"][0]["participant"], by="user:1", reason="asked for it")
        download.write_bytes(jury.get(f"/admin/contests/publication/{publication.id}/ledger.jsonl").getvalue())
        call_command("audit", activity=publication.activity.slug, export=export)
        capsys.readouterr()

        assert standings.main([str(results), str(download)]) == 0
        said = capsys.readouterr()
        assert (said.out.startswith("equal: "), said.err) == (True, "")
        # Only the download has the reports that prove the points of subtasks. Results from 0.3.1 on demand them.
        needs_reports = publication.activity.slug == "olympiad" and release.name != THIRD
        assert standings.main([str(results), str(export)]) == (PARTLY_EQUAL if needs_reports else 0)


@pytest.mark.django_db(transaction=True)
def test_the_ledger_of_a_later_publication_proves_the_release_s_too(upgraded_site, release, tmp_path):
    old = Publication.objects.get(activity__slug="final")
    publish(old.activity)
    with (tmp_path / "ledger").open("w", encoding="utf-8") as stream:
        write_ledger(Publication.objects.get(activity=old.activity, number=2), stream, with_reports=False)

    assert standings.main([str(release.folder / "results.json"), str(tmp_path / "ledger")]) == 0


def test_an_export_without_one_of_the_anchored_threads_is_not_equal(release, tmp_path, capsys):
    results, ledger = release.folder / "results.json", tmp_path / "ledger.jsonl"
    ledger.write_bytes((release.folder / "ledger.jsonl").read_bytes())
    # No result names the deleted submission, so only the anchor can miss its thread.
    lines = map(json.loads, ledger.read_text().splitlines())
    deleted = next(line["thread"] for line in lines if line.get("type") == "delete_marked")
    assert standings.main([str(results), str(ledger)]) == 0
    assert capsys.readouterr().out.startswith("equal: ")
    seal_again(ledger, lambda line: line["thread"] != deleted and line)

    standings.main([str(results), str(ledger)])

    # The first release's export of a whole site does not say which lanes a contest has.
    assert capsys.readouterr().out.startswith("partly equal: " if release.name == FIRST else "different: the ledger's records")

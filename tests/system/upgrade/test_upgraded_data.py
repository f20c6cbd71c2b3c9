"""After `migrate` or `restore`, everything that a release stored works as before."""

import base64
import io
import json

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from django.contrib.auth.models import User
from django.contrib.sessions.models import Session
from django.core.files.storage import default_storage
from django.core.management import call_command
from django.test import Client

from contests import publishing
from contests.models import Publication
from contests.standings import __main__ as standings
from judging import queue, rejudging
from judging.files.presence import MARKER, why_away
from judging.ledger.audit import audit
from judging.ledger.audit.explain import history_of
from judging.ledger.replay import Divergence, replay
from judging.ledger.replay.export_file import read_anchors
from judging.models import AuditResult, Job, Rejudging, StorageMarker, Submission
from runners import channel_keys
from runners.agent.running import RUN_TYPE
from runners.models import Pool
from tests.support.jobs.ledger import damage, diverged, records
from tests.support.pages.reading import words
from tests.support.scenes.contests import API, logged_in, program
from tests.support.servers.releases import (
    BACKUPS,
    FIFTH,
    FIRST,
    FOURTH,
    RELEASES,
    TENTH,
    THIRD,
    THIRD_BACKUP,
    oldest_and_newest_in_gate,
    rows,
    schema,
)

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.usefixtures("upgraded_site")]


def post(client, path, **document):
    answer = client.post(f"{API}/{path}", document, content_type="application/json")
    assert answer.status_code == 200, answer.content
    return answer.json()


def final_results():
    return Publication.objects.get(activity__slug="final")


def assert_anchored(text):
    anchors = read_anchors(io.StringIO(text))
    outcome = audit(anchors=anchors)
    assert outcome.result == AuditResult.EQUAL, outcome.words
    assert outcome.anchors == len(anchors) > 0


def test_the_schema_is_that_of_a_fresh_database_and_a_second_migrate_changes_nothing(fresh_schema):
    assert schema() == fresh_schema
    before = rows()

    call_command("migrate", verbosity=0)

    assert rows() == before


@pytest.mark.each_user
def test_the_audit_meets_the_old_anchors_and_still_sees_damage(release):
    assert_anchored((release.folder / "anchor.jsonl").read_text())
    assert_anchored(final_results().anchor)

    damage("UPDATE judging_submission SET created_at = created_at - interval '1 hour' WHERE id = %s", release.rejudged)

    assert diverged().difference.column == "submission.created_at"


@oldest_and_newest_in_gate(*RELEASES, *BACKUPS)
def test_the_site_finds_its_storage_and_marks_it():
    assert why_away() is None
    with default_storage.open(MARKER) as marker:
        assert marker.read().decode().strip() == StorageMarker.objects.get().text


@oldest_and_newest_in_gate(*RELEASES, *BACKUPS)
def test_old_passwords_and_keys_work(release, client):
    post(client, "identity/login", email="red", password=release.password)
    assert User.objects.get(username="red").password.startswith("argon2")

    nonce = post(Client(), "runner/auth/challenge", fingerprint=release.fingerprint)["nonce"]
    signature = base64.b64encode(Ed25519PrivateKey.from_private_bytes(bytes.fromhex(release.private_key)).sign(nonce.encode()))
    assert post(Client(), "runner/auth/token", fingerprint=release.fingerprint, nonce=nonce, signature=signature.decode())["token"]
    assert str(channel_keys.caller(release.channel_key, "container").runner) == release.channel_runner
    assert Pool.objects.get(name="large").memory_mib == 4096


@oldest_and_newest_in_gate(*RELEASES, *BACKUPS)
def test_the_running_contest_goes_on(release):
    runner, team = Client(headers={"Authorization": f"Bearer {release.bearer}"}), Client()
    if release.from_backup and release.name not in {THIRD, FOURTH, FIFTH}:
        # From 0.5.0 on, a backup holds no session.
        assert not Session.objects.exists()
        post(team, "identity/login", email="green", password=release.password)
    else:
        team.cookies["sessionid"] = release.session
    sending = f"{API}/activities/running/problems/A/submissions"
    assert team.post(sending, **program(b"print(4)\n"), headers={"Idempotency-Key": "once"}).json()["id"] == release.waiting
    assert team.post(sending, **program(b"print(5)\n")).status_code == 201

    post(runner, f"runner/jobs/{release.held}/report", leaseToken=release.lease_token, verdict="Accepted")
    for source in (b"print(4)\n", b"print(5)\n"):
        job = post(runner, "runner/jobs/claim")
        assert runner.get(f"{API}/runner/files/{job['files'][0]['fileId']}").getvalue() == source
        post(runner, f"runner/jobs/{job['jobId']}/report", leaseToken=job["leaseToken"], verdict="Accepted")
    on_hold = Rejudging.objects.get(id=release.on_hold)
    # Some releases were stored with the queue's clock in the past, so their later submissions seem to have been passed over.
    lane = on_hold.items.get().submission.lane
    is_whole = Submission.objects.filter(lane=lane, created_at__lt=on_hold.created_at).count() == 1
    # From 0.9.0 on, the release has stored that itself.
    assert on_hold.whole_lanes == [lane.id] * (is_whole or release.name in RELEASES[RELEASES.index(TENTH) :])
    rejudging.apply(on_hold.id, by="user:1")

    assert [row["verdict"] for row in team.get(f"{API}/activities/running/submissions").json()["submissions"]] == ["Accepted"] * 4
    assert_anchored((release.folder / "anchor.jsonl").read_text())


@oldest_and_newest_in_gate(*RELEASES, *BACKUPS)
def test_published_results_check_against_a_new_export_unless_one_is_left_out(release, tmp_path):
    honest, shorter = release.folder / "results.json", tmp_path / "results.json"
    document = json.loads(honest.read_bytes())
    shorter.write_text(json.dumps(document | {"results": document["results"][1:]}))
    call_command("audit", export=tmp_path / "ledger")

    assert [standings.main([str(file), str(tmp_path / "ledger")]) for file in (honest, shorter)] == [0, 1]


@oldest_and_newest_in_gate(*RELEASES, *BACKUPS)
def test_published_results_count_until_they_change_and_can_be_published_again(release, tmp_path):
    old, team = final_results(), logged_in(User.objects.get(username="red"))
    assert team.get(f"{API}/activities/final/publications/1").content == (release.folder / "results.json").read_bytes()
    assert publishing.superseded(old) == ""

    excluded = Submission.objects.get(lane__problem__slug="final", excluded_at__isnull=False)
    queue.delete_submission(excluded.id, by="user:1", reason="a copy")
    assert publishing.superseded(old) == "superseded by changes since"
    call_command("audit", export=tmp_path / "ledger")
    new = publishing.publish(old.activity_id, by="user:1", reason="corrected")

    assert [(row["name"], row["solved"]) for row in json.loads(new.document)["standings"]] == [("red", 1), ("blue", 0)]
    (tmp_path / "results").write_text(new.document)
    assert standings.main([str(tmp_path / "results"), str(tmp_path / "ledger")]) == 0


# A backup has the rows of its release's database, and each job's page takes time.
@oldest_and_newest_in_gate(*RELEASES, THIRD_BACKUP)
def test_the_pages_show_old_data(release):
    director, team = (logged_in(User.objects.get(username=name)) for name in ("director", "red"))
    of_teams = ["/", "/contests/final", "/contests/final/scoreboard", f"/contests/final/submissions/{release.rejudged}"]
    of_jury = ["/admin/", f"/admin/contests/publication/{final_results().id}/"]
    # The studio repeats the workshop's jobs.
    jobs = Job.objects.exclude(submission__lane__assignment__round__activity__slug="studio")
    of_jury += [f"/admin/judging/job/{job.id}/" for job in jobs]

    assert [page for page in of_teams if team.get(page, follow=True).status_code != 200] == []
    assert [page for page in of_jury if director.get(page, follow=True).status_code != 200] == []
    assert ("without a ranking" in words(director.get(of_jury[1], follow=True))) is (release.name == FIRST)
    history = " ".join(history_of(Submission.objects.filter(thread__key="one").first().thread_id))
    assert "The lease was undone" in history
    assert "Its leases are used up" in history


@pytest.mark.parametrize("release", [FIRST], indirect=True)
def test_a_second_upgrade_record_cannot_move_a_job(release):
    told = records(Job.objects.get(id=release.held).thread_id)
    last = [record for record in told if record.type == "upgraded"][-1]
    again = last._replace(n=len(told) + 1, at=told[-1].at, data=last.data | {"places": dict.fromkeys(last.data["places"], 0)})

    with pytest.raises(Divergence, match="upgraded twice"):
        replay(again.thread, [*told, again._replace(hash=again.chained(told[-1].hash))])


@oldest_and_newest_in_gate(*RELEASES, *BACKUPS)
def test_a_job_that_the_release_pruned_can_be_restored():
    pruned = Submission.objects.exclude(lane__problem_type=RUN_TYPE).get(jobs=None)

    assert queue.restore(lanes=[pruned.lane_id]) == 1
    assert pruned.jobs.get().finished_at is not None
    assert audit().result == AuditResult.EQUAL

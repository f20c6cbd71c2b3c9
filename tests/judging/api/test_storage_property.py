"""Whatever happens to the storages of two servers, no job is given up, and the right storage brings every verdict that it can."""

import io
import random
import shutil
from contextlib import suppress

import pytest
from django.core.management import call_command

from judging import files
from judging.alerts.current import current_alerts
from judging.alerts.watch import check_storage
from judging.errors import StorageUnavailable
from judging.files import blob_name, presence
from judging.ledger.audit import audit
from judging.models import AuditResult, Job, Result
from tests import factories
from tests.support.servers.operating import store_in

SERVERS = ("first", "second")
PACKAGE = b"PK package"
FOREIGN_ID = "0123\n"
QUICK_STEPS, MANY_STEPS = 24, 120
HISTORIES = [
    *((seed, QUICK_STEPS) for seed in range(4)),
    *(pytest.param(seed, MANY_STEPS, marks=pytest.mark.exhaustive) for seed in range(4, 10)),
]


class Site:
    """Two servers in one process. Each has one of the folders mounted, at first the right one."""

    def __init__(self, root, settings, api):
        self.root, self.settings, self.api = root, settings, api
        self.mounts = dict.fromkeys(SERVERS, "right")
        self.known = dict.fromkeys(SERVERS, presence.Known())
        self.server = "first"
        self.sent = {}
        self.at("first")
        self.work = factories.work(package=files.store([PACKAGE], name="package.zip", most_bytes=100))
        # The other site has judged the same example.
        shutil.copytree(root / "right", root / "foreign")
        (root / "foreign" / presence.MARKER).write_text(FOREIGN_ID)
        self.copy()
        self.adopted = set()

    def at(self, server):
        self.known[self.server] = presence._known
        self.server, presence._known = server, self.known[server]
        store_in(self.settings, self.root / self.mounts[server])
        self.settings.DATA_DIR = self.root / server

    def mount(self, folder):
        self.mounts[self.server] = folder
        self.at(self.server)

    def copy(self):
        shutil.copytree(self.root / "right", self.root / "older", dirs_exist_ok=True)

    def adopt(self):
        call_command("adopt_storage", stdout=io.StringIO())
        self.adopted.add(self.mounts[self.server])

    def submit(self):
        with suppress(StorageUnavailable):
            source = files.store([b"print(%d)" % len(self.sent)], name="a.py", most_bytes=100)
            self.sent[factories.submission(self.work, source=source).job] = blob_name(source.sha256)

    def judge(self, through):
        """Claim here, and do the rest at another server, as a runner that reports each failed download at once."""
        claimed = self.api.post("runner/jobs/claim", {})
        if claimed.status_code != 200:
            return False
        job = claimed.json()
        self.at(through)
        answers = [self.api.get(f"runner/files/{file}") for file in (job["files"][0]["fileId"], job["packageFileId"])]
        has_files = all(answer.status_code == 200 for answer in answers)
        said = {"verdict": "Accepted"} if has_files else {"infrastructureFailure": True, "failureReason": "no file"}
        self.api.post(f"runner/jobs/{job['jobId']}/report", {"leaseToken": job["leaseToken"], **said})
        return True

    def check_all(self):
        for server in SERVERS:
            self.at(server)
            check_storage()

    def drain(self):
        """Return how many jobs were handed out."""
        self.check_all()
        return sum(self.judge(self.server) for _ in range(len(self.sent) + 1))

    def assert_promise(self):
        assert not Job.objects.exclude(state__in=["queued", "completed"]).exists()
        if "foreign" not in self.adopted:
            assert (self.root / "foreign" / presence.MARKER).read_text() == FOREIGN_ID

    def assert_recovery(self):
        self.assert_promise()
        for server in SERVERS:
            self.at(server)
            self.mount("right")
        if self.adopted - {"right"}:
            self.adopt()
        self.drain()

        assert self.drain() == 0
        self.assert_promise()
        waiting = set(Job.objects.filter(state="queued").values_list("id", flat=True))
        assert not [job for job in waiting if (self.root / "right" / self.sent[job]).exists()]
        assert sorted(Result.objects.values_list("job", flat=True)) == sorted(self.sent.keys() - waiting)
        alerts = [alert for alert in current_alerts() if alert.kind.name == "missing-files"]
        assert [int(alert.headline.split()[0]) for alert in alerts] == ([len(waiting)] if waiting else [])
        assert not waiting or min(self.sent[job] for job in waiting) in alerts[0].cause
        assert audit().result == AuditResult.EQUAL


@pytest.fixture
def site(tmp_path, settings, api, transactional_db, monkeypatch):
    monkeypatch.setattr("builtins.input", lambda _: "yes")
    return Site(tmp_path, settings, api)


@pytest.mark.parametrize(("seed", "length"), HISTORIES)
def test_no_fault_of_the_storages_costs_a_submission(site, clock, seed, length):
    dice = random.Random(seed)
    steps = {
        site.submit: 6,
        lambda: site.judge(dice.choice(SERVERS)): 5,
        lambda: site.mount(dice.choice(["right", "right", "older", "older", "bare", "foreign"])): 4,
        check_storage: 3,
        lambda: clock.forward(seconds=40): 1,
        site.copy: 0.5,
        site.adopt: 0.5,
    }
    for step in dice.choices(list(steps), list(steps.values()), k=length):
        site.at(dice.choice(SERVERS))
        step()
        site.assert_promise()

    site.assert_recovery()


def test_two_servers_with_copies_of_the_marker_give_up_nothing_and_nothing_goes_round(site):
    site.submit()
    site.at("second")
    site.mount("older")
    site.judge("second")
    site.assert_promise()

    assert site.drain() == 0
    site.assert_recovery()


def test_the_folder_of_another_site_with_the_same_oldest_file_is_not_taken_over(site):
    site.submit()
    site.mount("foreign")
    check_storage()
    site.judge("first")

    site.assert_recovery()


def test_a_mistaken_adoption_loses_nothing_and_the_next_outage_is_noticed(site):
    site.submit()
    site.mount("bare")
    site.adopt()
    site.judge("first")
    site.submit()
    site.assert_recovery()

    site.mount("bare")

    assert presence.why_away() == presence.FOREIGN

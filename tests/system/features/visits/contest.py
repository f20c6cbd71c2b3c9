"""Play a contest from its first submission to erasing its team, and print the routes that were opened."""

import re

import django

django.setup()

from django.core.management import call_command
from django.http import QueryDict
from django.test import Client

from config.shared.database import database_now
from contests.models import Activity, Participant
from contests.site.live.subscription import Reader, Subscription
from contests.site.live.watch import ContestWatch
from contests.submissions.erase import erase_participant
from contests.visibility.access import Role
from tests import factories
from tests.system.features.visits.crawling import crawl
from tests.system.features.visits.cup import team_in_a_contest

team = team_in_a_contest()
browser, runner = factories.logged_in(team.user), factories.box()
jury = factories.logged_in(factories.UserFactory(superuser=True))

key = re.search(r'name="key" value="([^"]+)"', browser.get("/contests/cup").content.decode())[1]
sent = browser.post("/contests/cup/submit", {"key": key, "problem": "A", "language": "python3", "code": "print(1)\n"})
assert sent.status_code == 302, sent.content

job = Client().post("/api/v1/runner/jobs/claim", {}, "application/json", headers=runner.bearer).json()
report = {"leaseToken": job["leaseToken"], "verdict": "Accepted"}
assert Client().post(f"/api/v1/runner/jobs/{job['jobId']}/report", report, "application/json", headers=runner.bearer).status_code == 200
assert "A, solved at minute 60, first to solve" in Client().get("/contests/cup/scoreboard").content.decode()

open_page = Subscription.of(Reader(Role.TEAM, str(team.id), team.user_id), QueryDict("kind=contest"))
streamed = ContestWatch("cup").poll([open_page], urgent=[open_page], is_regular=True).pages[open_page]
assert "1 solved" in streamed.parts["place"]

opened = crawl(browser, "/") | crawl(jury, "/admin/")
Activity.objects.update(closes_at=database_now())
for reader, address in ((browser, "/contests/cup"), (browser, "/contests/cup/scoreboard"), (browser, "/"), (jury, "/admin/contest/cup/")):
    assert reader.get(address).status_code == 200, address

call_command("reap")
call_command("prune")
assert erase_participant(team.id, by="user:1", reason="A test") == 1
assert not Participant.objects.exists()
print(*opened)

"""The data of 0.5.0 and later goes on working: tokens, webhooks, alerts, opinions and kept answers."""

import pytest
from django.contrib.auth.models import User
from django.db import connection
from django.db.models import F
from django.urls import reverse

from contests.features.webhooks import managing
from contests.models import MessageState, Participant, Webhook
from contests.submissions.erase import erase_participant
from judging.alerts.current import current_alerts
from judging.alerts.news import GRACE
from judging.alerts.receivers import Address, Reached
from judging.alerts.watch import watch
from judging.models import ApiToken, Incident, KeptAnswer
from runners.models import Runner
from tests.support.apis.tokens import post, showing
from tests.support.jobs.machines import FULL
from tests.support.pages.reading import words
from tests.support.scenes.contests import logged_in
from tests.support.servers.releases import SEVENTH, SIXTH, since
from tests.support.services import webhooks

pytestmark = pytest.mark.django_db(transaction=True)
since_0_5 = since(SIXTH)
since_0_6 = since(SEVENTH)


@pytest.fixture(autouse=True)
def _soon_after_the_release_stopped(upgraded_site, release):
    """By the true time, the tokens have expired and the runner is silent. The database is a copy."""
    with connection.cursor() as cursor:
        cursor.execute(
            "CREATE OR REPLACE FUNCTION judge_now() RETURNS timestamptz LANGUAGE sql VOLATILE AS"
            f" $$SELECT '{release.stopped_at}'::timestamptz + interval '10 seconds'$$"
        )


@since_0_5
def test_tokens_keep_their_terms_but_do_not_come_back_with_a_backup(release):
    def statuses(secret):
        program = showing(secret)
        answers = [
            program.get("/api/v1/activities/term/submissions"),
            program.get("/api/v1/activities/course/submissions"),
            post(program, f"submissions/{release.rejudged}/rejudge", reason="New tests."),
        ]
        return [answer.status_code for answer in answers]

    found = {name: statuses(secret) for name, secret in release.api_tokens.items()}

    if release.from_backup:
        assert list(found.values()) == [[401, 401, 401]] * 4
        assert not ApiToken.objects.exists()
    else:
        assert found == {
            "full": [200, 200, 201],
            "reading": [200, 200, 403],
            "of one contest": [200, 404, 404],
            "revoked": [401, 401, 401],
        }


@since_0_5
def test_the_webhook_sends_what_waited_and_signs_it_with_the_old_secret(release, settings, request):
    settings.WEBHOOKS_ALLOW_PRIVATE = True
    webhook = Webhook.objects.get()
    assert webhook.paused_because == ("restored" if "backup" in request.node.name else "")
    if webhook.paused_because:
        managing.resume(webhook.id)
    waiting = list(webhook.messages.filter(state=MessageState.WAITING).order_by("created_at"))
    assert [len(message.attempts) for message in waiting] == [1, 0]

    with webhooks.receiving() as receiver:
        receiver.secret = release.webhook_secret
        Webhook.objects.update(url=receiver.url)
        webhooks.deliver(webhook)

    # The receiver keeps only what it could verify.
    got = {payload["data"]["submissionId"]: id_ for id_, payload in receiver.got}
    assert len(receiver.requests) == 3
    assert got.pop(release.unseen)
    assert got == {str(message.submission): str(message.id) for message in waiting}
    assert [message.state for message in webhook.messages.all()] == [MessageState.DELIVERED] * 4


@since_0_5
def test_the_runner_is_still_unwell_and_the_receiver_hears_only_of_its_repair(release, settings, monkeypatch):
    told = []

    def send(_address, message):
        told.extend(line for line in message.body.splitlines() if "hall-2 is unwell" in line)
        return Reached.ALL

    # A receiver is known by its address, so no server on a free port can stand in for it.
    settings.ALERT_URLS = release.alert_urls
    monkeypatch.setattr(Address, "send", send)
    runner = Runner.objects.get(name="hall-2")
    incident = Incident.objects.filter(key=f"unwell {runner.id}", red=True)
    began_at = incident.get().began_at

    watch()

    assert (runner.fault, incident.get().began_at, told) == (FULL, began_at, [])

    repaired = post(showing(release.unwell_bearer), "runner/machine", machine={"fault": ""})
    assert repaired.status_code == 204
    # An ending waits for the faults that have just begun, and the passing time can bring one more.
    for _ in range(2):
        Incident.objects.update(began_at=F("began_at") - GRACE)
        watch()

    # 0.5.0 stored the cause as a part of the headline.
    cause = f" {FULL}" if release.name == SIXTH else ""
    # The other lines are about the contests that only this runner can judge.
    assert told.count(f"Resolved: hall-2 is unwell, and claims nothing.{cause}") == 1
    assert all(line.startswith("Resolved: ") for line in told)


@since_0_6
def test_opinions_still_confirm_one_verdict_and_prove_another_wrong(release):
    director = logged_in(User.objects.get(username="director"))

    def page_of(submission):
        return words(director.get(reverse("jury_submission", args=["checked", submission])))

    [alert] = [alert for alert in current_alerts() if alert.kind.name == "verdicts"]
    assert (alert.red, alert.words.split(".")[0]) == (True, "lenient gives wrong verdicts")
    assert "confirmed by lab-" in page_of(release.confirmed)
    assert "lenient gave a wrong verdict." in page_of(release.disputed)


def repeated(release, call):
    script, key = showing(release.api_tokens["full"]), {"Idempotency-Key": "once"}
    return script.post(call["path"], call["body"], content_type="application/json", headers=key).json()


@since_0_6
def test_kept_answers_are_repeated_until_their_team_is_erased_and_no_backup_has_them(release):
    team = Participant.objects.get(name="Martens")
    if release.from_backup:
        assert not KeptAnswer.objects.exists()
        return
    for call in release.kept_calls:
        assert repeated(release, call) == call["answer"]
    assert repeated(release, release.blanked_call)["code"] == "key.erased"

    erase_participant(team.id, by="user:1", reason="asked for it")

    assert repeated(release, release.kept_calls[-1])["code"] == "key.erased"

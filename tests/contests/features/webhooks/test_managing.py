"""The administrator's pages and calls. No test here sends to the addresses that it adds."""

import re

import pytest
from django.contrib.admin.models import LogEntry
from django.urls import reverse

from contests.features.webhooks import managing
from contests.features.webhooks.signing import secret_of
from contests.models import Webhook, WebhookMessage
from contests.visibility.lookups import colleague_permissions
from tests.factories import ActivityFactory, OperatorFactory, StaffFactory, logged_in
from tests.support.pages.reading import words

pytestmark = pytest.mark.django_db
API = "/api/v1/webhooks"
URL = "https://course.invalid/verdicts"


@pytest.fixture
def client():
    return logged_in(StaffFactory(role="administrator"))


def add(client, **members):
    return client.post(API, {"url": URL} | members, content_type="application/json")


@pytest.mark.quick
def test_a_script_adds_lists_and_deletes_a_webhook(client):
    ActivityFactory(slug="cup")

    added = add(client, activity="cup").json()

    assert added.pop("secret") == secret_of(Webhook.objects.get())
    assert (added["url"], added["activity"]) == (URL, "cup")
    assert client.get(API).json() == {"webhooks": [added]}
    assert add(client, activity="cup").json()["code"] == "webhook.exists"
    assert [client.delete(f"{API}/{added['id']}").status_code for _ in range(2)] == [204, 404]
    assert LogEntry.objects.filter(object_id=added["id"]).count() == 2


def test_bad_input_names_its_member_and_adds_nothing(client):
    bad = [("url", "http://127.0.0.1/"), ("url", None), ("url", URL * 20), ("url", "http://a\0b"), ("activity", "none"), ("contest", "cup")]
    for member, value in bad:
        answer = add(client, **{member: value})
        assert (answer.status_code // 100, list(answer.json()["errors"])) == (4, [member])
    assert client.post(API, [], content_type="application/json").status_code // 100 == 4
    assert not Webhook.objects.exists()


def test_there_is_a_limit(client, monkeypatch):
    monkeypatch.setattr(managing, "MOST_WEBHOOKS", 1)
    add(client)

    assert add(client, url=f"{URL}/2").json()["code"] == "webhook.limit"


def test_only_an_administrator_of_the_whole_site_may(client):
    webhook = add(client).json()["id"]

    for user in (StaffFactory(role="contest operator"), OperatorFactory(user__role="administrator").user):
        other = logged_in(user)
        answers = [add(other), other.get(API), other.delete(f"{API}/{webhook}"), other.get(reverse("admin:contests_webhook_register"))]
        assert [answer.status_code for answer in answers] == [403] * 4
    assert not [name for name in colleague_permissions() if "webhook" in name]


@pytest.mark.django_db(transaction=True)
def test_the_pages_show_the_secret_once_and_each_attempt(client, cup, receiver):
    managing.delete_webhook(receiver.webhook.id)
    shown = client.post(reverse("admin:contests_webhook_register"), {"url": receiver.url, "activity": cup.activity.id})
    receiver.secret = re.search(r"whsec_\S+", words(shown))[0]
    receiver.webhook, receiver.status = Webhook.objects.get(), 500
    cup.judged(cup.otters, "Accepted")
    receiver.news()
    message = WebhookMessage.objects.get()

    page = words(client.get(reverse("admin:contests_webhook_change", args=[receiver.webhook.id])))
    assert "1 waiting, 0 failed" in page
    assert "whsec_" not in page

    receiver.status = 204
    client.post(reverse("admin:contests_webhookmessage_send_again", args=[message.id]))
    receiver.news()

    page = words(client.get(reverse("admin:contests_webhookmessage_change", args=[message.id])))
    assert re.findall(r"answered (\d+)", page) == ["204", "500"]
    listed = client.get(reverse("admin:contests_webhookmessage_changelist"), {"q": message.submission})
    assert "answered 204" in words(listed)

"""An administrator adds a webhook, reads why it fails, and sends its message again."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from django.db import connections

from contests.models import Webhook, WebhookMessage
from tests.support.pages.browser import LAPTOP, PHONE
from tests.support.services.webhooks import receiving

pytestmark = pytest.mark.browser


def press(page, label):
    """Press one of the page's buttons, which a phone keeps in a menu."""
    page.wait_for_load_state()
    if page.viewport_size == PHONE:
        page.locator("[x-on\\:click='showActions = !showActions']").click()
    page.get_by_role("link", name=label).click()


def deliver_in_a_thread(receiver):
    """The sender runs an event loop, and this thread has Playwright's."""
    with ThreadPoolExecutor(1) as thread:
        thread.submit(receiver.news).result()
        thread.submit(connections.close_all).result()


@pytest.mark.exhaustive
@pytest.mark.parametrize("size", [LAPTOP, PHONE], ids=["laptop", "phone"])
def test_from_adding_a_webhook_to_sending_again(cup, visit, log_in, shoot, *, settings, size):
    settings.WEBHOOKS_ALLOW_PRIVATE = True
    page = visit(size)
    log_in(page, "/admin/contests/webhook/")
    shoot(page, f"webhooks-empty-{size['width']}")
    with receiving() as receiver:
        press(page, "Add a webhook")
        page.get_by_label("Address").fill(receiver.url)
        shoot(page, f"webhooks-add-{size['width']}")
        page.get_by_role("button", name="Add it and make its secret").click()
        receiver.secret = page.locator(".az-secret").inner_text()
        receiver.webhook, receiver.status = Webhook.objects.get(), 500
        cup.judged(cup.otters, "Accepted")
        deliver_in_a_thread(receiver)

        page.get_by_role("link", name="I have copied it").click()
        page.get_by_role("link", name=str(receiver.webhook)).click()
        page.get_by_text("Failing since").wait_for()
        shoot(page, f"webhooks-webhook-{size['width']}")
        page.get_by_role("link", name="verdict.set").click()
        page.get_by_text("Payload").wait_for()
        shoot(page, f"webhooks-message-{size['width']}")
        press(page, "Send again")
        page.get_by_role("button", name="Send it again").click()
        page.get_by_text("The message will be sent again.").wait_for()
        receiver.status = 204
        deliver_in_a_thread(receiver)

    assert WebhookMessage.objects.get().state == "delivered"

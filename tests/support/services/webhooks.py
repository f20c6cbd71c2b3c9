"""A receiver of webhooks on loopback, which checks each message with the library."""

import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from uuid import uuid4

from standardwebhooks import Webhook as Verifier
from standardwebhooks import WebhookVerificationError

from config.shared.database import database_now
from contests.features.webhooks import managing
from contests.features.webhooks.news import note_news
from contests.features.webhooks.scores import contests_to_recheck, recheck
from contests.features.webhooks.sending import send_due
from contests.models import Webhook, WebhookMessage


class Receiver(ThreadingHTTPServer):
    """Answers with `status`, and only while `answering` is set. `got` has the id and payload of each good request."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/secret-path"
        self.secret = ""
        self.status = 204
        self.retry_after = None
        self.got = []
        self.requests = []
        self.answering = threading.Event()
        self.answering.set()

    def register(self, activity=None, *, scores=False):
        self.webhook, self.secret = managing.add_webhook(self.url, activity, scores=scores)

    def news(self):
        """Do what a server's thread does, and return the payloads that arrived."""
        before = len(self.got)
        deliver(self.webhook)
        return [payload for _, payload in self.got[before:]]

    def handle_error(self, *_):
        """The sender may have hung up."""


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.requests.append(self.headers)
        self.server.answering.wait(120)
        status = self.server.status
        try:
            self.server.got.append((self.headers["webhook-id"], Verifier(self.server.secret).verify(body, dict(self.headers))))
        except WebhookVerificationError:
            status = 401
        self.send_response(status, "private words")
        self.send_header("Location", self.server.url)
        if self.server.retry_after:
            self.send_header("Retry-After", self.server.retry_after)
        self.end_headers()
        if status != 204:
            self.wfile.write(b"private words")

    def log_message(self, *_):
        pass


@contextmanager
def receiving(tls=None):
    with Receiver() as receiver:
        if tls:
            receiver.socket = tls.wrap_socket(receiver.socket, server_side=True)
        threading.Thread(target=receiver.serve_forever, args=[0.02], daemon=True).start()
        try:
            yield receiver
        finally:
            receiver.answering.set()
            receiver.shutdown()


def deliver(webhook):
    webhook = Webhook.objects.get(id=webhook.id)
    note_news(webhook)
    for contest in contests_to_recheck(webhook):
        recheck(webhook, contest)
    while send_due(webhook):
        pass


def some_message(team):
    """Return a message for pages to show. Nothing sends it."""
    webhook, _ = managing.add_webhook("https://course.invalid/verdicts", None)
    now = database_now()
    return WebhookMessage.objects.create(
        webhook=webhook, team=team, submission=uuid4(), type="verdict.removed", data={}, created_at=now, due_at=now
    )

"""A message fits its service, names a common cause once, and keeps users' text as text."""

import socketserver
import threading

import pytest

from judging.alerts.messages import message_of
from judging.alerts.news import Ending, News
from judging.alerts.receivers import Address, Message, Reached
from judging.models import AlertFacts, Incident
from tests.support.services.alert_receiver import receiving

pytestmark = pytest.mark.quick

CAUSE = "hall-1 is not connected, and the pool default has no other runner for it."


def stopped(*titles):
    begun = [
        Incident(key=f"contest {number}", words=f"{title} cannot be judged. {CAUSE}", cause=CAUSE, remedy="Start a runner.")
        for number, title in enumerate(titles)
    ]
    return message_of(News(begun, []))


def test_a_common_cause_is_named_once():
    assert stopped("Cup", "Class").body == f"Cup cannot be judged.\nClass cannot be judged.\n{CAUSE} Start a runner."


def test_hundreds_of_contests_are_one_short_message(settings):
    settings.PUBLIC_URL = "https://judge.example.org"

    message = stopped(*(f"{'A long title ' * 15}{number}" for number in range(300)))

    assert len(message.title + message.body) < 2000
    assert "And 295 more of this kind." in message.body


def test_only_what_was_fixed_is_called_resolved():
    ended = [
        Ending(AlertFacts("unwell 1", "hall-1 is unwell.", "unwell")),
        Ending(AlertFacts("unwell 2", "hall-2 is unwell.", "unwell"), "The runner was paused."),
    ]

    message = message_of(News([], ended))

    assert message.body == "Resolved: hall-1 is unwell.\n\nNo longer an alert: hall-2 is unwell. The runner was paused."
    assert message.kind == "info"


MENTIONS = ["@all", "x@everyone", "<@&12>", "<!here>", "!here>", "<users/all>", "<at>", "&#64;all"]


@pytest.mark.parametrize("sign", [*MENTIONS, "](https://example.org)", "<https://example.org|", "\nResolved:"])
def test_a_title_stays_text(sign):
    message = stopped(f"[Class {sign}")

    assert sign not in message.title + message.body


def test_a_message_that_is_too_long_for_its_service_comes_in_whole_lines(monkeypatch):
    monkeypatch.setattr("apprise.plugins.custom_json.NotifyJSON.body_maxlen", 2000)
    message = stopped(*(f"{'A long title ' * 15}{number}" for number in range(30)))

    with receiving() as receiver:
        assert Address(1, receiver.url).send(message) is Reached.ALL

    assert max(map(len, receiver.messages)) + len(message.title) < 2000
    assert "\n".join(receiver.messages) == message.body


class MailServer(socketserver.StreamRequestHandler):
    """Takes mail for everybody but `left`."""

    def handle(self):
        self.wfile.write(b"220 ready\r\n")
        for line in self.rfile:
            answer = b"550 no such mailbox" if b"left@" in line else b"250 fine"
            if line.upper().startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                self.server.mails.append(b"".join(iter(self.rfile.readline, b".\r\n")))
            self.wfile.write(answer + b"\r\n")


@pytest.mark.parametrize(("recipients", "reached"), [("me", Reached.ALL), ("me,left", Reached.SOME), ("left", Reached.NONE)])
def test_each_live_mailbox_gets_one_mail_and_a_dead_one_is_told_from_a_dead_address(recipients, reached):
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), MailServer) as server:
        server.mails = []
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        to = ",".join(f"{name}@example.org" for name in recipients.split(","))
        url = f"mailto://example.org:{server.server_address[1]}?smtp=127.0.0.1&from=jury@example.org&to={to}"
        long_text = "\n".join(["語" * 150] * 30)

        assert Address(1, url).send(Message("Assize", long_text)) is reached
        server.shutdown()

    assert len(server.mails) == recipients.count("me")


@pytest.mark.gate
@pytest.mark.parametrize("letter", ["a", "語"])
def test_no_piece_for_ntfy_has_over_4000_bytes(letter):
    with receiving() as receiver:
        url = f"ntfy://127.0.0.1:{receiver.server.server_port}/topic?mode=private"
        Address(1, url).send(Message("Assize", "\n".join([letter * 150] * 30)))

    assert max(len(piece.encode()) for piece in receiver.messages) <= 4000
    assert "".join(receiver.messages).count(letter) == 4500

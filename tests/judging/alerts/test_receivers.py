"""One message when a fault begins, and one when it ends."""

import threading

import pytest
from django.db import connection

from config.operations.doctor.judging import check_judging
from contests.models import Activity
from judging import queue
from judging.alerts import receivers, terminal
from judging.alerts.receivers import Address, Reached
from judging.alerts.watch import note_alerts, tell_receivers
from judging.models import Maintenance, Receiver
from tests.support.harness.patience import until
from tests.support.jobs.machines import FULL, alerts, describe, fall_silent
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import texts, words
from tests.support.services.alert_receiver import receiving


@pytest.mark.exhaustive
def test_cron_alone_tells_once_of_a_dead_runner_and_once_of_its_return(hall_1, receiver, minutes):
    minutes(2)
    [begun] = receiver.messages
    assert begun.startswith("Programming 1 cannot be judged. hall-1 is not connected")

    minutes(2)
    minutes(2, hall_1)

    assert [message.partition(".")[0] for message in receiver.messages[1:]] == ["Resolved: Programming 1 is judged again"]


@pytest.mark.exhaustive
def test_a_fault_that_is_seen_only_once_is_not_told(hall_1, receiver, minutes):
    minutes(1)
    minutes(3, hall_1)

    assert receiver.messages == []


def test_all_alerts_of_one_fault_come_in_one_message(hall_1, receiver, minutes):
    describe(hall_1, fault=FULL)

    minutes(3, hall_1)

    [message] = receiver.messages
    assert "Programming 1 cannot be judged" in message
    assert FULL in message


@pytest.mark.exhaustive
def test_a_fault_that_gets_worse_is_not_called_over_first(hall_1, receiver, minutes):
    describe(hall_1, brokenLanguages={"cpp": "gone"})
    minutes(2, hall_1)

    minutes(2)

    assert len(receiver.messages) == 2
    assert receiver.messages[1].startswith("Programming 1 cannot be judged. hall-1 is not connected")


@pytest.mark.exhaustive
def test_maintenance_calls_no_fault_over(hall_1, receiver, minutes):
    minutes(2)
    queue.switch_maintenance(Maintenance.CLOSED, reason="upgrade")
    minutes(2)
    queue.switch_maintenance(Maintenance.OPEN, reason="done")
    minutes(2)

    assert [message.partition(".")[0] for message in receiver.messages] == [
        "Programming 1 cannot be judged",
        "Judging is closed for maintenance",
        "Resolved: Judging is closed for maintenance",
    ]


def test_of_two_servers_only_one_sends(hall_1, receiver, minutes, clock):
    minutes(1)
    clock.forward(seconds=40)
    tell_receivers()
    assert receiver.messages == [], "nobody has seen it a second time"
    note_alerts()
    receiver.answering.clear()

    def first_server():
        tell_receivers()
        connection.close()

    sending = threading.Thread(target=first_server)
    sending.start()
    until(Receiver.objects.exclude(busy_until=None).exists)
    tell_receivers()
    receiver.answering.set()
    sending.join()
    tell_receivers()

    assert len(receiver.messages) == 1


@pytest.mark.exhaustive
def test_a_dead_receiver_shows_on_health_delays_no_other_and_hears_later(hall_1, receiver, minutes, settings, operator):
    with receiving() as dead:
        dead.status = 500
        settings.ALERT_URLS = [dead.url, receiver.url]
        minutes(2)

        assert (len(dead.messages), len(receiver.messages)) == (0, 1)
        assert "Alerts do not reach address 1 of ASSIZE_ALERT_URLS." in alerts(red=False)
        assert texts(operator.get("/admin/health/"), "#receivers .az-badge") == ["not reached", "reached"]

        dead.status = 200
        minutes(1)

        assert dead.messages == receiver.messages
        assert texts(operator.get("/admin/health/"), "#receivers .az-badge") == ["reached", "reached"]


def test_a_receiver_that_never_answers_is_given_up(hall_1, receiver, minutes, monkeypatch):
    monkeypatch.setattr(receivers, "SEND_SECONDS", 0.2)
    receiver.answering.clear()

    minutes(2)

    assert Receiver.objects.get().failing_since is not None


def test_a_cron_without_the_addresses_loses_no_message_of_the_server(hall_1, receiver, minutes, settings):
    settings.ALERT_URLS = []
    minutes(3)
    assert (receiver.messages, Receiver.objects.count()) == ([], 0)

    settings.ALERT_URLS = [receiver.url]
    tell_receivers()

    assert len(receiver.messages) == 1


def test_health_names_the_address_without_its_secret_and_sends_a_test(hall_1, receiver, operator):
    page = operator.get("/admin/health/")
    assert "1. JSON at 127.0.0.1" in words(page)
    assert b"secret-path" not in page.content

    dialog = OpenForm(operator, "/admin/judging/installation/test-alerts/")
    receiver.status = 404
    assert not dialog.send()
    assert "The test did not reach address 1" in dialog.form.get_text()
    receiver.status = 200
    assert dialog.send()

    assert receiver.messages == ["Alerts about judging will arrive here."]


@pytest.mark.parametrize(
    ("url", "name"),
    [
        ("slack://T1JJ3T3L2/A1BRTD4JD/TIiajkdnlazkcOXrIdevi7FQ/#judging", "Slack"),
        (f"discord://{'1' * 18}/{'s' * 68}", "Discord"),
        ("ntfy://my-secret-topic", "ntfy"),
        ("ntfys://ntfy.example.org/my-secret-topic", "ntfy at ntfy.example.org"),
        ("mailtos://jury:secret@example.org?smtp=mail.example.org", "E-Mail at example.org"),
        ("matrixs://jury:secret@matrix.example.org/#judging", "Matrix at matrix.example.org"),
        ("nothing://secret", ""),
    ],
)
def test_an_address_is_named_by_its_service(url, name):
    assert Address(1, url).name == name


def test_doctor_names_an_address_that_cannot_be_read(hall_1, settings):
    settings.ALERT_URLS = ["jsno://secret"]

    assert "Address 1 of ASSIZE_ALERT_URLS is not one that Apprise knows." in [each.msg for each in check_judging()]


def test_the_terminal_of_start_says_both(hall_1, minutes, monkeypatch):
    monkeypatch.setattr(terminal, "EVERY_SECONDS", 0)
    said = []
    watcher = terminal.AlertWatch(said.append)
    fall_silent(hall_1)

    minutes(2)
    watcher.check()
    watcher.check()
    minutes(1, hall_1)
    watcher.check()

    assert [line.partition(".")[0] for line in said] == [
        "ALERT: Programming 1 cannot be judged",
        "Resolved: Programming 1 is judged again",
    ]


@pytest.mark.exhaustive
def test_an_address_with_one_dead_recipient_shows_on_health_and_gets_no_repeats(hall_1, receiver, minutes, monkeypatch):
    send = Address.send
    monkeypatch.setattr(Address, "send", lambda *arguments: send(*arguments) and Reached.SOME)

    minutes(5)

    assert len(receiver.messages) == 1
    assert "Alerts do not reach address 1 of ASSIZE_ALERT_URLS." in alerts(red=False)


def test_a_contest_that_ends_without_a_runner_is_not_called_mended(hall_1, receiver, minutes, clock):
    minutes(2)
    Activity.objects.update(closes_at=clock.now())
    minutes(1)

    assert receiver.messages[1:] == ["No longer an alert: Programming 1 cannot be judged. The contest is over, or was moved or deleted."]

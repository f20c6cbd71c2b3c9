"""Alerts link to the section of the manual that explains them."""

import pytest

from config.launcher.launch import PROJECT
from judging.alerts.current import declared_kinds, kind_named
from judging.alerts.messages import message_of
from judging.alerts.news import News
from judging.models import Incident

pytestmark = pytest.mark.quick


def test_every_section_that_alerts_name_is_in_the_manual():
    lines = (PROJECT / "docs/operate/troubles.md").read_text().lower().splitlines()
    headings = {"## " + kind.section.replace("-", " ") for kind in declared_kinds().values()}

    assert headings - set(lines) == set()


def test_an_unknown_kind_gets_the_whole_page():
    assert kind_named("notepad").manual_section == "operate/troubles.html"


def test_a_message_links_to_each_section_once(settings):
    settings.PUBLIC_URL = "https://judge.example.org"
    kinds = ["unwell", "unwell", "contest"]
    begun = [Incident(kind=kind, words="It is broken.", remedy="Fix it.") for kind in kinds]

    message = message_of(News(begun, ended=[]))

    assert message.body.split("\n\n")[2:] == [
        "https://judge.example.org/admin/health/",
        "Help: https://judge.example.org/manual/operate/troubles.html#a-runner-takes-no-work",
        "Help: https://judge.example.org/manual/operate/troubles.html#submissions-wait",
    ]

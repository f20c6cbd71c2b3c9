"""Alerts link to the section of the manual that explains them."""

import pytest

from config.launch import PROJECT
from judging.alerts.current import declared_kinds, kind_for
from judging.alerts.incidents import News
from judging.alerts.messages import message_of
from judging.models import Incident

pytestmark = pytest.mark.quick


def test_every_section_that_alerts_name_is_in_the_manual():
    lines = (PROJECT / "docs/operate/troubles.md").read_text().lower().splitlines()
    headings = {"## " + kind.section.replace("-", " ") for kind in declared_kinds().values()}

    assert headings - set(lines) == set()


def test_an_unknown_kind_gets_the_whole_page():
    assert kind_for("notepad").manual_section == "operate/troubles.html"


def test_a_message_links_to_each_section_once(settings):
    settings.PUBLIC_URL = "https://judge.example.org"
    keys = ["unwell 1", "unwell 2", "contest 3"]
    begun = [Incident(key=key, words="It is broken.", remedy="Mend it.") for key in keys]

    message = message_of(News(begun, ended=[]))

    assert message.body.split("\n\n")[2:] == [
        "https://judge.example.org/admin/health/",
        "Help: https://judge.example.org/manual/operate/troubles.html#a-runner-takes-no-work",
        "Help: https://judge.example.org/manual/operate/troubles.html#submissions-wait",
    ]

"""Read a page's text and elements. Raw HTML is only for checking that something is escaped, or nowhere in it."""

import html
import re

from bs4 import BeautifulSoup, Tag

from config.shared.words import USUAL_WORDS

UNFILLED = re.compile(rf"\$(?:{'|'.join(USUAL_WORDS)})\b")
OTHER_DAY = r"(\d+ \w+ (\d{4} )?)?"
"""A pattern for what stands before a time that is not today: its day, and its year if that differs."""


def words(answer) -> str:
    """The text of a page, tags and entities resolved, blanks folded."""
    text = re.sub(r"<(script|style)\b.*?</\1>", " ", answer.content.decode(), flags=re.DOTALL)
    assert not UNFILLED.findall(text), "a text with a placeholder was shown without `worded`"
    return " ".join(html.unescape(re.sub(r"<[^>]+>", " ", text)).split())


def told(client) -> list[str]:
    """The messages that the last act left for the next page."""
    answer = client.get("/admin/password_change/")
    return [str(message) for message in answer.context["messages"]]


def elements(answer, selector: str) -> list[Tag]:
    """The elements of a page that match a CSS selector."""
    return list(BeautifulSoup(answer.content.decode(), "html.parser").select(selector))


def texts(answer, selector: str) -> list[str]:
    """The text of each matching element, blanks folded."""
    return [" ".join(element.get_text().split()) for element in elements(answer, selector)]


def attributes(answer, selector: str, name: str) -> list[str]:
    """An attribute of each matching element."""
    return [element[name] for element in elements(answer, selector)]


def links(answer, text: str = "") -> list[str]:
    """Where the links and the buttons of dialogs lead whose words include this text."""
    found = elements(answer, "a[href], a[hx-get], button[hx-get]")
    return [one.get("hx-get") or one["href"] for one in found if text in " ".join(one.get_text().split())]

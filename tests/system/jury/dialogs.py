"""Work a form as a person does: read it, type into some fields, send it, and confirm if it asks again."""

import re
from collections.abc import Collection
from dataclasses import dataclass
from datetime import UTC, datetime

from bs4 import BeautifulSoup, Tag
from django.contrib.messages import get_messages
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from tests.support.pages.open_forms import form_with, posted, values_in
from tests.support.pages.twice import send_again

MOST_CONFIRMATIONS = 3


@dataclass
class Outcome:
    """`words` are what the dialog and the message after it said of this change. `promises` are those that knew what was typed.

    `asked` is what it said before anything was saved, and `effects` is the list that was confirmed.
    """

    is_saved: bool
    words: str = ""
    promises: str = ""
    errors: str = ""
    next_page: str = ""
    fields: Collection[str] = ()
    asked: str = ""
    effects: Collection[str] = ()

    def says(self, pattern: str) -> bool:
        return re.search(pattern, self.words) is not None

    def number(self, pattern: str) -> int:
        """Return the number that the pattern's group matches last; 0 if it was not said."""
        found = re.findall(pattern, self.words)
        return int(found[-1]) if found else 0


def parsed(markup: str) -> BeautifulSoup:
    return BeautifulSoup(markup, "html.parser")


def text_of(element: Tag) -> str:
    return " ".join(element.get_text(" ").split())


def page(client: Client, address: str) -> str:
    answer = client.get(address)
    assert answer.status_code == 200, f"{address} answers {answer.status_code}"
    return answer.content.decode()


def typed_moment(moment: datetime | None) -> str:
    return f"{moment:%Y-%m-%dT%H:%M}" if moment else ""


def shown_moment(text: str) -> datetime | None:
    return datetime.fromisoformat(text).replace(tzinfo=UTC) if text else None


def _said(element: Tag, selector: str) -> str:
    """Return the text of the matching elements, with each time as <2037-03-02T09:00:00Z>."""
    for time in element.select("time[datetime]"):
        time.replace_with(f"<{time['datetime']}>")
    return " ".join(" ".join(one.get_text() for one in element.select(selector)).split())


def take_messages(answer) -> str:
    """Return the messages that an answer left for the next page, without the cost of rendering one."""
    answer.client.cookies.pop("messages", None)
    return " ".join(map(str, get_messages(answer.wsgi_request)))


def send(
    client: Client, address: str, typed: dict[str, object], *, form: Tag | None = None, having: str = "csrfmiddlewaretoken"
) -> Outcome:
    """Send the form at this address, or the `form` that was opened there earlier. False unticks a box."""
    form = form or form_with(page(client, address), having)
    shown = form
    if typed and form.select_one("#consequences"):
        # A browser fetches them again with each key.
        preview = client.get(address, posted(values_in(form) | typed) | {"preview": 1})
        shown = form_with(preview.content.decode())
    facts = _said(shown, ".az-effects")
    promises = [_said(shown, "#consequences") if typed else facts]

    sent = None
    effects = [text_of(one) for one in form.select("#effects li")]
    for _ in range(1 + MOST_CONFIRMATIONS):
        values = values_in(form) | {"reason": "The jury decided so"} | typed
        if "password" not in values_in(form):
            values.pop("password", None)
        if values == sent:
            break  # It asks nothing new, so it refuses.
        sent = values
        for value in values.values():
            if isinstance(value, SimpleUploadedFile):
                value.seek(0)
        answer = client.post(address, posted(values))
        if answer.status_code == 302:
            asked = " ".join([facts, *promises, *effects])
            promises.append(_said(parsed(f"<p>{take_messages(answer)}</p>"), "p"))
            if "form_key" in values:
                send_again(client, address, values)
            said = " ".join(dict.fromkeys(promises))
            return Outcome(
                True, f"{facts} {said}", said, next_page=answer["Location"], fields=set(values_in(form)), asked=asked, effects=effects
            )
        is_preview = address.endswith(("/take-in/", "/import-package/")) and len(promises) == 1
        assert answer.status_code == 422 or (is_preview and answer.status_code == 200), f"{address} answers {answer.status_code}"
        form = form_with(answer.content.decode(), having)
        if address.endswith("/import-package/"):
            typed = {name: value for name, value in typed.items() if name != "file"}
            facts = _said(form, ".az-effects")
        promises.append(_said(form, ".errornote, #consequences"))
        effects = [text_of(one) for one in form.select("#effects li")]
    return Outcome(False, errors=_said(form, ".errornote, .errorlist") or text_of(form))

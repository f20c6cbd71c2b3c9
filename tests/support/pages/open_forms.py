"""A form of the jury's pages that stays open in a tab, and is sent as a browser sends it."""

import re

from bs4 import BeautifulSoup, Tag


def form_with(markup: str, name: str = "csrfmiddlewaretoken") -> Tag:
    """Return the last form that has this field."""
    forms = [form for form in re.findall(r"<form\b.*?</form>", markup, re.DOTALL) if f'name="{name}"' in form]
    return BeautifulSoup(forms[-1], "html.parser")


def values_in(form: Tag) -> dict[str, object]:
    """Return what a form sends if nobody touches it."""
    values: dict[str, object] = {}
    for box in form.select("input[name]:not([type=file])"):
        if box.get("type") not in {"checkbox", "radio"}:
            values[box["name"]] = box.get("value", "")
        elif box.has_attr("checked"):
            values.setdefault(box["name"], []).append(box.get("value", "on"))
    for area in form.select("textarea[name]"):
        values[area["name"]] = area.get_text().removeprefix("\n")
    for choice in form.select("select[name]"):
        if choice.has_attr("multiple"):
            values[choice["name"]] = [option["value"] for option in choice.select("option[selected]")]
            continue
        option = choice.select_one("option[selected]") or choice.select_one("option")
        values[choice["name"]] = option["value"] if option else ""
    del values["csrfmiddlewaretoken"]
    return values


def posted(values: dict[str, object]) -> dict[str, object]:
    """False unticks a box."""
    return {name: value for name, value in values.items() if value is not False}


class OpenForm:
    def __init__(self, client, address: str) -> None:
        self.client, self.address = client, address
        self._show(client.get(address), status=200)

    def _show(self, answer, *, status: int) -> None:
        assert answer.status_code == status
        self.form = form_with(answer.content.decode(), "form_token")
        self.values = values_in(self.form)

    def _texts(self, selector: str) -> list[str]:
        return [" ".join(one.get_text().split()) for one in self.form.select(selector)]

    @property
    def effects(self) -> list[str]:
        return self._texts("#effects li")

    @property
    def errors(self) -> str:
        return " ".join(self._texts(".errornote, .errorlist, .text-red-600"))

    def send(self, **typed: object) -> bool:
        """Press the button once. Return True if it was saved; otherwise the form is the one that came back."""
        reason = {"reason": "It was decided so"} if "reason" in self.values else {}
        answer = self.client.post(self.address, posted(self.values | reason | typed))
        if answer.status_code == 302:
            return True
        self._show(answer, status=422)
        return False

    def save(self, *, confirms: bool = False, **typed: object) -> None:
        """Send it. With `confirms` it must ask about effects, which are confirmed. Without, it must be saved at once."""
        if confirms:
            assert not self.send(**typed), "It asks no question."
            assert self.effects, self.errors
            assert self.send(), self.errors
        else:
            assert self.send(**typed), (self.effects, self.errors)

"""Fill in the form for writing a problem, and send it as a browser does."""

import copy
import io
import zipfile

from tests.support.pages.reading import elements


def fields_of(page) -> dict[str, list[str]]:
    """Return what the form sends if nobody touches it."""
    [form] = elements(page, "form[data-write]")
    for template in form.select("template"):
        template.decompose()
    fields: dict[str, list[str]] = {}
    for field in form.select(":is(input, textarea, select)[name]:not([disabled])"):
        if field.name == "textarea":
            value = field.get_text().removeprefix("\n")
        elif field.name == "select":
            value = (field.select_one("[selected]") or field.select_one("option"))["value"]
        elif field.get("type") == "checkbox" and not field.has_attr("checked"):
            continue
        else:
            value = field.get("value", "on" if field.has_attr("checked") else "")
        fields.setdefault(field["name"], []).append(value)
    return fields


class Form:
    """An open page with the form. With the `fields` of an earlier one, no page is fetched."""

    def __init__(self, client, address, fields=None):
        self.client, self.address = client, address
        if fields:
            self.fields = copy.deepcopy(fields)
            return
        self.page = client.get(address)
        assert self.page.status_code == 200
        self.fields = fields_of(self.page)

    def fill(self, **values):
        self.fields |= {name: [value] for name, value in values.items()}
        return self

    def row(self, number, **values):
        """Type into a row, counted from 1. The row after the last is added."""
        keys = self.fields["test"]
        if number > len(keys):
            keys.append(f"new{number}")
        return self.fill(**{f"{keys[number - 1]}-{name}": value for name, value in values.items()})

    def rows(self, *names):
        return [tuple(self.fields.get(f"{key}-{name}", [""])[0] for name in names) for key in self.fields["test"]]

    def post(self, service="", **more):
        path, mark, query = self.address.partition("?")
        sent = {name: [value.replace("\n", "\r\n") for value in values] for name, values in self.fields.items()}
        return self.client.post(f"{path}{service}{mark}{query}", sent | more)

    def save(self, **more):
        """Send it, and confirm the effects if it asks."""
        answer = self.post(**more)
        if elements(answer, "#effects"):
            answer = self.post(**more, confirm=elements(answer, "[name=confirm]")[0]["value"])
        assert answer.status_code == 302, [error.get_text() for error in elements(answer, "[role=alert], .errorlist")]
        return answer


def unzipped(content: bytes) -> dict[str, bytes]:
    with zipfile.ZipFile(io.BytesIO(content)) as package:
        return {name: package.read(name) for name in package.namelist()}

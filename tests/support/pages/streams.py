"""Follow an open page's stream as its script does, and compare what it shows with a fresh page."""

import json
import re
import threading

import httpx
from bs4 import BeautifulSoup

from tests.support.pages.reading import attributes

# The clock ticks, the line of time grows, and each form gets its own token.
_OF_THE_MOMENT = re.compile(r'data-left="[^>]+>[\d:]+|class="played"[^>]+|name="csrfmiddlewaretoken"[^>]+')


def stream_address(page) -> str:
    return attributes(page, "#stream", "data-address")[0]


def _plain(html) -> str:
    return _OF_THE_MOMENT.sub("", " ".join(str(html).split()).replace("> <", "><"))


def _parsed(html: str) -> BeautifulSoup:
    return BeautifulSoup(html, "html.parser")


class Told:
    """What a stream's events add up to."""

    def __init__(self):
        self.events = []
        self.facts, self.parts, self.rows, self.own_parts = {}, {}, {}, {}

    def take(self, name, data):
        if name == "page":
            self.parts |= data.get("parts", {})
            self.facts |= {key: value for key, value in data.items() if key != "parts"}
            if "fingerprints" in data:
                self.own_parts = {}
        elif name == "own":
            self.own_parts = data["parts"]
        elif name == "rows":
            earlier, self.rows = self.rows, self.rows | data
            for key in data.keys() & {"ranks", "results"}:
                self.rows[key] = [earlier[key][one] if isinstance(one, int) else one for one in data[key]]
        if name != "ping":
            self.events.append((name, data))

    @property
    def text(self) -> str:
        return " ".join([*self.parts.values(), *self.own_parts.values(), *self.rows.get("results", ())])

    def table_rows(self) -> list[str]:
        rows = [["", *cells] for cells in zip(self.rows.get("ranks", ()), self.rows.get("results", ()), strict=True)]
        if own := self.facts.get("row"):
            shared = [row for row in rows if own["key"] in row[2]]
            if shared:
                shared[0][0], shared[0][2] = ' class="own"', own["results"]
            elif own["place"] is not None:
                rows.insert(own["place"], [' class="own"', own["rank"], own["results"]])
        return [_plain(_parsed(f'<tr role="row"{mark}>{rank}{results}</tr>')) for mark, rank, results in rows]

    def assert_shows(self, fresh_page):
        """Fail unless everything that was told is as on this page."""
        fresh = _parsed(fresh_page.content.decode())
        assert self.table_rows() == [_plain(cell.parent) for cell in fresh.select("[data-row]")]
        for head in fresh.select("#standings thead tr"):
            assert _plain(_parsed(self.rows["head"])) == _plain(head.extract())
        for cell in fresh.select("[data-row]"):
            cell.parent.extract()
        for name, html in {**self.parts, "time-left": self.facts["clock"]}.items():
            if part := fresh.find(id=name):
                assert _plain(_parsed(html.replace("data-kept", ""))) == _plain(part), name
        for name, html in self.own_parts.items():
            # The script puts the parts within these in their places.
            own = _parsed(html)
            for inner in own.find_all(id=list(self.parts)):
                inner.replace_with(_parsed(self.parts[inner["id"]]))
            assert _plain(own) == _plain(fresh.find(id=name)), name
        stream = fresh.find(id="stream")
        assert self.facts["stage"] == stream["data-stage"]
        if stream["data-own"]:
            told = self.facts["fingerprints"]
            for name in ("setup", "own", "features"):
                assert told[name] == stream[f"data-{name}"], name


class OpenStream(Told):
    """A stream that a thread reads until it ends."""

    def __init__(self, url, cookies, *, encoding="gzip"):
        super().__init__()
        self._client = httpx.Client(cookies=cookies, headers={"Accept-Encoding": encoding}, timeout=60)
        self.answer = self._client.send(self._client.build_request("GET", url), stream=True)
        self._reading = threading.Thread(target=self._read, daemon=True)
        self._reading.start()

    @property
    def has_ended(self) -> bool:
        return not self._reading.is_alive()

    def _read(self):
        name = ""
        try:
            for line in self.answer.iter_lines():
                if line.startswith("event: "):
                    name = line.removeprefix("event: ")
                elif line.startswith("data: "):
                    self.take(name, json.loads(line.removeprefix("data: ")))
        except httpx.TransportError:
            pass
        finally:
            self._client.close()

"""Turn news into the text of a message. This needs no database."""

import re
import textwrap
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from django.conf import settings

from judging.alerts.current import kind_named
from judging.alerts.news import Ending, News
from judging.alerts.receivers import Message
from judging.models import Incident

LONGEST_TITLE = 120
MOST_NAMED, NAMED_OF_MANY = 30, 5
"""A message names up to MOST_NAMED faults of a kind. If there are more, it names only a few."""
SIGNS_OF_CHATS = re.compile(
    r"""
    (?<![A-Za-z0-9])@ | @(?![0-9]\b)  # @all, also inside a word, but not a problem type such as icpc@1
    | <(?=\S)                         # <!here>, <users/all>, <at>name</at>, <address|words>
    | !(?=\S)                         # for Slack, Apprise completes !here> to a mention
    | &(?=\#?\w+;)                    # any of these as an entity
    | \](?=\()                        # [words](address)
    """,
    re.VERBOSE,
)
"""With these, a contest's title or a runner's words could mention a whole chat, or hide a link."""
ZERO_WIDTH_SPACE = "\u200b"


class Entry(NamedTuple):
    """One fault in a message. Entries with the same `rest` share a paragraph."""

    kind: str
    headline: str
    rest: str


def message_of(news: News) -> Message:
    body = [*begun_paragraphs(news.begun), *ended_paragraphs(news.ended)]
    first_line = body[0].splitlines()[0]
    first_sentence = first_line.partition(". ")[0]
    title = textwrap.shorten(f"Assize: {first_sentence}", LONGEST_TITLE, placeholder=" …")
    if settings.PUBLIC_URL:
        sections = dict.fromkeys(kind_named(incident.kind).manual_section for incident in news.begun)
        body.append(f"{settings.PUBLIC_URL}/admin/health/")
        body += [f"Help: {settings.PUBLIC_URL}/manual/{section}" for section in sections]

    title = _without_mentions(title)
    text = _without_mentions("\n\n".join(body))
    if news.begun:
        return Message(title, text, "failure")
    return Message(title, text, "info" if any(ending.why_not_fixed for ending in news.ended) else "success")


def _without_mentions(text: str) -> str:
    return SIGNS_OF_CHATS.sub(rf"\g<0>{ZERO_WIDTH_SPACE}", text)


def begun_paragraphs(begun: Sequence[Incident]) -> list[str]:
    return _paragraphs(Entry(each.kind, each.headline, f"{each.cause} {each.remedy}") for each in begun)


def ended_paragraphs(ended: Sequence[Ending]) -> list[str]:
    entries = []
    for facts, why_not_fixed in ended:
        label = "No longer an alert:" if why_not_fixed else "Resolved:"
        entries.append(Entry(f"{label} {facts.kind}", f"{label} {facts.headline}", why_not_fixed))
    return _paragraphs(entries)


def _paragraphs(entries: Iterable[Entry]) -> list[str]:
    kinds: dict[str, list[Entry]] = defaultdict(list)
    for entry in entries:
        kinds[entry.kind].append(entry)
    return [paragraph for alike in kinds.values() for paragraph in _of_one_kind(alike)]


def _of_one_kind(entries: Sequence[Entry]) -> Iterator[str]:
    """Yield a paragraph for each cause, with a line for each fault."""
    named = entries if len(entries) <= MOST_NAMED else entries[:NAMED_OF_MANY]
    headlines: dict[str, list[str]] = defaultdict(list)
    for entry in named:
        headlines[_one_line(entry.rest)].append(_one_line(entry.headline))
    for rest, lines in headlines.items():
        between = " " if len(lines) == 1 else "\n"
        yield between.join([*lines, rest]).strip()
    if len(named) < len(entries):
        yield f"And {len(entries) - len(named)} more of this kind."


def _one_line(text: str) -> str:
    """Remove line breaks, so that a name cannot pass for a line of the message."""
    return " ".join(text.split())

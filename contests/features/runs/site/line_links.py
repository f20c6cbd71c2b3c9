"""Show a compiler's or a program's messages without the sandbox's paths, and with links to the lines that they name."""

import re
from itertools import islice

from django.utils.html import escape, format_html
from django.utils.safestring import SafeString, mark_safe

from contests.submissions.short_messages import BEFORE_NAME, without_sandbox_folder
from runners.agent.rules.hidden_code import BEFORE_LINE

MOST_LINKS = 200


def with_line_links(message: str, *, source_name: str) -> SafeString:
    """Return the message as HTML. Only lines of the file of this name become links: the editor shows no other."""
    # Node names its modules by URL.
    text = without_sandbox_folder(message.replace("file:///box/", "/box/"))
    if not source_name:
        return escape(text)
    place = re.compile(rf"{BEFORE_NAME}{re.escape(source_name)}{BEFORE_LINE}([1-9][0-9]{{0,6}})\b")
    pieces: list[str] = []
    done = 0
    for found in islice(place.finditer(text), MOST_LINKS):
        pieces.append(escape(text[done : found.start()]))
        pieces.append(format_html('<a href="#id_code" data-line="{}">{}</a>', found[1], found[0]))
        done = found.end()
    pieces.append(escape(text[done:]))
    return mark_safe("".join(pieces))

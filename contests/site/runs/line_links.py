"""Show a compiler's or a program's messages without the sandbox's paths, and with links to the lines that they name."""

import re
from itertools import islice

from django.utils.html import escape, format_html
from django.utils.safestring import SafeString, mark_safe

from contests.site.sample_runs import without_sandbox_folder

# A file of the same name in another folder is a library's. A runner without a sandbox names its own folder before "./".
BEFORE_NAME = r"(?:(?<![\w./-])\"?(?:\./)?|(?<=/\./))"
# What stands between a file's name and its line:
#   main.cpp:4:7 (most languages)      main.pas(4,7) (Pascal, C#, D)     "main.py", line 4 (Python, OCaml)
#   main.php on line 4 (PHP)           main.pl line 4 (Perl)
BEFORE_LINE = r"(?::|\(|\", lines? | on line | line )"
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

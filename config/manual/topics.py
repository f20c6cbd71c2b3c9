"""Which section of the manual explains an operators' page.

The manual says so itself. Below a heading, a comment lists patterns of the names of URLs:

    ## Retag a runner
    <!-- explains: admin:runners_runner_retag admin:runners_pool_retag_* -->

Standard library only: a wheel's build uses this.
"""

import functools
import json
import re
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from config.manual import sources

FILE = "topics.json"
"""A wheel has no Markdown, so its rendered manual keeps the topics in this file."""

FENCED_CODE = re.compile(r"```.*?```", re.DOTALL)
DECLARATION = re.compile(r"^(?P<level>#+) (?P<heading>.+)\n+<!--\s*explains:(?P<patterns>[^>]+)-->", re.MULTILINE)


def declared(files: dict[PurePosixPath, bytes]) -> list[tuple[str, str]]:
    """Return each pattern in the manual's files with the address of its section, relative to the manual."""
    topics = []
    for file, content in files.items():
        if file.suffix != ".md":
            continue
        for found in DECLARATION.finditer(FENCED_CODE.sub("", content.decode())):
            address = str(sources.place_of(file).with_suffix(".html"))
            if found["level"] != "#":
                address += "#" + _anchor(found["heading"])
            topics += [(pattern, address) for pattern in found["patterns"].split()]
    return topics


def _anchor(heading: str) -> str:
    """Return the name that a code host and the generator give to a heading."""
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")


@functools.cache
def known() -> dict[str, str]:
    """Return the addresses by their patterns."""
    if sources.SHIPPED.is_dir():
        return json.loads((sources.SHIPPED / FILE).read_text())
    return dict(declared(sources.read()))


@functools.cache
def topic_of(view_name: str) -> str | None:
    """Return the address of the section that explains a view, or None. Of several patterns that fit, the longest decides."""
    fitting = [pattern for pattern in known() if fnmatchcase(view_name, pattern)]
    if not fitting:
        return None
    return known()[max(fitting, key=len)]

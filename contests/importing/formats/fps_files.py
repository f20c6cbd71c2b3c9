"""Split a file of FPS, the exchange format of HUSTOJ, which holds any number of problems with their tests."""

import codecs
import re
from collections.abc import Iterator
from pathlib import Path
from xml.etree.ElementTree import Element, ElementTree, ParseError

from defusedxml import DefusedXmlException
from defusedxml.ElementTree import iterparse

from contests.importing.formats.source import Unconvertible, beginning
from runners.agent.text import unicode_encoding

ITEM_FILE = "fps-item.xml"
"""An FPS file with one problem. It makes a folder a problem."""

MAX_NAME_LENGTH = 60
MAX_DEPTH = 20
MAX_ELEMENTS = 100_000
"""Of one problem."""

ROOT_ELEMENT = re.compile(r"<fps[\s>]")
DECLARED_ENCODING = re.compile(rb"""\s*<\?xml[^>]{0,100}encoding=["']([\w-]{1,30})""")
CHINESE_ENCODINGS = frozenset({"gb2312", "gbk"})
"""Files that declare these often have characters of their superset GB 18030."""


def is_fps(path: Path) -> bool:
    """Return True for an FPS file, by its extension and its first lines."""
    return path.suffix.lower() in {".xml", ".fps"} and bool(ROOT_ELEMENT.search(beginning(path)))


def split(path: Path, target: Path, *, most: int) -> list[Path]:
    """Write each problem of an FPS file to a folder below `target` that is named after its title. Return the folders in their order.

    Raises Invalid if the file cannot be read, or has no problem or more than `most`.
    """
    folders: list[Path] = []
    for item in items_in(path):
        if len(folders) == most:
            raise Unconvertible(f"The FPS file {path.name} has more than the limit of {most} problems. Export fewer at a time.")
        folder = _new_folder(target, item.findtext("title") or "")
        document = Element("fps")
        document.append(item)
        ElementTree(document).write(folder / ITEM_FILE, encoding="utf-8", xml_declaration=True)
        folders.append(folder)
    if not folders:
        raise Unconvertible(f"The FPS file {path.name} has no problem (no <item>).")
    return folders


def items_in(path: Path) -> Iterator[Element]:
    """Yield the problems of an FPS file. Only one is in memory at a time."""
    try:
        with path.open(encoding=_encoding(path)) as file:
            # XML allows nothing before its declaration, but PHP's exports often begin with an empty line.
            blank = len(start := file.read(1000)) - len(start.lstrip())
            file.seek(0)
            file.read(blank)
            yield from _items(iterparse(file, events=("start", "end")), path.name)
    except DefusedXmlException as error:
        raise Unconvertible(f"The FPS file {path.name} defines XML entities, which are not supported.") from error
    except UnicodeError as error:
        raise Unconvertible(f"The FPS file {path.name} is not in the encoding that it declares. Save it as UTF-8.") from error
    except ParseError as error:
        raise Unconvertible(f"The FPS file {path.name} is not readable XML: {error}.") from error


def _items(events: Iterator[tuple[str, Element]], name: str) -> Iterator[Element]:
    above: list[Element] = []
    count = 0
    for event, element in events:
        if event == "start":
            above.append(element)
            count += 1
            if len(above) > MAX_DEPTH or count > MAX_ELEMENTS:
                raise Unconvertible(f"A problem in {name} has more than the limit of {MAX_ELEMENTS:,} elements or {MAX_DEPTH} levels.")
            continue
        above.pop()
        if len(above) == 1 and element.tag == "item":
            yield element
            above[0].remove(element)
            count = 0


def _encoding(path: Path) -> str:
    with path.open("rb") as file:
        start = file.read(200)
    declared = DECLARED_ENCODING.match(start)
    name = declared[1].decode().lower() if declared else unicode_encoding(start)
    if name in CHINESE_ENCODINGS:
        return "gb18030"
    try:
        "".encode(name)  # Unlike a look-up, this refuses codecs such as zip that are not for text.
        return codecs.lookup(name).name
    except LookupError as error:
        raise Unconvertible(f"The FPS file {path.name} declares the unknown encoding {name}.") from error


def _new_folder(target: Path, title: str) -> Path:
    name = " ".join(re.sub(r"[^\w+.()-]", " ", title).split())[:MAX_NAME_LENGTH].strip(". _") or "problem"
    folder, count = target / name, 1
    while folder.exists():
        count += 1
        folder = target / f"{name}-{count}"
    folder.mkdir(parents=True)
    return folder

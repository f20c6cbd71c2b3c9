"""Usage: python -m converter ROOT NAME OUTPUT PANDOC. Print the page as JSON and write its pictures to OUTPUT."""

import json
import resource
import sys
from html import escape
from pathlib import Path

from . import html, latex, markdown
from .cleaning import clean
from .source import MAX_MEMORY_MB, MAX_SECONDS, Source, Unconvertible

MAX_PAGE_MB = 16
MAX_FILE_BYTES = 256 << 20


def to_html(source: Source, pandoc: str) -> str:
    match source.path.suffix.lower():
        case ".tex":
            return latex.to_html(source, pandoc)
        case ".md":
            return markdown.to_html(source)
        case ".txt":
            return f"<pre>{escape(source.read(source.path))}</pre>"
    return html.to_html(source)


def page_of(source: Source, pandoc: str) -> str:
    page = clean(to_html(source, pandoc), source)
    if len(page) > MAX_PAGE_MB << 20:
        raise Unconvertible(f"Its page would have more than {MAX_PAGE_MB} MB.")
    return page


def limit_resources() -> None:
    """Limit this process and pandoc, which inherits the limits."""
    limits = {resource.RLIMIT_CPU: MAX_SECONDS, resource.RLIMIT_FSIZE: MAX_FILE_BYTES, resource.RLIMIT_CORE: 0}
    if sys.platform == "linux":
        limits[resource.RLIMIT_DATA] = MAX_MEMORY_MB << 20
    for kind, wanted in limits.items():
        hard = resource.getrlimit(kind)[1]
        limit = wanted if hard == resource.RLIM_INFINITY else min(wanted, hard)
        resource.setrlimit(kind, (limit, limit))


def main(root: str, name: str, output: str, pandoc: str) -> None:
    limit_resources()
    source = Source(Path(root), Path(root, name), Path(output))
    page = ""
    try:
        page = page_of(source, pandoc)
    except Unconvertible as error:
        source.losses.insert(0, str(error))
    except MemoryError, RecursionError:
        source.losses.insert(0, f"It is nested too deeply or needs more than {MAX_MEMORY_MB} MB to convert.")
    json.dump({"html": page, "losses": list(dict.fromkeys(source.losses)), "notes": list(dict.fromkeys(source.notes))}, sys.stdout)


if __name__ == "__main__":
    main(*sys.argv[1:])

"""Render the manual with Sphinx: `python -m config.manual.render FOLDER`.

Exits with 1 if Sphinx warns, as it does of a broken link. Standard library only: a wheel's build uses this.
"""

import hashlib
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path, PurePosixPath

from config.manual import sources, topics

TIMEOUT_SECONDS = 900
INLINE_SCRIPT = re.compile(r"<script>(.*?)</script>", re.DOTALL)


class NotRendered(Exception):
    """Sphinx could not render the manual. The message has its words."""


def render(folder: Path, *, project: Path = sources.PROJECT) -> str:
    """Write the manual into a new folder, whole or not at all, and return Sphinx's warnings. Raises NotRendered, OSError."""
    files = sources.read(project)
    folder.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="draft-", dir=folder.parent) as name:
        draft = Path(name)
        _arrange(files, draft / "source")
        warnings = _run_sphinx(draft)
        html = draft / "html"
        for page in html.rglob("*.html"):
            _fit_to_site(page, html)
        (html / topics.FILE).write_text(json.dumps(dict(topics.declared(files))))
        # It depends on where the sources lay, and two builds of a commit must give the same wheel.
        (html / ".buildinfo").unlink()
        html.rename(folder)
    return warnings


def _arrange(files: dict[PurePosixPath, bytes], folder: Path) -> None:
    """Copy each file to its place in the manual, and let the pages' links follow."""
    for file, content in files.items():
        copy = folder / sources.place_of(file)
        copy.parent.mkdir(parents=True, exist_ok=True)
        if file.suffix == ".md":
            copy.write_text(_with_places(content.decode(), file), encoding="utf-8")
        else:
            copy.write_bytes(content)
    with (folder / sources.place_of(sources.INDEX)).open("a", encoding="utf-8") as index:
        index.write(_side_bar(files))


def _with_places(text: str, page: PurePosixPath) -> str:
    def moved(link: str) -> str:
        target = sources.place_of(sources.target_of(link, page))
        return os.path.relpath(target, sources.place_of(page).parent)

    return sources.with_links_changed(text, moved)


def _side_bar(files: dict[PurePosixPath, bytes]) -> str:
    """Return Sphinx's tables of contents: one for each section of the index, with the pages that it names first."""
    left = [file for file in files if file.suffix == ".md" and file != sources.INDEX]
    groups = {}
    for section in files[sources.INDEX].decode().split("\n## ")[1:]:
        caption = section.partition("\n")[0]
        named = dict.fromkeys(sources.linked_files(section, sources.INDEX))
        groups[caption] = [file for file in named if file in left]
        left = [file for file in left if file not in named]
    groups["More"] = left

    lines = []
    for caption, pages in groups.items():
        if pages:
            lines += ["", "```{toctree}", ":hidden:", f":caption: {caption}", ""]
            lines += [str(sources.place_of(page)) for page in pages]
            lines += ["```", ""]
    return "\n".join(lines)


def _run_sphinx(draft: Path) -> str:
    command = [
        *(sys.executable, "-m", "sphinx", "--quiet", "--no-color"),
        *("--conf-dir", str(Path(__file__).parent)),
        *("--doctree-dir", "doctrees", "source", "html"),
    ]
    try:
        done = subprocess.run(command, cwd=draft, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False)
    except subprocess.TimeoutExpired as error:
        raise NotRendered(f"Sphinx did not finish in {TIMEOUT_SECONDS} seconds.") from error
    if done.returncode:
        raise NotRendered(done.stderr.strip())
    return done.stderr.strip()


def _fit_to_site(page: Path, top: Path) -> None:
    """Move a page's inline scripts into files, because the site's Content-Security-Policy allows no others."""

    def to_file(found: re.Match[str]) -> str:
        code = found[1].encode()
        script = top / "_static" / f"inline-{hashlib.sha256(code).hexdigest()[:12]}.js"
        script.write_bytes(code)
        return f'<script src="{os.path.relpath(script, page.parent)}"></script>'

    html = INLINE_SCRIPT.sub(to_file, page.read_text(encoding="utf-8"))
    # A link to a file of the repository shows it, as it does on a code host.
    html = html.replace(' download="" href=', " href=")
    page.write_text(html, encoding="utf-8")


def main(arguments: list[str]) -> str | None:
    """Render into the folder that the arguments name. Return what went wrong, or None."""
    if len(arguments) != 1 or Path(arguments[0]).exists():
        return "Name one new folder: python -m config.manual.render FOLDER"
    try:
        return render(Path(arguments[0]).absolute()) or None
    except (NotRendered, OSError) as error:
        return str(error)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

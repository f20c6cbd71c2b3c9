"""Warn of a jury's own file that gives its problems points or limits."""

import re

from contests.importing.formats import Format
from contests.importing.formats.source import beginning
from contests.importing.problems.namesakes import Files
from contests.importing.problems.places import Place
from runners.agent.rules.findings import warning

WITH_FEW_SETTINGS = frozenset({Format.PLAIN, Format.RIME})
"""The other formats have their own place for points and limits."""

RULE = re.compile(
    r"(?:limit|timeout|memory|scor|point|subtask)\w{0,20}[\"']? ?[:=][ \t\"'\[]{0,9}[0-9]+",
    re.IGNORECASE,
)
ABOUT_POINTS = re.compile(r"scor|point|subtask", re.IGNORECASE)
"""Such rules change nothing in a contest that counts no points."""

WORD = re.compile(r"[\w+-]+")
MAX_DEPTH = 2
"""How deep such a file can lie below the contest's folder, as in `config/problems.json`."""

MAX_READ = 200
STRAY_SETTINGS = "These files seem to say how it is judged, but Assize does not read them"


def warn_of_stray_settings(places: list[Place], settings: Files) -> None:
    """Give a warning to each problem that such a file names."""
    problems = [place for place in places if place.format in WITH_FEW_SETTINGS]
    highest = sorted(settings, key=lambda one: len(one[0].parts))[:MAX_READ] if problems else []
    texts = {path: beginning(file) for path, file in highest}
    # A rule's own number is not the name of a problem.
    rests = {path: RULE.sub(" ", text) for path, text in texts.items() if RULE.search(text)}
    words = {path: set(WORD.findall(rest)) for path, rest in rests.items()}
    for place in problems:
        above = set(place.path.parents)
        near = [path for path in words if above.intersection(path.parents[:MAX_DEPTH])]
        unread = [path for path in near if path.name != place.entry.file]
        paths = [path for path in unread if place.folder.name in words[path]]
        if paths:
            rules = [rule for path in paths for rule in RULE.findall(texts[path])]
            kind = "unread points" if all(map(ABOUT_POINTS.match, rules)) else "stray settings"
            place.notes.append(warning(kind, STRAY_SETTINGS, map(str, paths), basis="text"))

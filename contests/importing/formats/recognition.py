"""Tell the format of a problem's folder. A file's name decides, and its first lines where several systems use that name.

The search asks for every folder of a drop, so nothing here parses a file.
"""

import re
from collections.abc import Iterator
from enum import StrEnum
from pathlib import Path

from contests.importing.formats import domjudge, plain, rime, themis
from contests.importing.formats.fps_files import ITEM_FILE
from contests.importing.formats.hydro import CONFIG_FILES, HYDRO_TITLE, INI_FILES, config_of
from contests.importing.formats.sinol import is_sinol
from contests.importing.formats.source import beginning, is_visible
from contests.importing.formats.unit_tests.layout import LAYOUT_FILE
from runners.agent.packages.icpc.domjudge import INI


class Format(StrEnum):
    """The format of a problem's folder, as people call it."""

    NATIVE = "Problem package"
    """Runners read it as it is."""

    POLYGON = "Polygon package"
    CMS = "CMS task"
    TPS = "TPS task"
    DMOJ = "DMOJ problem"
    DOMJUDGE = "Scored problem of DOMjudge"
    HYDRO = "Hydro problem"
    SINOL = "Sinol package"
    BOCA = "BOCA package"
    UOJ = "UOJ problem"
    FPS = "FPS problem"
    RIME = "Rime problem"
    THEMIS = "Themis problem"
    PLAIN = "Folder of tests"
    UNIT_TESTS = "Unit tests"


MARKERS = {
    LAYOUT_FILE: Format.UNIT_TESTS,
    "problem.yaml": Format.NATIVE,
    "config.yml": Format.NATIVE,
    "domjudge-problem.ini": Format.NATIVE,
    "data/secret": Format.NATIVE,
    "data/sample": Format.NATIVE,
    "problem.xml": Format.POLYGON,
    "task.yaml": Format.CMS,
    "task.yaml.orig": Format.CMS,
    "task.yml": Format.CMS,
    "init.yml": Format.DMOJ,
    "problem.json": Format.TPS,
    "description/problem.info": Format.BOCA,
    "problem.conf": Format.UOJ,
    ITEM_FILE: Format.FPS,
}
ONLY_BESIDE = {"task.yml": "gen/GEN"}
"""CMS does not read this spelling, and build servers do. So it counts only beside another file of CMS."""

ICPC_FOLDERS = ("data", "problem_statement", "statement", "submissions", "generators", "input_validators", "input_format_validators")
OWN_FOLDERS = {
    "problem.yaml": ICPC_FOLDERS,
    # Older versions of DOMjudge kept the tests beside this file. Those are read as a plain folder.
    INI: ("data",),
    "problem.json": ("tests", "gen", "subtasks", "subtasks.json"),
}
"""Without any of these, a file with that name does not describe a package."""

OWN_CONFIG_KEY = re.compile(r"""(?m)(?:^|[{,]\s*)["']?(?:groups|limits|overrideLimits|modelSolutions?)["']?\s*:|-(?:io|only)@|image@""")
OTHER_CONFIG_KEY = re.compile(r"(?mi)^(?:time|memory)(?:[-_]?limits?)?\s*:")
UNREAD_SETTINGS = (*CONFIG_FILES, *INI_FILES, "config.ini")
"""Beside a plain folder's tests, these probably hold limits."""

HYDRO_RECORD = re.compile(r"(?m)^(?:pid|owner|nSubmit)\s*:")
UOJ_KEY = re.compile(r"(?m)^\s*(?:n_tests|use_builtin_judger|use_builtin_checker)\s")
FIRST_ELEMENT = re.compile(r"<([A-Za-z][\w.-]*)")
XML_COMMENT = re.compile(r"<!--.*?(?:-->|\Z)", re.DOTALL)


def format_of(folder: Path) -> Format | None:
    """Return the format, or None if the folder is not one problem."""
    marked = _marked_format(folder)
    if marked is Format.NATIVE and domjudge.is_scored(folder):
        return Format.DOMJUDGE
    if marked or any(_marked_format(below) for below in folder.glob("[!.]*/")):
        return marked
    if themis.is_problem(folder):
        return Format.THEMIS
    return Format.PLAIN if plain.is_problem(folder) and not _holds_packages(folder) else None


def foreign_settings(folder: Path) -> list[str]:
    """Return the files that have the name of a known format's settings, but belong to a system that is not known."""
    marked = _marked_format(folder)
    if marked in {Format.HYDRO, Format.SINOL}:
        return []
    foreign = [name for name in _markers_in(folder) if name != INI and _is_foreign(folder, name)]
    if marked is None:
        foreign += [name for name in UNREAD_SETTINGS if name not in foreign and (folder / name).is_file()]
    return foreign


def _marked_format(folder: Path) -> Format | None:
    """Return the format that a folder's own settings show."""
    markers = list(_markers_in(folder))
    if "config.yml" in markers and OWN_CONFIG_KEY.search(beginning(folder / "config.yml")):
        return Format.NATIVE
    # Hydro and Sinol use the names problem.yaml and config.yml too. Beside another format's settings, theirs are a mere export.
    if not set(markers) - {"problem.yaml", "config.yml"}:
        if is_sinol(folder):
            return Format.SINOL
        if _is_hydro(folder):
            return Format.HYDRO
    marked = next((MARKERS[name] for name in markers if not _is_foreign(folder, name)), None)
    return Format.RIME if marked is None and rime.is_problem(folder) else marked


def _markers_in(folder: Path) -> Iterator[str]:
    return (name for name in MARKERS if (folder / name).exists() and (folder / ONLY_BESIDE.get(name, name)).exists())


def _is_hydro(folder: Path) -> bool:
    if config_of(folder):
        return True
    record = beginning(folder / "problem.yaml")
    if not HYDRO_TITLE.search(record) or (folder / "data").exists():
        return False
    return (folder / "testdata").is_dir() or bool(HYDRO_RECORD.search(record))


def _is_foreign(folder: Path, name: str) -> bool:
    """Return True if a file has only the name of its format's settings. A damaged file of that format keeps its own refusal."""
    match name:
        case "config.yml":
            text = beginning(folder / name)
            could_be_own = (folder / "tests").exists() and not OTHER_CONFIG_KEY.search(text)
            return not (OWN_CONFIG_KEY.search(text) or could_be_own)
        case "problem.yaml" | "domjudge-problem.ini" | "problem.json":
            has_own_folder = any((folder / part).exists() for part in OWN_FOLDERS[name])
            return not has_own_folder and (rime.is_problem(folder) or plain.is_problem(folder))
        case "problem.xml":
            element = FIRST_ELEMENT.search(XML_COMMENT.sub("", beginning(folder / name)))
            return element is not None and element[1] != "problem"
        case "problem.conf":
            return not UOJ_KEY.search(beginning(folder / name))
    return False


def _holds_packages(folder: Path) -> bool:
    """Return True if the tests below a folder are those of packages, as in `examples/sum/data/`."""
    with_tests = [below for below in folder.glob("*/") if plain.TEST_FOLDER.fullmatch(below.name) and not below.is_symlink()]
    for below in with_tests:
        for inner in below.glob("**/"):
            if is_visible(inner.relative_to(folder)) and _marked_format(inner):
                return True
    return False

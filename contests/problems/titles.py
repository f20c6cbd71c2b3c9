"""Find a problem's title: in its package, else in the name of its file."""

import re
from pathlib import Path, PurePosixPath

from contests.problems.statements.sources import texts_in
from runners.agent.packages.icpc.domjudge import read_name
from runners.agent.packages.icpc.problem_file import read_problem_file
from runners.agent.rules.sizes import MB

LATEX_NAME = re.compile(r"^[^%\n]*?\\problemname\{([^}]{1,500}+)\}", re.MULTILINE)


def title_in(root: Path) -> str:
    """Return the title that an ICPC package has in one of three places, in English if there is a choice. Empty if it has none."""
    return _title_in_settings(root) or read_name(root) or _title_in_latex(root)


def title_from_name(name: str) -> str:
    """Return a title made of the file's name: alpine-ferry.zip is Alpine Ferry."""
    return re.sub(r"[-_ ]+", " ", PurePosixPath(name).stem).strip().title() or "Problem"


def _title_in_settings(root: Path) -> str:
    names = read_problem_file(root).names
    return names[min(names, key=_english_first)] if names else ""


def _title_in_latex(root: Path) -> str:
    texts = sorted(texts_in(root), key=lambda text: _english_first(text.language))
    statements = [root / text.name for text in texts if text.kind == "tex"]
    for path in (*statements, *sorted(root.glob("problem_statement/*.tex"))):
        if not path.is_file():
            continue
        with path.open(errors="replace") as file:
            named = LATEX_NAME.search(file.read(MB))
        if named:
            return named[1].strip()
    return ""


def _english_first(language: str) -> bool:
    return language.lower().partition("-")[0] != "en"

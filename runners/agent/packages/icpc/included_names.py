"""Name a team's only source as the package's included files need it, so that the team's own name changes no verdict."""

import re
from collections.abc import Iterator, Mapping
from pathlib import Path, PurePosixPath

from runners.agent.rules.file_names import APART
from runners.agent.rules.findings import warning
from runners.agent.rules.language_table import language_of
from runners.agent.rules.languages import Language
from runners.agent.rules.python_modules import STANDARD_MODULES

USUAL_STEM = "submitted"
OUR_SETTINGS = frozenset({"assize.json", "assize_tests.json"})
"""They belong to the drivers that a conversion writes, which find a source under any name."""

MAX_BYTES = 1 << 20
RELATIVE = r"""(?:require\s*\(|from|import\s*\(?)\s*["']\./([\w-]+)(?:\.js)?["']"""
LOADS = {
    "python": r"""^[ \t]*from[ \t]+(\w+)[ \t]+import\b|^[ \t]*import[ \t]+([\w ,.]+)|(?:import_module|__import__|run_module)\(["'](\w+)""",
    "javascript": RELATIVE,
    "typescript": RELATIVE,
    "ruby": r"""require(?:_relative[ (]+["'](?:\./)?|[ (]+["']\./)([\w-]+)["']""",
    "rust": r"\bmod\s+(\w+)\s*;",
    "haskell": r"^import\s+(?:qualified\s+)?(?!Prelude|Numeric|Foreign)(\w++)(?!\.)",
    "pascal": r"(?i:^[ \t]*uses)\s+([\w\s,]+);",
}
"""How a driver names the modules that it loads, in the languages where a module is found by its file's name."""

QUOTED_FILE = re.compile(r"""["'](?:\./)?([\w-]+\.[\w+]+)["']""")
UNKNOWN_NAME = (
    "Assize cannot tell under which name {files} loads a team's source. Give the solutions in submissions/accepted/ that name"
    " (it is now {detail})."
)


def driver_among(included: Mapping[str, Path], language: Language, *, in_subfolders: bool) -> str | None:
    """Return the included file that is started in place of the submission."""
    drivers = [entry for entry in language.entry if entry in included]
    if in_subfolders:
        entries = set(language.entry) - {"__main__.py"}
        drivers += [name for name in included if PurePosixPath(name).name in entries]
    return next(iter(drivers), None)


def missing_files(included: Mapping[str, Path], language: Language, *, has_driver: bool) -> list[str]:
    """Return the sources that the included files load, and that are not among them."""
    known = {part for name in included for part in (*PurePosixPath(name).parts, PurePosixPath(name).stem)}
    sources = [path for name, path in included.items() if language.takes(name)]
    missing: list[str] = []
    for text in map(_code_in, sources):
        missing += filter(language.takes, QUOTED_FILE.findall(text))
        # Without a driver the team's source is started, so what a library imports is another library.
        if has_driver and language.family in LOADS:
            modules = [name for name in _modules_in(text, language) if name not in known]
            missing += [f"{name}{language.extensions[0]}" for name in modules]
    return [name for name in dict.fromkeys(missing) if name not in known]


def possible_names(root: Path, included: Mapping[str, Path], language: Language, *, has_driver: bool) -> list[str]:
    """Return the names that a team's source may need. There is exactly one if that is certain, and none if nothing tells."""
    usual = [f"{USUAL_STEM}{language.extensions[0]}"]
    if not OUR_SETTINGS.isdisjoint(included):
        return usual
    missing = missing_files(included, language, has_driver=has_driver)
    solutions = [path.name for path in sorted(root.glob("submissions/accepted/**/*")) if language.takes(path.name)]
    solutions = [name for name in dict.fromkeys(solutions) if name not in included]
    if missing:
        # A solution that passes must have passed under the name that a team's source gets.
        others = {path.name for path in root.glob("submissions/**/*")}
        return [name for name in missing if name in solutions] or [name for name in missing if name in others] or missing
    if not has_driver or language.family not in LOADS:
        return usual
    # The driver computes the name. If the jury's solutions have different ones, it takes any.
    return usual if len(solutions) > 1 else solutions


def name_for_source(names: list[str], sent: str, included: Mapping[str, Path]) -> str:
    """Return the name for a source that was sent as `sent`. `names` are the possible ones."""
    if sent in names:
        return sent
    if names and PurePosixPath(names[0]).stem != USUAL_STEM:
        return names[0]
    # The ending can choose a dialect, or show that the language is wrong.
    name = USUAL_STEM + PurePosixPath(sent).suffix
    while name in included:
        name = f"x{name}"
    return name


def languages_in(folder: Path) -> list[Language]:
    """Return one language of each family that has a source below a folder."""
    found = filter(None, (language_of(path.name) for path in sorted(folder.rglob("*"))))
    return list({language.family: language for language in found}.values())


def warning_of_name(driver: str, names: list[str], language: Language) -> str:
    taken = name_for_source(names, f"main{language.extensions[0]}", {})
    return warning("name of the source", UNKNOWN_NAME, [driver], detail=taken)


def _code_in(path: Path) -> str:
    """Return a source's text without its comments and docstrings, which often show how to call it."""
    with path.open("rb") as file:
        text = file.read(MAX_BYTES).decode("utf-8-sig", errors="replace")
    if path.suffix in {".py", ".rb"}:
        return re.sub(r'(?s)""".*?(?:"""|\Z)|(?<!\S)#[^\n]*', "", text)
    return APART.sub(lambda found: "" if found[0].startswith("/") else found[0], text)


def _modules_in(text: str, language: Language) -> Iterator[str]:
    """Yield the modules that a source loads, but not those of the language's own libraries."""
    standard = {*STANDARD_MODULES, "__pypy__"} if language.family == "python" else set()
    for found in re.finditer(LOADS[language.family], text, re.MULTILINE):
        for item in "".join(filter(None, found.groups())).split(","):
            # `os.path as where` loads `os`.
            name = re.split(r"[.\s]", item.strip())[0]
            if name and name not in standard and not re.fullmatch(language.bad_names, name):
                yield name

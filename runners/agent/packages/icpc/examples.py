"""The example submissions of an ICPC package, and what each is said to get."""

import json
import re
from collections.abc import Container, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from runners.agent.errors import Invalid
from runners.agent.packages.expected import ACCEPTED_BY_GRADER, ALL, IN_TIME, TLE, Demand, Promised, demand_acceptance
from runners.agent.packages.icpc.data import SAMPLE
from runners.agent.packages.icpc.expected import ACCEPTED, MAX_GLOBS, by_folder, by_map, by_score, by_tags, glob
from runners.agent.packages.icpc.grading import ALWAYS
from runners.agent.packages.icpc.package import Package
from runners.agent.packages.icpc.validators import entry_first
from runners.agent.packages.output_only import LANGUAGE
from runners.agent.packages.python_2 import has_python_2
from runners.agent.rules.inferred_limit import EVERY_TEST
from runners.agent.rules.language_table import find_language, language_of
from runners.agent.rules.languages import Language
from runners.agent.rules.pythons import PYPY
from runners.agent.rules.validation import overlay
from runners.agent.rules.yaml_documents import parse_yaml

YAML = "submissions/submissions.yaml"
JSON = ("submissions.json", "submissions/submissions.json")
USE_FOR_LIMIT = "use_for_time_limit"
OWN_KEYS = frozenset({"language", "entrypoint", "authors", "model_solution", "permitted", "required", "score", "message", USE_FOR_LIMIT})
OF_VERDICTS = frozenset({"permitted", "required", "message"})
DESCRIPTIONS = frozenset({"README.md", "README.txt"})
NO_SOURCES = frozenset({"", ".md", ".txt", ".yaml", ".json", ".class", ".out", ".exe"})
SOURCE_BYTES = 1 << 20
MAIN_PROGRAM = re.compile(rb"\b(?:void|int|fn|func?) +main *\(|^(?i:program) +\w+ *[(;]", re.MULTILINE)


def examples(package: Package, pypy: Language | None = None) -> list[Promised]:
    """Every submission, in order. Raises Invalid when what describes them cannot be read."""
    root = package.root / "submissions"
    described = _described(package.root)
    paths = sorted(path for path in root.glob("*/*") if not path.name.startswith(".") and path.name != "__pycache__")
    no_answers = frozenset() if package.metadata.answers else NO_SOURCES
    return [
        _example(package, root, path, described, pypy)
        for path in paths
        if path.name not in DESCRIPTIONS and (path.is_dir() or path.suffix.lower() not in no_answers)
    ]


def _described(root: Path) -> dict[str, Mapping[str, Any]]:
    """Return what both files say, by glob or path below `submissions/`. DOMjudge's knows paths only."""
    found: dict[str, Any] = {}
    if (root / YAML).is_file():
        found |= parse_yaml((root / YAML).read_bytes(), YAML) or {}
    for name in JSON:
        found |= _domjudges(root / name, name) if (root / name).is_file() else {}
    if len(found) > MAX_GLOBS:
        raise Invalid("package", [f"{YAML}: more than {MAX_GLOBS:,} submissions are described"])
    wrong = [f"{YAML}: {str(name)[:100]!r} must be a map" for name, item in found.items() if not isinstance(item, Mapping)]
    if wrong:
        raise Invalid("package", wrong)
    return {str(name): item for name, item in found.items()}


def _domjudges(path: Path, name: str) -> dict[str, Any]:
    try:
        said = json.loads(path.read_bytes())
    except (ValueError, RecursionError) as error:
        raise Invalid("package", [f"{name}: not readable JSON: {error}"]) from error
    items = said.items() if isinstance(said, dict) else ()
    return {
        str(path).removeprefix("submissions/").rstrip("/"): {
            "language": _domjudges_language(str(path), item),
            "entrypoint": item.get("entry_point"),
        }
        for path, item in items
        if isinstance(item, Mapping)
    }


def _domjudges_language(path: str, item: Mapping[str, Any]) -> object:
    """Return None for DOMjudge's Python, which is PyPy. The extension then decides."""
    is_plain = item.get("langid") in ("py3", "python3") and (path.endswith(".py") or str(item.get("entry_point")).endswith(".py"))
    return None if is_plain else item.get("langid")


def _example(package: Package, root: Path, path: Path, described: Mapping[str, Mapping[str, Any]], pypy: Language | None) -> Promised:
    name = str(path.relative_to(root))
    files = {path.name: path}
    if path.is_dir():
        files = {str(file.relative_to(path)): file for file in sorted(path.rglob("*")) if file.is_file() and not file.name.startswith(".")}
    matching = {pattern: said for pattern, said in described.items() if glob(pattern.rstrip("/")).fullmatch(name)}
    named = _named_language(matching)
    language = named or _language(files, pypy)
    fallback = _language(files, None) if language == pypy and not named else None
    promised = tuple(demands(package, name, files, matching))
    return Promised(
        name=name,
        source=_source(files, language, matching),
        files=files,
        language=LANGUAGE if package.metadata.answers else language.id if language else None,
        demands=promised,
        timed_tests=_timed_tests(promised, matching) if package.metadata.version.is_new else _if_correct(promised),
        too_slow=any(demand.required == {TLE} for demand in promised) and all(item.get(USE_FOR_LIMIT, True) for item in matching.values()),
        fallback_language=fallback.id if fallback else "",
    )


def usable_pypy(package: Package, over: Mapping[str, Any], available: Container[str]) -> Language | None:
    """Return PyPy if it is available and allowed. This format's tools run Python with it, so its juries set time limits by it."""
    pypy = find_language(PYPY)
    if pypy is None or pypy.id not in available:
        return None
    listed = overlay(package.document(), over)["languages"]
    return pypy if not listed or pypy.is_listed(listed) else None


def _timed_tests(promised: Sequence[Demand], matching: Mapping[str, Mapping[str, Any]]) -> tuple[re.Pattern[str], ...]:
    """Return the tests of the rules that permit no time-out. `use_for_time_limit` takes a rule out or in."""
    uses = [said.get(USE_FOR_LIMIT, True) for said in matching.values()]
    is_left_out = any(use not in (True, "lower") for use in uses)
    must_be_in_time = demand_acceptance(promised) or any(TLE not in one.permitted and not one.tests for one in promised)
    if "lower" in uses or (must_be_in_time and not is_left_out):
        return (EVERY_TEST,)
    found = []
    for said in matching.values():
        for tests, rule in _rules_of_tests(said).items():
            use = rule.get(USE_FOR_LIMIT, not is_left_out)
            if use == "lower" or (use is True and TLE not in by_map(rule, Demand()).permitted):
                found.append(tests)
    return tuple(found)


def _if_correct(promised: Sequence[Demand]) -> tuple[re.Pattern[str], ...]:
    """The legacy format times only the accepted submissions."""
    return (EVERY_TEST,) if demand_acceptance(promised) else ()


def _rules_of_tests(said: Mapping[str, Any]) -> dict[re.Pattern[str], Mapping[str, Any]]:
    return {glob(str(key)): item for key, item in said.items() if key not in OWN_KEYS and isinstance(item, Mapping)}


def demands(package: Package, name: str, files: Mapping[str, Path], matching: Mapping[str, Mapping[str, Any]]) -> list[Demand]:
    """Everything that is demanded of one submission."""
    folder = name.partition("/")[0]
    default = by_folder(folder, new=package.metadata.version.is_new)
    tags = [tag for path in files.values() for tag in by_tags(_beginning(path))]
    if default and default != ACCEPTED and any(tag.scores for tag in tags):
        default = replace(default, permitted=ALL)  # DOMjudge does not ask how a program fails in its further groups.
    found = [default] if default and folder not in matching else []
    if found == [ACCEPTED] and _always_accepts(package):
        found = [ACCEPTED_BY_GRADER, IN_TIME]
    for pattern, said in matching.items():
        base = (default or Demand()) if pattern == folder else Demand()
        of_tests = _rules_of_tests(said)
        found += [by_map(said, base), *(by_map(item, Demand(), tests) for tests, item in of_tests.items() if OF_VERDICTS & item.keys())]
        found += [score for score in (by_score(said), *(by_score(item, tests) for tests, item in of_tests.items())) if score]
    return found + tags


def _always_accepts(package: Package) -> bool:
    """Return True if the package gives points, and the grader of its secret tests rejects nothing."""
    if not package.metadata.scoring or package.points:
        return False
    deciding = [folder for folder in package.root_folder.folders if not folder.name.startswith(SAMPLE)]
    return any(folder.grading.verdicts == ALWAYS for folder in deciding)


def _beginning(path: Path) -> bytes:
    with path.open("rb") as file:
        return file.read(SOURCE_BYTES)


def _named_language(matching: Mapping[str, Mapping[str, Any]]) -> Language | None:
    found = (find_language(str(said.get("language") or "")) for said in matching.values())
    return next((language for language in found if language), None)


def _language(files: Mapping[str, Path], pypy: Language | None) -> Language | None:
    """By the extensions, if those agree."""
    known = {found.family: found for file in files if (found := language_of(file))}
    if known.keys() == {"python"} and has_python_2(path for name, path in files.items() if language_of(name)):
        return find_language("python2")  # None, unless an operator has added it to the table.
    if pypy and known.keys() == {pypy.family}:
        return pypy
    return next(iter(known.values())) if len(known) == 1 else None


def _source(files: Mapping[str, Path], language: Language | None, matching: Mapping[str, Mapping[str, Any]]) -> str:
    for said in matching.values():
        for name in (str(said.get("entrypoint") or ""), f"{said.get('entrypoint')}.java"):
            if name in files:
                return name
    sources = [name for name in files if language and language.takes(name)]
    if language and not set(sources) & set(language.entry):
        sources = [name for name in sources if MAIN_PROGRAM.search(_beginning(files[name]))] or sources
    ordered = entry_first(language, sources) if language and sources else ()
    return next(iter(ordered or sorted(sources) or sorted(files)), "")

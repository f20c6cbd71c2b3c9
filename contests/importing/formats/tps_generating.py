"""Translate the recipe of a TPS task, `gen/data`, into a plan. A `gen/data.py` that prints that file is run by the runner."""

import glob
from contextlib import suppress
from pathlib import Path
from typing import Any

from contests.importing.formats.problem import Test
from contests.importing.formats.programs import family_of
from contests.importing.formats.recipes import Recipe
from contests.importing.formats.source import Source, Unconvertible, sequence
from runners.agent.packages.icpc.generating_script import ListedTest, read_script, words_of_command

SCRIPT, LISTER = "gen/data", "gen/data.py"
ENDINGS = (".cpp", ".cc", ".c", ".java", ".py")
"""Preferred where several files have a command's name."""


def planned_tests(described: dict[str, Any], subtasks: dict[str, Any], recipe: Recipe, *, output_only: bool) -> dict[str, list[Test]]:
    """Return the tests of each subtask. `described` is all of `subtasks.json`."""
    source = recipe.source
    header, footer = source.find("gen/input.header"), source.find("gen/input.footer")
    recipe.header = source.text(header) if header else ""
    recipe.footer = source.text(footer) if footer else ""
    script, lister = source.find(SCRIPT), source.find(LISTER)
    if script is None and lister and not output_only:
        _add_lister(lister, recipe)
        return {name: [recipe.open_tests([glob.escape(name)], checks=_checks(described, [name], recipe))] for name in subtasks}
    if script is None:
        raise recipe.refusal(f"{SCRIPT} is missing")
    try:
        listed = read_script(source.text(script))
    except ValueError as error:
        raise Unconvertible(f"{SCRIPT}: {error}") from error
    tests: dict[str, list[Test]] = {name: [] for name in subtasks}
    for position, one in enumerate(listed, start=1):
        if unknown := sorted(set(one.subtasks) - subtasks.keys()):
            raise Unconvertible(f"{SCRIPT} names the subtask {unknown[0]:.50}, which subtasks.json lacks.")
        if not one.subtasks:
            continue
        test = _test(one, f"{position:02}" if output_only else one.name, described, recipe)
        source.count_tests(len(one.subtasks) - 1)
        for name in one.subtasks:
            tests[name].append(test)
    return tests


def _test(listed: ListedTest, name: str, described: dict[str, Any], recipe: Recipe) -> Test:
    source = recipe.source
    if listed.copied_file:
        path = source.find(f"gen/{listed.copied_file}")
        if path is None:
            raise recipe.refusal(f"gen/{listed.copied_file:.200} is missing")
        return recipe.given(path, name=name)
    command, *arguments = listed.command
    generator = _program("gen", command, source)
    if generator is None:
        raise recipe.refusal(f"the generator {command:.100} is missing in gen/")
    checks = _checks(described, listed.subtasks, recipe)
    return recipe.generated([recipe.generator(generator, name=command), *arguments], name=name, checks=checks)


def _add_lister(lister: Path, recipe: Recipe) -> None:
    """Which generators the list needs is not known yet. A runner compiles only those."""
    recipe.lister = LISTER
    recipe.generator(lister, name=LISTER)
    for path in recipe.source.files("gen"):
        if family_of(path) and path != lister and _program("gen", path.stem, recipe.source) == path:
            with suppress(Unconvertible):
                recipe.generator(path, name=path.stem)


def _program(folder: str, command: str, source: Source) -> Path | None:
    """A command names a program with or without its ending."""
    others = [path for path in source.files(folder) if path.stem == command and path.suffix not in {"", ".exe", ".h"}]
    names = [f"{folder}/{command}{ending}" for ending in ENDINGS]
    if "." in command:
        names.append(f"{folder}/{command}")
    return source.find(*names) or next(iter(others), None)


def _checks(described: dict[str, Any], subtasks: list[str], recipe: Recipe) -> list[list[str]]:
    lines = [str(line) for line in sequence(described.get("global_validators"))]
    for name in subtasks:
        lines += [str(line).replace("{subtask}", name) for line in sequence(described.get("subtask_sensitive_validators"))]
        lines += [str(line) for line in sequence(described["subtasks"][name].get("validators"))]
    checks = []
    for words in filter(None, map(words_of_command, dict.fromkeys(lines))):
        checks += recipe.check(_program("validator", words[0], recipe.source), *words[1:])
    return checks

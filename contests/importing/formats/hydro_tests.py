"""Find the tests of a Hydro problem, and divide its 100 points among subtasks and tests as Hydro's judge does."""

import math
import re
from dataclasses import replace
from pathlib import Path
from typing import Any

from contests.importing.formats.limits import by_family, family_called, note_default_time
from contests.importing.formats.problem import Group, Limits, Test, TestLimits, in_order_of_needs, whole_shares
from contests.importing.formats.source import Source, Unconvertible, mapping, natural, number, sequence
from runners.agent.rules.sums import add_points

Settings = dict[str, Any]

TOTAL_POINTS = 100
DEFAULT_LIMITS = Limits(seconds=1, memory_mib=256)
NO_FILE = (None, "", "/dev/null")
TIME = re.compile(r"([0-9]{1,12}(?:\.[0-9]*)?)\s*(s|ms?|us?|)", re.IGNORECASE)
MEMORY = re.compile(r"([0-9]{1,12}(?:\.[0-9]*)?)\s*(?:([kmg])i?b?)?", re.IGNORECASE)
PER_SECOND = {"s": 1, "": 1000, "m": 1000, "ms": 1000, "u": 10**6, "us": 10**6}
MIB_PER_UNIT = {"k": 1 / 1024, "m": 1, "g": 1024}

INPUT_ENDING = re.compile(r"\.(?:in|txt|in\.txt)$", re.IGNORECASE)
NUMBERED_ENDING = re.compile(r"(\D*)\.in([0-9]+)", re.IGNORECASE)
"""As in `sum.in3`, whose answer is `sum.ou3` or `sum.out3`."""

CASE_KEYS = frozenset({"input", "output", "time", "memory", "score"})
SUBTASK_KEYS = frozenset({"id", "type", "if", "cases", "time", "memory", "score"})
LAST_NUMBERS = re.compile(r"(?:(?<![0-9])(?P<subtask>[0-9]+)[-_])?(?<![0-9])[0-9]+$")
FIRST_NUMBER = re.compile(r"[0-9]+[-_]")


def read_groups(config: Settings, files: dict[str, Path], source: Source) -> list[Group]:
    """Return the subtasks. `files` are the test data by name."""
    subtasks = _subtasks(config, files, source)
    general = limits_in(config, DEFAULT_LIMITS)
    rates = _rates(config)
    groups = []
    for subtask, points in zip(subtasks, _divided(TOTAL_POINTS, subtasks), strict=True):
        cases = [mapping(case, "A test in cases") for case in sequence(subtask.get("cases"))]
        source.count_tests(len(cases))
        source.note_ignored("the subtasks", subtask.keys() - SUBTASK_KEYS)
        source.note_ignored("the subtasks", (key for case in cases for key in case.keys() - CASE_KEYS))
        of_subtask = limits_in(subtask, general)
        tests = []
        for case in cases:
            if not any(settings.get("time") for settings in (config, subtask, case)):
                note_default_time("Hydro", DEFAULT_LIMITS, source)
            limits = _with_rates(limits_in(case, of_subtask), rates)
            tests.append(Test(_file(case.get("input"), files), _file(case.get("output"), files), limits=limits))
        groups.append(_group(subtask, cases, tests, points))
    return in_order_of_needs(groups)


def read_ini(name: str, files: dict[str, Path], source: Source) -> Settings:
    """Return the settings that Hydro makes of Vijos's `config.ini`: the number of tests, then a line for each. Each is a subtask."""
    first, *lines = source.text(source.file(name)).strip().split("\n")
    count = int(number(first, f"The first line of {name}"))
    if not 0 < count <= len(lines):
        raise Unconvertible(f"The first line of {name} says {count} tests, but {len(lines)} lines follow.")
    by_lower_name = {file.lower(): file for file in files}
    subtasks = []
    for line in lines[:count]:
        fields = [field.strip() for field in line.split("|")]
        if len(fields) < 4:
            raise Unconvertible(f"A test in {name} must be like 1.in|1.out|seconds|points, not {line!r:.100}.")
        given, answer = (by_lower_name.get(file.lower(), file) for file in fields[:2])
        subtask = {"cases": [{"input": given, "output": answer}], "time": f"{fields[2]}s", "score": fields[3]}
        if len(fields) > 4 and fields[4]:
            kilobytes = number(fields[4], f"The memory in {name}")
            subtask["memory"] = f"{kilobytes // 1024:.0f}m"
        subtasks.append(subtask)
    return {"subtasks": subtasks}


def _rates(config: Settings) -> dict[str, tuple[float, float]]:
    """Return the factors for time and memory by language family."""
    times = mapping(config.get("time_limit_rate") or {}, "time_limit_rate")
    memories = mapping(config.get("memory_limit_rate") or {}, "memory_limit_rate")
    rates: dict[str, tuple[float, float]] = {}
    for language in sorted(times.keys() | memories.keys()):
        time, memory = number(times.get(language) or 1, "time_limit_rate"), number(memories.get(language) or 1, "memory_limit_rate")
        # Hydro can tell the versions of a language apart. Here they share the most generous factors.
        known = rates.get(family_called(language), (0.0, 0.0))
        rates[family_called(language)] = max(time, known[0]), max(memory, known[1])
    return rates


def _with_rates(limits: Limits, rates: dict[str, tuple[float, float]]) -> TestLimits:
    return by_family(
        limits, {family: Limits(limits.seconds * time, limits.memory_mib * memory) for family, (time, memory) in rates.items()}
    )


def limits_in(settings: Settings, inherited: Limits) -> Limits:
    """Return the limits that `time` and `memory` give. Bare numbers are milliseconds and megabytes."""
    limits = inherited
    if settings.get("time"):
        time = TIME.fullmatch(str(settings["time"]).strip())
        if time is None:
            raise Unconvertible(f"time must be like 1s or 500ms, not {settings['time']!r:.50}.")
        limits = replace(limits, seconds=float(time[1]) / PER_SECOND[time[2].lower()])
    if settings.get("memory"):
        memory = MEMORY.fullmatch(str(settings["memory"]).strip())
        if memory is None:
            raise Unconvertible(f"memory must be like 256m or 1g, not {settings['memory']!r:.50}.")
        limits = replace(limits, memory_mib=math.ceil(float(memory[1]) * MIB_PER_UNIT[(memory[2] or "m").lower()]))
    return limits


def _subtasks(config: Settings, files: dict[str, Path], source: Source) -> list[Settings]:
    """Return the subtasks with their ids and cases. If the settings list no test, the files' names decide."""
    if config.get("cases"):
        return [{"id": 1, "type": "sum", "cases": config["cases"]}]
    said = [mapping(subtask, "A subtask") for subtask in sequence(config.get("subtasks"))]
    subtasks = {}
    for position, subtask in enumerate(said, start=1):
        key = int(number(subtask.get("id", position), "The id of a subtask"))
        if key in subtasks:
            raise Unconvertible(f"Two subtasks have the id {key}.")
        subtasks[key] = subtask | {"id": key}
    if not any(subtask.get("cases") for subtask in said):
        _add_named_tests(subtasks, files, source)
    return [subtasks[key] for key in sorted(subtasks)]


def _add_named_tests(subtasks: dict[int, Settings], files: dict[str, Path], source: Source) -> None:
    """`a2-1.in` is in subtask 2, which counts whole. Tests such as `a1.in` are in subtask 1, and each earns its own points."""
    cases: dict[int, list[Settings]] = {}
    taken: set[str] = set()
    by_lower_name = {name.lower(): name for name in files}
    for name in sorted(files, key=natural):
        answer = next((by_lower_name[one] for one in _answer_names(name.lower()) if one in by_lower_name), None)
        stem = INPUT_ENDING.sub("", name)
        numbers = LAST_NUMBERS.search(stem)
        if answer and (numbers or FIRST_NUMBER.match(stem)):
            named_subtask = numbers["subtask"] if numbers else None
            key = int(named_subtask or 1)
            subtasks.setdefault(key, {"id": key, "type": "min" if named_subtask else "sum"})
            cases.setdefault(key, []).append({"input": name, "output": answer})
            taken |= {name, answer}
    if not cases:
        raise Unconvertible("It has no tests. Hydro needs pairs such as 1.in and 1.out in testdata/, or a list of them in config.yaml.")
    left_out = [name for name in files if name.lower().endswith((".in", ".out", ".ans")) and name not in taken]
    if left_out:
        text = "Left out as in Hydro, because the partner or a number in the name is missing"
        source.warn("unpaired tests", text, left_out, basis="name")
    for key, own in cases.items():
        subtasks[key]["cases"] = own


def _answer_names(name: str) -> list[str]:
    if numbered := NUMBERED_ENDING.fullmatch(name):
        names = [f"{numbered[1]}.{ending}{numbered[2]}" for ending in ("ou", "out")]
    elif INPUT_ENDING.search(name):
        names = [INPUT_ENDING.sub(ending, name) for ending in (".out", ".ans", ".out.txt", ".ans.txt", ".txt")]
    else:
        return []
    renamed = [one.replace("input", "output") for one in names]
    # A text file is an answer only by the word output in its name.
    return [one for one in (*names, *renamed) if one != INPUT_ENDING.sub(".txt", name)]


def _divided(points: float, parts: list[Settings]) -> list[float]:
    """Return the points of each part. Those without a score, or with 0, share what the others leave."""
    stated = [number(part.get("score") or 0, "score") for part in parts]
    shares = iter(whole_shares(max(points - add_points(stated), 0), stated.count(0)))
    return [score or next(shares) for score in stated]


def _group(subtask: Settings, cases: list[Settings], tests: list[Test], points: float) -> Group:
    name, kind = str(subtask["id"]), subtask.get("type") or "min"
    needs = tuple(str(need) for need in sequence(subtask.get("if")))
    if any(test.input is None and test.answer is None for test in tests):
        raise Unconvertible(f"A test of subtask {name} has neither input nor output.")
    if kind == "sum":
        scored = [replace(test, points=own) for test, own in zip(tests, _divided(points, cases), strict=True)]
        return Group(name, scored, needs=needs)
    if kind == "min" or (kind == "max" and len(tests) == 1):
        scores = [number(case["score"], "score") for case in cases if case.get("score")]
        return Group(name, tests, min([points, *scores]), needs)
    raise Unconvertible(f"Subtask {name} has the type {kind!s:.50}, which is not supported. sum and min are.")


def _file(name: object, files: dict[str, Path]) -> Path | None:
    if name in NO_FILE:
        return None
    bare_name = str(name).rpartition("/")[2]
    if bare_name not in files:
        raise Unconvertible(f"The settings name the test file {name!s:.200}, which is missing.")
    return files[bare_name]

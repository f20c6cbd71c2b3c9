"""Only contests/schedule/store.py writes a contest's times, so every change has a plan."""

import ast
import re
from pathlib import Path

import pytest

PROJECT = Path(__file__).resolve().parents[3]
WRITER = "contests/schedule/store.py"
ALLOWED = {
    # A trial run that is reset loses its submissions, and with them the starts of its windows.
    "contests/submissions/erase.py": ["personal_times.update"],
}
COLUMNS = {"opens_at", "closes_at", "freeze_at", "thaw_at", "extra_minutes"}
TABLES = {
    "Interruption",
    "WindowLength",
    "PersonalTime",
    "CountdownPause",
    "LatePeriod",
    "late_period",
    "interruptions",
    "personal_times",
    "window_length",
}
WRITES = {"create", "update", "update_or_create", "get_or_create", "bulk_create", "bulk_update", "save", "delete"}
BUILDERS = {"Activity", "Round", "setattr"}
SQL = re.compile(
    r"(update|insert\s+into|delete\s+from)\s+contests_(interruption|windowlength|lateperiod|personaltime|countdownpause)\b"
    rf"|update\s+contests_(activity|round)\b[^;]*\b({'|'.join(COLUMNS)})\s*=",
    re.IGNORECASE,
)


def names_in(nodes):
    """Return every name, attribute, keyword and string below these nodes."""
    inner = [one for node in nodes for one in ast.walk(node)]
    fields = {ast.Name: "id", ast.Attribute: "attr", ast.keyword: "arg", ast.Constant: "value"}
    return {getattr(one, fields[type(one)]) for one in inner if type(one) in fields}


def writes_in(source):
    """Yield each place that assigns such a column, passes one to a write, or writes a table of times."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store) and node.attr in COLUMNS:
            yield f"{node.attr} ="
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and SQL.search(node.value):
            yield "SQL"
        if not isinstance(node, ast.Call):
            continue
        called = getattr(node.func, "attr", getattr(node.func, "id", ""))
        if called in WRITES | BUILDERS:
            yield from (f"{called}({name})" for name in sorted(COLUMNS & names_in([*node.args, *node.keywords])))
        if called in WRITES:
            yield from (f"{name}.{called}" for name in sorted(TABLES & names_in([node.func])))
        if called in TABLES:
            yield f"{called}()"


def test_no_other_code_writes_times():
    found = {}
    for package in ("contests", "config", "judging"):
        for path in (PROJECT / package).rglob("*.py"):
            if "migrations" not in path.parts and (writes := list(writes_in(path.read_text()))):
                found[path.relative_to(PROJECT).as_posix()] = writes
        found |= {str(path): ["SQL"] for path in (PROJECT / package).rglob("*.sql") if SQL.search(path.read_text())}

    assert found.pop(WRITER)
    assert found == ALLOWED


@pytest.mark.parametrize(
    "source",
    [
        "row.closes_at += by",
        "row.freeze_at = row.thaw_at = None",
        "setattr(row, 'opens_at', now)",
        "row.save(update_fields=['thaw_at'])",
        "Round.objects.filter(id=key).update(closes_at=None)",
        "Activity.objects.update_or_create(slug=slug, defaults={'opens_at': now})",
        "Activity(opens_at=now)",
        "row.interruptions.create(**times)",
        "WindowLength.objects.filter(round=part).delete()",
        "cursor.execute('UPDATE contests_activity SET title = %s, thaw_at = %s')",
    ],
)
def test_a_write_is_seen(source):
    assert list(writes_in(source))

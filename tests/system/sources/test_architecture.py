"""The house's rules that a machine can check."""

import ast
import functools
import re
import subprocess
import sys
from collections.abc import Iterator
from graphlib import TopologicalSorter
from pathlib import Path

import pytest
from django.apps import AppConfig

from config.features import FEATURES
from config.shared.registry import PANELS

pytestmark = pytest.mark.slow

PROJECT = Path(__file__).resolve().parents[3]
# Our packages that each package may import. The agent is a program of its own.
MAY_IMPORT = {
    "db_backend": {"db_backend"},
    "config/shared": {"config.shared", "db_backend"},
    "runners/agent": {"runners.agent"},
    "runners": {"runners", "config.shared"},
    # Approving and retagging are verbs of the queue.
    "runners/admin": {"runners", "judging", "config.shared"},
    "runners/api": {"runners", "judging", "config.shared"},
    "judging": {"judging", "runners", "config.shared", "db_backend"},
    "contests": {"contests", "judging", "runners", "config.shared"},
    "config": {"config", "contests", "judging", "runners", "db_backend"},
    "queue_contract": {"queue_contract"},
}
# The rooms and files of judging/, from the ground up: each may import only those before it.
JUDGING = [
    *("rules", "errors", "text", "json_documents", "sql", "notify", "models", "transactions"),
    *("files", "ledger", "rejudging", "verification", "queue", "health", "api", "channel", "markup", "admin"),
    *("apps", "startup", "hooks", "urls", "management"),
    *("audit", "feed", "replay", "rows", "wake"),  # earlier names, only for programs of others
]
# The same for the core of contests/ and for its operators' pages. The features stand above the core, and only the demo above them.
CORE = [
    *("errors", "standings", "access", "models", "matters", "registry", "tasks"),
    *("audited", "visibility", "secrecy", "scoreboard", "pools", "accounts"),
    *("apps", "login", "problems", "changes", "submissions", "schedule"),
    *("api", "site", "admin", "templatetags", "startup", "hooks", "urls", "upgrade"),
]
NEEDS = {name.removeprefix("contests."): AppConfig.create(name).needs for name in FEATURES}
IN_ORDER = TopologicalSorter({name: [need.removeprefix("contests.") for need in needs] for name, needs in NEEDS.items()})
CONTESTS = [*CORE, *IN_ORDER.static_order(), "demo", "management"]
ADMIN = [
    *("shared", "menu", "search", "users", "runners", "submissions", "rejudgings", "queue"),
    *("problems", "teams", "results", "contest", "overview", "answers", "urls"),
]
ORDERS = {"judging": JUDGING, "contests": CONTESTS, "contests.admin": ADMIN}
OURS = {"config", "contests", "db_backend", "judging", "queue_contract", "runners"}
NOT_FOR_THE_AGENT = {"django", "rest_framework", "channels", "psycopg"}

SOURCES = sorted(path for name in OURS for path in (PROJECT / name).rglob("*.py") if "migrations" not in path.relative_to(PROJECT).parts)


def package_of(path: Path, *, project: Path = PROJECT) -> str:
    """The entry of MAY_IMPORT a file falls under: the longest that fits."""
    place = path.relative_to(project).as_posix()
    return max((name for name in MAY_IMPORT if place.startswith(f"{name}/")), key=len)


@functools.cache
def nodes(path: Path) -> list[ast.AST]:
    """Return the statements of a file, inner ones included, but none that only a type checker reads. All checks share one reading."""
    found = [node for node in ast.walk(ast.parse(path.read_text())) if isinstance(node, ast.stmt)]
    for_types = [node for node in found if isinstance(node, ast.If) and getattr(node.test, "id", "") == "TYPE_CHECKING"]
    never_run = {statement for node in for_types for statement in node.body}
    return [node for node in found if node not in never_run]


def imports(path: Path, *, project: Path = PROJECT) -> Iterator[str]:
    """The full names of all modules a file imports, wherever in it."""
    package = path.relative_to(project).parts[:-1]
    for node in nodes(path):
        if isinstance(node, ast.Import):
            yield from (name.name for name in node.names)
        elif isinstance(node, ast.ImportFrom):
            base = ".".join(package[: len(package) - node.level + 1]) if node.level else ""
            module = ".".join(part for part in (base, node.module) if part)
            # `from runners import agent` names the module only in its second half.
            yield from (f"{module}.{name.name}" for name in node.names)


def forbidden_imports(path: Path, *, project: Path = PROJECT) -> list[str]:
    """Imports against the arrows."""
    allowed = MAY_IMPORT[package_of(path, project=project)]
    return [
        name
        for name in imports(path, project=project)
        if name.split(".")[0] in {*OURS, "tests"} and not any(f"{name}.".startswith(f"{ours}.") for ours in allowed)
    ]


def module_of(path: Path) -> str:
    """Return the name by which others import a file."""
    return ".".join(path.relative_to(PROJECT).with_suffix("").parts).removesuffix(".__init__")


def files_imported(path: Path) -> set[str]:
    """Return which of our files a file imports, by their modules' names."""
    found = {name if name in MODULES else name.rpartition(".")[0] for name in imports(path)}
    return (found & MODULES) - {module_of(path)}


MODULES = {module_of(path) for path in SOURCES}


@pytest.fixture(scope="module", autouse=True)
def _forget_the_sources():
    yield
    nodes.cache_clear()


def test_the_sources_are_found():
    assert {package_of(path) for path in SOURCES} >= OURS


def test_imports_follow_the_arrows():
    against = [f"{path.relative_to(PROJECT)} imports {name}" for path in SOURCES for name in forbidden_imports(path)]

    assert not against, "\n".join(against)


def test_no_files_import_each_other_in_a_circle():
    TopologicalSorter({module_of(path): files_imported(path) for path in SOURCES}).prepare()


def part_of(module, package):
    """Return the folder or file directly below the package that holds the module, or None."""
    return module.removeprefix(f"{package}.").split(".")[0] if module.startswith(f"{package}.") else None


@pytest.mark.parametrize("package", ORDERS)
def test_each_part_imports_only_those_below_it(package):
    order = ORDERS[package]
    parts = {path: part for path in SOURCES if (part := part_of(module_of(path), package))}
    assert set(parts.values()) == set(order)

    # A feature can extend one of the commands, which stand above all.
    upwards = [
        f"{module_of(path)} imports {name}"
        for path, part in parts.items()
        if ".management.commands." not in module_of(path).removeprefix(f"{package}.")
        for name in files_imported(path)
        if part_of(name, package) in order[order.index(part) + 1 :]
    ]
    assert upwards == []


def test_only_features_that_declare_it_import_a_feature():
    strangers = []
    for path in SOURCES:
        own = part_of(module_of(path), "contests")
        allowed = {own, *(need.removeprefix("contests.") for need in NEEDS.get(own, ()))}
        met = {part_of(name, "contests") for name in imports(path)} & NEEDS.keys()
        # The demo plays a contest with all of them.
        if own != "demo":
            strangers += [f"{path.relative_to(PROJECT)} imports {feature}" for feature in met - allowed]

    assert strangers == []


NAMES_OF = {
    "comments": r"contests[./]comments|comments/|LineComment|linecomment|line_comments|comment_|_comment\b|\bdiscussion|[Cc]ommented",
    "runs": r"contests[./]runs|\bruns/|RUN_TYPE|RunLane|\bRun\.objects|runs_of|for_runs|start_run|options\.runs|\brun_(input|wait)",
    "similarity": r"contests[./]similarity|similarity/|SimilarityReport|jury_similar|[\"']similar[\"']|[Ss]imilar programs",
}
"""How code, templates and scripts would name a feature. The plain words also mean other things."""
# The runner is a program of its own, and an importer reads comments in other people's files.
MAY_NAME = re.compile(r"config/features\.py|.*/(models|migrations|locale|vendor)/|runners/agent/|contests/importing/(formats|teams)/")


@pytest.mark.parametrize("feature", NAMES_OF)
def test_no_file_outside_a_features_folders_names_it(feature):
    folders = ("config", "contests", "judging", "runners", "templates")
    files = [path for folder in folders for path in (PROJECT / folder).rglob("*") if path.suffix in {".py", ".html", ".js", ".css", ".sql"}]
    outside = {path.relative_to(PROJECT).as_posix(): path for path in files if feature not in path.relative_to(PROJECT).parts[:2]}

    naming = [name for name, path in outside.items() if not MAY_NAME.match(name) and re.search(NAMES_OF[feature], path.read_text())]

    assert naming == []


def test_every_panel_has_a_place_and_every_place_a_panel():
    templates = "".join(path.read_text() for path in (PROJECT / "templates").rglob("*.html"))

    assert {panel.place for panel in PANELS} == set(re.findall(r'{% panels "([^"]+)"', templates))


def test_pages_streams_and_apis_leave_exams_to_the_core():
    """They get a team's submissions from contests/secrecy.py, and boards from contests/scoreboard/."""
    deciding = re.compile(r"shows_results|withheld_parts|access\.withheld|Feedback\.EXAM")
    of_the_core = ("access", "secrecy", "scoreboard", "schedule", "changes")
    above = [path for path in SOURCES if part_of(module_of(path), "contests") not in (None, *of_the_core)]
    for_teams = [path for path in above if "admin" not in module_of(path).split(".")]

    assert [path for path in above if deciding.search(path.read_text())] == []
    assert [path for path in for_teams if "contests.visibility.submissions_in" in imports(path)] == [
        PROJECT / "contests/api/submissions.py"
    ]


def test_the_agent_needs_nothing_of_the_server():
    met = {name.split(".")[0] for path in SOURCES if package_of(path) == "runners/agent" for name in imports(path)}

    assert met & NOT_FOR_THE_AGENT == set()


def test_the_server_does_not_import_the_sandbox():
    server = [path for path in SOURCES if package_of(path) != "runners/agent"]
    used = sorted({name for path in server for name in files_imported(path) if name.startswith("runners.agent")})
    code = f"import sys, {', '.join(used)}; print(*sys.modules)"
    loaded = subprocess.check_output([sys.executable, "-c", code], cwd=PROJECT, text=True).split()

    assert "runners.agent.packages.formats" in loaded
    assert "runners.agent.sandbox" not in loaded


def test_an_import_against_the_arrows_is_seen(tmp_path):
    stray = tmp_path / "runners" / "stray.py"
    stray.parent.mkdir()
    stray.write_text("def late():\n    from judging import queue\n    import contests.models\n    from runners.agent import loop\n")

    assert forbidden_imports(stray, project=tmp_path) == ["judging.queue", "contests.models"]


def test_nothing_happens_by_signal():
    met = [
        (str(path.relative_to(PROJECT)), name)
        for path in SOURCES
        for name in imports(path)
        if name.startswith(("django.dispatch", "django.db.models.signals", "django.core.signals"))
        # The one way to do something after each `migrate`.
        and name != "django.db.models.signals.post_migrate"
    ]

    assert met == []


def test_tests_import_nothing_from_a_conftest_or_another_test():
    pattern = re.compile(r"^\s*from tests\S*\.(conftest|test_\w+) import", re.MULTILINE)

    assert [path.name for path in (PROJECT / "tests").rglob("*.py") if pattern.search(path.read_text())] == []

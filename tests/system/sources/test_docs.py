"""The documentation's links lead somewhere: files exist, and so do the headings that they name."""

import re
from fnmatch import fnmatchcase
from pathlib import Path

import yaml

from config.launcher.launch import PROJECT as ROOT
from config.manual import sources

PAGES = [
    *(ROOT / name for name in ("README.md", "CONTRIBUTING.md", "SECURITY.md", "runners/agent/README.md")),
    *sorted((ROOT / "docs").rglob("*.md")),
]
LINK = re.compile(r"\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)")


def prose(page: Path) -> str:
    return re.sub(r"```.*?```", "", page.read_text(), flags=re.DOTALL)


def anchors(page: Path) -> set[str]:
    """The names that GitHub gives to headings."""
    headings = re.findall(r"(?m)^#+ (.+)$", prose(page))
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def test_links_lead_somewhere():
    broken = []
    for page in PAGES:
        for place, heading in LINK.findall(prose(page)):
            target = (page.parent / place).resolve() if place else page
            if not target.exists() or (heading and heading not in anchors(target)):
                broken.append(f"{page.relative_to(ROOT)} links to {place}#{heading}")

    assert not broken, "\n".join(broken)


def test_every_page_is_reached_from_the_readme():
    reached, left = set(), [PAGES[0]]
    while left:
        page = left.pop()
        if page not in reached and page.suffix == ".md" and page.exists():
            reached.add(page)
            left += [(page.parent / place).resolve() for place, _ in LINK.findall(prose(page)) if place]

    assert set(PAGES) <= reached


def test_files_that_pages_and_comments_name_exist():
    folders = "config|contests|docs|judging|runners|templates|tests"
    named = re.compile(rf"(?<![\w/.])(?:{folders})/[\w./-]*\.(?:py|sql|md|html|toml|yaml)\b")
    texts = [*PAGES, *(path for folder in folders.split("|") for path in (ROOT / folder).rglob("*") if path.suffix in {".py", ".sql"})]
    # A released migration is never edited, even when a file that it mentions has moved.
    texts = [path for path in texts if path.parent.name != "migrations"]

    names = {(str(path.relative_to(ROOT)), name) for path in texts for name in named.findall(path.read_text())}

    # The notepad is the contributing guide's example.
    assert {(page, name) for page, name in names if "/notepad/" not in name and not (ROOT / name).exists()} == set()


def test_tests_that_pages_name_exist():
    tests = "\n".join(path.read_text() for path in (ROOT / "tests").rglob("*.py"))

    assert {name for page in PAGES for name in re.findall(r"`(test_\w+)`", page.read_text()) if f"def {name}(" not in tests} == set()


def test_the_workflow_runs_the_gate_and_wide_for_changes_and_everything_on_a_schedule():
    workflow = yaml.load((ROOT / ".github/workflows/ci.yml").read_text(), yaml.BaseLoader)
    conditions = {step.get("run"): step.get("if") for step in workflow["jobs"]["checks"]["steps"]}

    assert {"push", "pull_request", "schedule"} <= workflow["on"].keys()
    assert conditions["bash .ci/run gate wide"] == "github.event_name != 'schedule'"
    assert conditions["bash .ci/run all"] == "github.event_name == 'schedule'"


def test_the_build_of_an_image_gets_every_file_of_the_manual():
    allowed = [line[1:].split("/") for line in (ROOT / ".dockerignore").read_text().splitlines() if line.startswith("!")]

    def is_allowed(file):
        return any(all(map(fnmatchcase, file.parts, pattern, strict=False)) for pattern in allowed)

    assert [str(file) for file in sources.read() if not is_allowed(file)] == []

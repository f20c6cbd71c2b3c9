"""Bound a package's files of settings together. They are parsed in the runner's and the server's own process."""

import re
from pathlib import Path

from runners.agent.errors import Invalid
from runners.agent.packages.sizes import MB, megabytes
from runners.agent.packages.yaml_documents import MAX_ITEMS, count_items

AT_THE_TOP = ("config.yml", "problem.yaml", "domjudge-problem.ini", ".timelimit", "submissions.json")
OF_SUBMISSIONS = ("submissions/submissions.yaml", "submissions/submissions.json")
OF_TESTS = re.compile(r"data/(?!.*\.files/).*\.(?:yaml|args)")
MAX_BYTES = 4 * MB


def check_settings(root: Path) -> None:
    """Raise Invalid if the settings of the package at `root` would take too long to read."""
    of_tests = sorted(str(path.relative_to(root)) for path in root.glob("data/**/*"))
    size = items = 0
    for name in (*AT_THE_TOP, *OF_SUBMISSIONS, *filter(OF_TESTS.fullmatch, of_tests)):
        path = root / name
        if not path.is_file():
            continue
        size += path.stat().st_size
        if size > MAX_BYTES:
            raise Invalid("package", [f"{name[:200]}: the package has more than {megabytes(MAX_BYTES)} of settings"])
        if path.suffix in {".yaml", ".yml"}:
            items += count_items(path.read_bytes())
        if items > MAX_ITEMS:
            raise Invalid("package", [f"{name[:200]}: the package has more than {MAX_ITEMS:,} keys and list items in its settings"])

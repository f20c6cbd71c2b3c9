"""Bound a package's files of settings together. They are parsed in the runner's and the server's own process."""

import re
from pathlib import Path

from runners.agent.errors import Invalid
from runners.agent.rules.sizes import MB, megabytes
from runners.agent.rules.yaml_documents import MAX_VALUES, count_values, most_values

AT_THE_TOP = ("config.yml", "problem.yaml", "domjudge-problem.ini", ".timelimit", "submissions.json")
OF_SUBMISSIONS = ("submissions/submissions.yaml", "submissions/submissions.json")
OF_TESTS = re.compile(r"data/(?!.*\.files/).*\.(?:yaml|args)")
MAX_BYTES = 4 * MB
MAX_ARGUMENT_BYTES = 8 * MB


def check_settings(root: Path) -> None:
    """Raise Invalid if the settings of the package at `root` would take too long to read."""
    of_tests = sorted(str(path.relative_to(root)) for path in root.glob("data/**/*"))
    names = (*AT_THE_TOP, *OF_SUBMISSIONS, *filter(OF_TESTS.fullmatch, of_tests))
    files = [root / name for name in names if (root / name).is_file()]
    _check_size([path for path in files if path.suffix != ".args"], MAX_BYTES, "settings")
    _check_size([path for path in files if path.suffix == ".args"], MAX_ARGUMENT_BYTES, ".args files")

    documents = [path.read_bytes() for path in files if path.suffix in {".yaml", ".yml"}]
    # Counting takes as long as reading, and few packages come near the limit.
    if sum(map(most_values, documents)) <= MAX_VALUES:
        return
    left = MAX_VALUES
    for document in documents:
        left -= count_values(document, limit=left)
        if left < 0:
            raise Invalid("package", [f"its YAML files have more than {MAX_VALUES:,} keys and values together"])


def _check_size(files: list[Path], limit: int, kind: str) -> None:
    if sum(path.stat().st_size for path in files) > limit:
        largest = max(files, key=lambda path: path.stat().st_size)
        raise Invalid("package", [f"it has more than {megabytes(limit)} of {kind}; the largest file is {largest.name}"])

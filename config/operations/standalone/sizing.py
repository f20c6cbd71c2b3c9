"""How `start` judges, and how many servers the machine's memory allows."""

from dataclasses import dataclass

from judging.text import many

GIB = 1 << 30
SITE_BYTES = 3 * GIB // 2
"""For all processes of a busy site, with their caches and a compiler."""


@dataclass(frozen=True, slots=True)
class Sizing:
    """A machine, and the operator's options for its runner."""

    cores: int
    memory_bytes: int
    workers: int = 1
    parallel_tests: int = 1
    cgroup: str | None = None

    @property
    def is_small(self) -> bool:
        """Return True if programs need the memory that a second server would take."""
        return self.memory_bytes <= SITE_BYTES

    def runner_options(self) -> list[str]:
        options = [f"--workers={self.workers}", f"--parallel-tests={self.parallel_tests}"]
        return [*options, f"--cgroup={self.cgroup}"] if self.cgroup else options

    def sentence(self) -> str:
        machine = f"{many(self.cores, 'core')} and {self.memory_bytes / GIB:.1f} GiB"
        tests = max(self.parallel_tests, self.workers)
        runs = f"{many(self.workers, 'submission')} and {many(tests, 'test')}"
        saving = ", with one server to save memory" if self.is_small else ""
        return f"{machine}: judging {runs} at a time{saving}. --workers and --parallel-tests change that."

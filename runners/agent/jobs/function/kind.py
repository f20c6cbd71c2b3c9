"""Give a claimed job to the function of its type."""

import contextlib
import hashlib
import queue
import tempfile
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from runners.agent.client.claim import Claim
from runners.agent.errors import Interrupted, Unavailable, Unjudgeable
from runners.agent.jobs.function.host import Call
from runners.agent.jobs.function.loading import Code
from runners.agent.jobs.function.process import FunctionFailed, Host
from runners.agent.jobs.function.requests import Requests
from runners.agent.jobs.kind import Fetch, HeldJob, JobKind
from runners.agent.packages.archive import name_fault
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.text import first_line, printable

JUDGE_S = 120
REMEDY = "correct it. “assize-runner try” shows the traceback"


class Functions(JobKind):
    """`targets` names the function of each problem type."""

    def __init__(self, targets: Mapping[str, str], *, scratch: Path, seconds: int = JUDGE_S) -> None:
        self.targets = targets
        self.proven_file = f"judges-{hashlib.sha256(repr(targets).encode()).hexdigest()[:10]}"
        self._scratch = scratch
        self._seconds = seconds
        self._code: dict[str, Code] = {}
        """Each target's code when it last loaded."""

        self._idle: queue.SimpleQueue[Host] = queue.SimpleQueue()

    def prove(self) -> None:
        """Load each function, so that a mistake shows before any job."""
        for target in self.targets.values():
            self._load(target)

    def condition(self) -> dict[str, Any]:
        digests = {name: self._code[target].digest for name, target in self.targets.items() if target in self._code}
        return {"judges": digests}

    def refresh(self) -> None:
        for target in self.targets.values():
            if target not in self._code or self._code[target].has_changed():
                # Its jobs tell the jury of a judge that does not load.
                with contextlib.suppress(Unavailable, OSError):
                    self._load(target)

    def _load(self, target: str) -> None:
        deadline = time.monotonic() + JUDGE_S
        with self._host() as host:
            try:
                host.call(Call(target), lambda _: None, lambda: time.monotonic() > deadline)
            except FunctionFailed as failure:
                last_line = first_line(host.printed.rstrip().rpartition(b"\n")[2])
                raise Unavailable(f"{failure}. {last_line}".strip(), REMEDY) from failure
            except Interrupted:
                raise Unavailable(f"the judge {target} did not load within {JUDGE_S} s", REMEDY) from None
            if host.code:
                self._code[target] = host.code

    def do(self, job: HeldJob, executor: Executor) -> dict[str, Any]:
        """Return the function's result. What it printed is the log."""
        claim = job.claim
        # The channel would cancel a longer job for good, and not say why.
        seconds = min(self._seconds, claim.frame.get("timeout", self._seconds))
        with contextlib.ExitStack() as stack:
            call = stack.enter_context(self._call(claim, job.fetch, executor.tools.cache))
            host = stack.enter_context(self._host())
            requests = Requests(executor, claim, call.job["files"], stack)
            executor.allow(seconds)
            try:
                report = host.call(call, requests, executor.must_stop)
            except Interrupted:
                if executor.cancelled():
                    raise
                # Another lease would take as long, while other teams wait.
                bound = "the runner's --judge-seconds" if seconds == self._seconds else "the problem's timeout"
                raise Unjudgeable(f"The judge did not end within {seconds} s. The jury can raise {bound}.") from None
            finally:
                if log := b"\n".join([*map(str.encode, requests.hidden_logs), host.printed]):
                    job.attachments["log"] = printable(log, 1 << 20).encode()
            if host.code:
                report["judgeDigest"] = host.code.digest
                self._code[call.target] = host.code
        if not executor.tools.sandbox.isolated:
            report["extra"] = {**report.get("extra", {}), "isolated": False}
        return report

    def close(self) -> None:
        while not self._idle.empty():
            self._idle.get().close()

    @contextlib.contextmanager
    def _host(self) -> Iterator[Host]:
        try:
            host = self._idle.get_nowait()
        except queue.Empty:
            host = Host()
        if not host.is_alive():
            host.close()
            host = Host()
        try:
            yield host
        except BaseException:
            host.close()
            raise
        self._idle.put(host)

    @contextlib.contextmanager
    def _call(self, claim: Claim, fetch: Fetch, cache: Cache) -> Iterator[Call]:
        """Hold the job's files. After a kill, the next start empties the scratch folder."""
        with tempfile.TemporaryDirectory(dir=self._scratch) as name, self._package(claim, fetch, cache) as package:
            folder = Path(name).absolute()
            files = {}
            for number, file in enumerate(claim.files):
                is_plain = "/" not in file.file_name and not name_fault(file.file_name)
                path = folder / str(number) / (file.file_name if is_plain else "file")
                path.parent.mkdir()
                fetch(file, path)
                files[file.role] = path
            (folder / "work").mkdir()
            job = {"files": files, "package": package, "props": claim.opaque("props"), "config": claim.opaque("config")}
            yield Call(self.targets[claim.problem_type], folder / "work", job)

    @contextlib.contextmanager
    def _package(self, claim: Claim, fetch: Fetch, cache: Cache) -> Iterator[Path]:
        file = claim.package if claim.document.get("packageFileId") else None

        def make(folder: Path) -> None:
            (folder / "package").touch()
            if file:
                fetch(file, folder / "package")

        with cache.entry(f"file-{file.sha256.lower() if file else 'none'}", make) as folder:
            yield folder.absolute() / "package"

"""Give a claimed job to the function of its type."""

import contextlib
import queue
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path

from runners.agent import VERSION
from runners.agent.errors import LanguageBroken, Unavailable
from runners.agent.functions.host import Call
from runners.agent.functions.process import FunctionFailed, Host
from runners.agent.functions.sandboxed import run_sandboxed
from runners.agent.judging.checkers import Bench
from runners.agent.judging.repeat import Repeat
from runners.agent.packages.archive import name_fault
from runners.agent.sandbox import Cancelled
from runners.agent.text import printable
from runners.agent.worker.job import Claim
from runners.agent.worker.judge_job import Fetch, failed
from runners.agent.worker.spool import Finished

JUDGE_S = 120


class Functions:
    """`targets` names the function of each problem type. Safe for several threads."""

    def __init__(self, targets: Mapping[str, str], bench: Bench, *, scratch: Path, seconds: int = JUDGE_S) -> None:
        self.targets = targets
        self._bench = bench
        self._scratch = scratch
        self._seconds = seconds
        self._idle: queue.SimpleQueue[Host] = queue.SimpleQueue()

    def check(self) -> None:
        """Load each function, so that a mistake shows before any job. Raises Unavailable."""
        sandbox = partial(run_sandboxed, self._bench, Repeat())
        for target in self.targets.values():
            try:
                with self._host() as host:
                    host.call(Call(target), sandbox, lambda: False, seconds=JUDGE_S)
            except FunctionFailed as failure:
                raise Unavailable(str(failure), "correct it. “assize-runner try” shows the traceback") from failure

    def judge(self, claim: Claim, fetch: Fetch, cancelled: Cancelled) -> Finished:
        """Return the function's result or its failure, with what it printed as the log."""
        # The channel would cancel a longer job for good, and not say why.
        seconds = min(self._seconds, claim.frame.get("timeout", self._seconds))
        bench = replace(self._bench, used=set())
        sandbox = partial(run_sandboxed, bench, Repeat())
        try:
            with self._call(claim, fetch) as call, self._host() as host:
                try:
                    report = host.call(call, sandbox, cancelled, seconds=seconds)
                finally:
                    log = printable(host.printed, 1 << 20).encode()
                    attachments = {"log": log} if log else {}
        except (FunctionFailed, LanguageBroken) as failure:
            return replace(failed(claim, str(failure)), attachments=attachments, suspects=frozenset(bench.used))
        if not bench.box.isolated:
            report["extra"] = {**report.get("extra", {}), "isolated": False}
        return Finished(claim.job_id, claim.lease_token, {**report, "runnerVersion": VERSION}, attachments)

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
    def _call(self, claim: Claim, fetch: Fetch) -> Iterator[Call]:
        """Hold the job's files. After a kill, the next start empties the scratch folder."""
        with tempfile.TemporaryDirectory(dir=self._scratch) as name, self._package(claim, fetch) as package:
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
    def _package(self, claim: Claim, fetch: Fetch) -> Iterator[Path]:
        file = claim.package if claim.document.get("packageFileId") else None

        def make(folder: Path) -> None:
            (folder / "package").touch()
            if file:
                fetch(file, folder / "package")

        with self._bench.cache.entry(f"file-{file.sha256.lower() if file else 'none'}", make) as folder:
            yield folder.absolute() / "package"

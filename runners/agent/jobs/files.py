"""Fetch a job's package and its submission."""

import contextlib
import json
from collections.abc import Iterator
from pathlib import Path

from runners.agent.client.claim import File
from runners.agent.errors import InfrastructureFailure, Invalid, Unjudgeable
from runners.agent.jobs.kind import Fetch, HeldJob
from runners.agent.packages.archive import OverLimit
from runners.agent.packages.formats import KINDS, Readable, unpacked
from runners.agent.programs.cache import Cache
from runners.agent.programs.manifest import Manifest
from runners.agent.rules.judgement import Submission
from runners.agent.sandbox.memfd import Blob, Capture, holding

UNPACKING = 3
"""Names the cache's entries. Raise it when a package is unpacked differently, so that no earlier entry is used."""


@contextlib.contextmanager
def opened(problem_type: str, job: HeldJob, cache: Cache) -> Iterator[tuple[Readable, Manifest, Submission]]:
    """Hold the job's package, whose configuration is valid, its manifest, and the job's program."""
    claim = job.claim
    language, config, source = claim.language, claim.opaque("config"), claim.source
    with contextlib.ExitStack() as stack:
        holding_package = cached_package(problem_type, claim.package, job.fetch, cache)
        package, manifest = stack.enter_context(holding_package)
        with _no_machine_can("The problem's configuration is not valid."):
            package.configured(config)
        blob = stack.enter_context(in_memory(source, job.fetch))
        others = {file.file_name: stack.enter_context(in_memory(file, job.fetch)) for file in claim.beside}
        yield package, manifest, Submission(blob, source.file_name, language, others)


@contextlib.contextmanager
def cached_package(problem_type: str, file: File, fetch: Fetch, cache: Cache) -> Iterator[tuple[Readable, Manifest]]:
    """The package's unpacked folder, from the cache when it was there before. Raises Damaged.

    The block checks the data of those tests that it reads. They can have gigabytes, and many jobs end at the first.
    """
    kind = KINDS.get(problem_type)
    if kind is None:
        raise InfrastructureFailure(f"this runner does not judge {problem_type!r}")

    def make(folder: Path) -> None:
        zipped = folder / "package.zip"
        fetch(file, zipped)
        (folder / "content").mkdir()
        # A package that was just fetched is checked already. A cached one may have been damaged on this disk.
        with _no_machine_can("The problem's package is not valid."):
            notes = unpacked(zipped, folder / "content")
            kind.read(folder / "content", notes)
        (folder / "notes.json").write_text(json.dumps(notes))
        zipped.unlink()

    with cache.large_entry(f"package-{file.sha256.lower()}-{UNPACKING}", make) as manifest:
        notes = json.loads((manifest.folder / "notes.json").read_text())
        package = kind.read(manifest.folder / "content", tuple(notes))
        test_data = [path for test in package.tests for path in test.data]
        manifest.check(unread=test_data)
        yield package, manifest
        manifest.check(unread=test_data)


@contextlib.contextmanager
def in_memory(file: File, fetch: Fetch) -> Iterator[Blob]:
    """Fetch it into memory: it is small and needed once."""
    with Capture().filling() as capture:
        fetch(file, capture.path)
    blob = capture.seal()
    with holding(blob):
        yield blob


@contextlib.contextmanager
def _no_machine_can(sentence: str) -> Iterator[None]:
    """Raise Unjudgeable for what is Invalid. Its faults are for the jury: they may quote what participants must not read."""
    try:
        yield
    except OverLimit:
        raise  # Another machine may allow more.
    except Invalid as error:
        raise Unjudgeable(f"{sentence} The jury finds the reasons in the log.", "\n".join(error.faults)) from error

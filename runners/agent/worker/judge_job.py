"""Turn a claimed job into its report. The transport that claimed it provides the files."""

import contextlib
import json
import logging
import math
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any

from runners.agent import GENERATION, VERSION
from runners.agent.errors import WRONG_LANGUAGE, AgentError, InfrastructureFailure, Invalid, OutOfRoom, Unjudgeable, WrongLanguage
from runners.agent.generating.result import Attach, zipped_in_parts
from runners.agent.generating.tests import generate_tests
from runners.agent.judging.base import Trial
from runners.agent.judging.checkers import Bench
from runners.agent.judging.compiler import Missed
from runners.agent.judging.details import compilation, details, log
from runners.agent.judging.judgement import NO_FILE, Judged, Judgement, Progress, Submission
from runners.agent.judging.languages import Toolchains
from runners.agent.judging.places import Places
from runners.agent.judging.verdicts import Verdict
from runners.agent.packages import icpc
from runners.agent.packages.archive import OverLimit
from runners.agent.packages.cache import Cache
from runners.agent.packages.examples import thoroughly
from runners.agent.packages.expected import CHECKER_TRIAL, Demand
from runners.agent.packages.formats import KINDS, Kind, Readable, unpacked
from runners.agent.packages.icpc.generating_plan import GENERATED
from runners.agent.packages.judges import judge_for
from runners.agent.packages.manifest import Damaged, Manifest
from runners.agent.running import OUTPUT_ROLE, RAN
from runners.agent.running.inputs import Inputs, read_samples
from runners.agent.running.judges import run_program
from runners.agent.sandbox import Box, Cancelled
from runners.agent.sandbox.memfd import Blob, Capture, holding
from runners.agent.text import printable
from runners.agent.worker.job import Claim, File
from runners.agent.worker.spool import Finished

logger = logging.getLogger(__name__)
REASON_CHARACTERS = 4000
PROPS_LOG_CHARACTERS = 16 << 10
"""The whole document may have 256 KiB of JSON, in which one character can take six bytes."""


Fetch = Callable[[File, Path], None]
"""Bring a file of the job to a path, verified. Raises Interrupted or LeaseLost when the job is not ours any more."""


@dataclass(frozen=True, slots=True)
class Workshop:
    """All that judging needs of this machine."""

    box: Box
    toolchains: Toolchains
    cache: Cache
    places: Places = field(default_factory=Places)
    missed: Missed = field(default_factory=Counter)

    @property
    def bench(self) -> Bench:
        return Bench(self.box, self.toolchains, self.cache, self.missed)

    def work(
        self,
        claim: Claim,
        fetch: Fetch,
        cancelled: Cancelled,
        progress: Progress,
        on_test: Callable[[Judged], None] = lambda _: None,
        *,
        pause: Callable[[], None] = lambda: None,
    ) -> Finished:
        """Judge the job, and call `pause` before each test.

        Whatever is wrong with it becomes a failure with a reason; raises Interrupted when told to stop.
        """

        def before_test(done: int, total: int) -> None:
            progress(done, total)
            if done < total:
                pause()

        trial = Trial(self.box, self.toolchains, self.bench, cancelled, before_test, places=self.places, on_test=on_test)

        def judge() -> Finished:
            promise = self._promise(claim, fetch)
            if promise.get(CHECKER_TRIAL):
                return self._try_checker(claim, fetch, trial)
            notes, judgement = self._judge(claim, fetch, trial, promise)
            _rule_out_the_machine(trial, judgement)
            finished = judged(claim, judgement, notes, isolated=self.box.isolated)
            return replace(finished, attachments={**finished.attachments, **trial.evidence.attachments()})

        return self._reported(claim, trial, partial(_with_sound_cache, trial, judge))

    def generate(
        self,
        claim: Claim,
        fetch: Fetch,
        attach: Attach,
        cancelled: Cancelled,
        progress: Progress,
        *,
        pause: Callable[[], None] = lambda: None,
    ) -> Finished:
        """Generate the tests of the job's package, and attach them as they are made. Fails and raises as `work` does."""
        trial = Trial(self.box, self.toolchains, self.bench, cancelled, progress, places=self.places)

        def generate() -> Finished:
            with self._package(KINDS[icpc.TYPE], claim.package, fetch) as (package, manifest):
                with zipped_in_parts(attach) as store:
                    generate_tests(package.root, trial, store, pause)
                manifest.check()
            return Finished(claim.job_id, claim.lease_token, {"verdict": GENERATED, "runnerVersion": VERSION}, {})

        return self._reported(claim, trial, generate)

    def run(self, claim: Claim, fetch: Fetch, cancelled: Cancelled) -> Finished:
        """Run a team's program on the samples or on its own input. Fails and raises as `work` does."""
        trial = Trial(self.box, self.toolchains, self.bench, cancelled, places=self.places)

        def run() -> Finished:
            props = claim.opaque("props")
            problem_type = str(props.get("type"))
            with self._opened(problem_type, claim, fetch) as (package, manifest, submission), contextlib.ExitStack() as stack:
                own = stack.enter_context(self._input(claim.input, fetch)) if props.get("ownInput") else None
                inputs = Inputs(read_samples(props), own)
                checking = _checking_tests(trial, manifest)
                transcript = run_program(
                    problem_type, checking, package, config=claim.opaque("config"), submission=submission, inputs=inputs
                )
            report = {"verdict": RAN, "runnerVersion": VERSION}
            return Finished(claim.job_id, claim.lease_token, report, {OUTPUT_ROLE: transcript.attachment()})

        return self._reported(claim, trial, partial(_with_sound_cache, trial, run))

    def delegate(self, claim: Claim, judge: Callable[[], Finished], cancelled: Cancelled) -> Finished:
        """Let a function or an image judge the job. Fails and raises as `work` does."""
        return self._reported(claim, Trial(self.box, self.toolchains, self.bench, cancelled), judge)

    def _reported(self, claim: Claim, trial: Trial, do_job: Callable[[], Finished]) -> Finished:
        """Return the job's report, or that of its failure."""
        try:
            with self.places.job():
                return do_job()
        except Unjudgeable as failure:
            finished = unjudgeable(claim, failure)
        except OutOfRoom as failure:
            return replace(failed(claim, str(failure)), out_of_room=failure)
        except InfrastructureFailure as failure:
            finished = failed(claim, str(failure))
        except AgentError:
            raise
        except Exception as error:
            # A fault of ours or of the machine must come back to the queue with its name, not kill the agent.
            logger.exception("job %s could not be judged", claim.job_id)
            finished = failed(claim, f"the runner failed: {type(error).__name__}: {error}")
        finally:
            self.box.discard_prepared()
        # A broken compiler may have built the jury's programs, and every further attempt would fail at them.
        self.cache.remove(trial.bench.entries)
        return replace(finished, suspects=frozenset(trial.bench.used))

    def prepare(self, problem_type: str, file: File, fetch: Fetch, cancelled: Cancelled) -> None:
        """Have a package and the programs in it ready for its first job. Raises InfrastructureFailure, Interrupted."""
        kind = KINDS[problem_type]
        trial = Trial(self.box, self.toolchains, self.bench, cancelled)
        try:
            with self._package(kind, file, fetch) as (package, _):
                judge_for(problem_type, trial).prepare(package)
        finally:
            self.box.discard_prepared()

    @contextlib.contextmanager
    def _opened(self, problem_type: str, claim: Claim, fetch: Fetch) -> Iterator[tuple[Readable, Manifest, Submission]]:
        """The job's package, whose configuration is valid, with its manifest, and the job's program."""
        kind = KINDS.get(problem_type)
        if kind is None:
            raise InfrastructureFailure(f"this runner does not judge {problem_type!r}")
        language, config, source = claim.language, claim.opaque("config"), claim.source
        with self._package(kind, claim.package, fetch) as (package, manifest), contextlib.ExitStack() as stack:
            with _no_machine_can("The problem's configuration is not valid."):
                package.configured(config)
            blob = stack.enter_context(self._source(source, fetch))
            others = {file.file_name: stack.enter_context(self._source(file, fetch)) for file in claim.beside}
            yield package, manifest, Submission(blob, source.file_name, language, others)

    def _judge(self, claim: Claim, fetch: Fetch, trial: Trial, promise: Mapping[str, Any]) -> tuple[tuple[str, ...], Judgement]:
        with self._opened(claim.problem_type, claim, fetch) as (package, manifest, submission):
            trial = _checking_tests(trial, manifest)
            config = claim.opaque("config")
            judgement = judge_for(claim.problem_type, trial).judge(package, config, submission)
            # Tests that were not run can decide whether the jury's promise is kept.
            if any(Demand.read(document).is_open(judgement) for document in promise.get("demands", ())):
                trial.evidence.forget()
                judgement = judge_for(claim.problem_type, trial).judge(package, thoroughly(claim.problem_type, config), submission)
            return package.notes, judgement

    def _promise(self, claim: Claim, fetch: Fetch) -> dict[str, Any]:
        """Return what the jury expects of the job. It is empty for a participant's submission."""
        if claim.promise is None:
            return {}
        with self._source(claim.promise, fetch) as said:
            return dict(json.loads(said.read()))

    def _try_checker(self, claim: Claim, fetch: Fetch, trial: Trial) -> Finished:
        """The verdict is that of the jury's own answers."""
        with self._opened(claim.problem_type, claim, fetch) as (package, manifest, _):
            findings = judge_for(claim.problem_type, trial).try_checker(package, claim.opaque("config"))
            manifest.check()
        verdict = Verdict.ACCEPTED if findings.tests and findings.accepts_answers else Verdict.WRONG_ANSWER
        said = {"type": claim.problem_type, CHECKER_TRIAL: findings.document()}
        return Finished(claim.job_id, claim.lease_token, {"verdict": str(verdict), "runnerVersion": VERSION, "props": said}, {})

    @contextlib.contextmanager
    def _package(self, kind: Kind, file: File, fetch: Fetch) -> Iterator[tuple[Readable, Manifest]]:
        """The package's unpacked folder, from the cache when it was there before. Raises Damaged.

        The block checks the data of those tests that it reads. They can have gigabytes, and many jobs end at the first.
        """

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

        with self.cache.large_entry(_package_entry(file.sha256), make) as manifest:
            notes = json.loads((manifest.folder / "notes.json").read_text())
            package = kind.read(manifest.folder / "content", tuple(notes))
            test_data = [path for test in package.tests for path in test.data]
            manifest.check(unread=test_data)
            yield package, manifest
            manifest.check(unread=test_data)

    @contextlib.contextmanager
    def _source(self, file: File, fetch: Fetch) -> Iterator[Blob]:
        """Fetch it into memory: it is small and needed once."""
        with Capture().filling() as capture:
            fetch(file, capture.path)
        blob = capture.seal()
        with holding(blob):
            yield blob

    @contextlib.contextmanager
    def _input(self, file: File | None, fetch: Fetch) -> Iterator[Path]:
        """Fetch a run's own input into a file, as a test has one. The server stores no file for an empty input."""
        if file is None:
            yield NO_FILE
            return
        with tempfile.TemporaryDirectory(prefix="assize-input-") as folder:
            path = Path(folder, "input")
            fetch(file, path)
            yield path


def _package_entry(sha256: str) -> str:
    # An older runner may have unpacked it differently.
    return f"package-{sha256.lower()}-{GENERATION}"


def _checking_tests(trial: Trial, manifest: Manifest) -> Trial:
    """Return the same trial, in which a test's data are checked before anybody hears its result."""

    def on_test(judged: Judged) -> None:
        manifest.check_files(judged.test.data)
        trial.on_test(judged)

    return replace(trial, on_test=on_test)


def _with_sound_cache(trial: Trial, do_job: Callable[[], Finished]) -> Finished:
    """Do the job, and begin anew if it found its package damaged. The cache has mended that by then."""
    try:
        return do_job()
    except Damaged:
        trial.evidence.forget()
        return do_job()


def _rule_out_the_machine(trial: Trial, judgement: Judgement) -> None:
    """Raise InfrastructureFailure if a broken interpreter or library explains the failed tests.

    It makes the submission crash, or the checker refuse every output.
    """
    verdicts = {test.verdict for test in judgement.tests} - {None}
    if Verdict.RUNTIME_ERROR not in verdicts and verdicts != {Verdict.WRONG_ANSWER}:
        return
    for language in trial.toolchains.languages.values():
        if language.id in trial.bench.used:
            trial.bench.prove_running(language, trial.cancelled)


def failed(claim: Claim, reason: str) -> Finished:
    """A report that the job could not be judged, and why."""
    report = {"infrastructureFailure": True, "failureReason": printable(reason, REASON_CHARACTERS), "runnerVersion": VERSION}
    return Finished(claim.job_id, claim.lease_token, report, {})


def unjudgeable(claim: Claim, failure: Unjudgeable) -> Finished:
    """A report that no machine can judge the job. A server that does not know this takes it for an ordinary failure."""
    finished = failed(claim, str(failure))
    attachments = {"log": printable(failure.details, 1 << 20).encode()} if failure.details else {}
    report = {**finished.report, "unjudgeable": True}
    if isinstance(failure, WrongLanguage):
        report["extra"] = {"cause": WRONG_LANGUAGE}
    return Finished(claim.job_id, claim.lease_token, report, attachments)


@contextlib.contextmanager
def _no_machine_can(sentence: str) -> Iterator[None]:
    """Raise Unjudgeable for what is Invalid. Its faults are for the jury: they may quote what participants must not read."""
    try:
        yield
    except OverLimit:
        raise  # Another machine may allow more.
    except Invalid as error:
        raise Unjudgeable(f"{sentence} The jury finds the reasons in the log.", "\n".join(error.faults)) from error


def judged(claim: Claim, judgement: Judgement, notes: tuple[str, ...], *, isolated: bool) -> Finished:
    """Return the report of a verdict with its `log` and its `details`."""
    report: dict[str, Any] = {
        "verdict": str(judgement.verdict),
        "score": judgement.score,
        "runnerVersion": VERSION,
        "props": props(claim, judgement),
    }
    if math.isfinite(judgement.max_score):
        report["maxScore"] = judgement.max_score
    if not isolated:
        report["extra"] = {"isolated": False}
    attachments = {
        "log": printable(log(judgement, notes), 1 << 20).encode(),
        "details": json.dumps(details(judgement), ensure_ascii=False).encode(),
    }
    return Finished(claim.job_id, claim.lease_token, report, attachments)


def props(claim: Claim, judgement: Judgement) -> Mapping[str, Any]:
    """For the participant: the costliest test, the first one that failed, the points of each group, and what the compiler said."""
    document: dict[str, Any] = {
        "type": judgement.problem_type,
        "language": claim.language,
        "timeMs": max((one.time_ms for one in judgement.tests), default=0),
        "compilation": compilation(judgement, log_characters=PROPS_LOG_CHARACTERS),
        "tests": len(judgement.tests),
        "groupScores": [group.score for group in judgement.groups],
    }
    failed_test = next((place for place, one in enumerate(judgement.tests, start=1) if one.failed), None)
    if failed_test is not None:
        document["failedTest"] = failed_test
    memory = [one.memory_bytes for one in judgement.tests if one.memory_bytes is not None]
    if memory:
        document["memoryBytes"] = max(memory)
    if judgement.reason:
        document["reason"] = judgement.reason
    return document

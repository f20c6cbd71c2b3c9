"""Put the result of a run into the words of its page."""

from dataclasses import dataclass

from django.utils.html import escape
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from contests.problems.statements import Sample, statement_of
from contests.runs.runnable import samples_of
from contests.runs.transcript import Execution, Transcript, transcript_of
from contests.site.runs.difference import difference_of
from contests.site.runs.line_links import with_line_links
from judging.models import Job
from judging.rules.states import JobState
from runners.agent.judging.verdicts import Verdict
from runners.agent.running import ALL_INPUTS_SECONDS, COMPILE_SECONDS, FINISHED, ONE_INPUT_SECONDS, STOPPED


@dataclass(frozen=True, slots=True)
class ExecutionView:
    """One start of the program. Without a `sample`, it read the team's own input."""

    execution: Execution
    sample: Sample | None
    title: str
    is_good: bool
    notes: tuple[str, ...]
    expected: SafeString
    output: SafeString
    error: SafeString

    @property
    def megabytes(self) -> int | None:
        used = self.execution.memory_bytes
        return None if used is None else round(used / 2**20)


@dataclass(frozen=True, slots=True)
class RunResult:
    """`summary` is one sentence on the whole run."""

    summary: str
    notes: tuple[str, ...] = ()
    compiler_log: str = ""
    executions: tuple[ExecutionView, ...] = ()


def result_of(job: Job) -> RunResult:
    """Return the result of a run whose job is over."""
    if job.state == JobState.CANCELLED:
        return RunResult(_("The run was cancelled, because no computer was free for it. Run again."))
    transcript = transcript_of(job) if job.state == JobState.COMPLETED else None
    if transcript is None:
        return RunResult(_("The run failed, and that is not your program's fault. Run again."))
    if transcript.refusal:
        return RunResult(_("The problem does not take this program."), (transcript.refusal,))
    log = with_line_links(transcript.compiler_log.strip(), source_name=transcript.source_name)
    if transcript.compilation == "stopped":
        words = _("Compiling took more than the %(seconds)d seconds that a run allows. A submission has more time.")
        return RunResult(words % {"seconds": COMPILE_SECONDS})
    if transcript.compilation == "failed":
        return RunResult(_("Compilation error"), compiler_log=log)
    return _after_compiling(job, transcript, log)


def _after_compiling(job: Job, transcript: Transcript, log: str) -> RunResult:
    samples = samples_of(job.version)
    statement = statement_of(job.version)
    has_checker = statement.own_program == "checker"
    # Only what the problem's page shows is ever shown here, whatever the runner says.
    known = [one for one in transcript.executions if one.sample is None or one.sample in samples]
    views = tuple(_view(one, samples.get(one.sample or 0), transcript.source_name, has_checker=has_checker) for one in known)
    if views and views[0].sample is None:
        return RunResult(views[0].title, compiler_log=log, executions=views)
    passed = sum(view.is_good for view in views)
    summary = _("Samples passed: %(passed)d of %(all)d") % {"passed": passed, "all": len(statement.samples)}
    notes = []
    if left_out := len(statement.samples) - len(views):
        notes.append(_("Samples that were not run: %(count)d") % {"count": left_out})
    if passed == len(views):
        notes.append(_("This was not a submission. Submit your program to have it judged on all tests."))
    return RunResult(summary, tuple(notes), log, views)


def _view(execution: Execution, sample: Sample | None, source_name: str, *, has_checker: bool) -> ExecutionView:
    expected, output = escape(sample.output if sample else ""), escape(execution.output.text)
    notes = []
    if execution.status == STOPPED:
        words = _("A run has %(one)d seconds for each input, and %(all)d seconds for all. A submission gets the problem's time limit.")
        notes.append(words % {"one": ONE_INPUT_SECONDS, "all": ALL_INPUTS_SECONDS})
    elif execution.status != Verdict.WRONG_ANSWER:
        notes.append(execution.reason)
    elif sample:
        difference = difference_of(sample.output, execution.output.text, reason=execution.reason, is_cut=execution.output.is_cut)
        if has_checker:
            notes.append(_("The checker rejected your output. Other outputs than the expected one can be right too."))
        if difference:
            notes.append(difference.sentence)
            expected, output = difference.expected, difference.output
    return ExecutionView(
        execution,
        sample,
        title=_title(execution.status),
        is_good=execution.status in {Verdict.ACCEPTED, FINISHED},
        notes=tuple(filter(None, notes)),
        expected=expected,
        output=output,
        error=with_line_links(execution.error.text, source_name=source_name),
    )


def _title(status: str) -> str:
    """Return a status in words. A passed sample is not called accepted, because a team could take that for its verdict."""
    own_words: dict[str, str] = {Verdict.ACCEPTED: _("Passed"), FINISHED: _("Finished"), STOPPED: _("Stopped")}
    return own_words.get(status) or _(status)

"""Put the result of a run into the words of its page."""

from dataclasses import dataclass, replace
from itertools import islice

from django.utils.html import escape, format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from contests.features.runs.runnable import samples_of
from contests.features.runs.site.line_links import with_line_links
from contests.features.runs.transcript import Execution, Stream, Transcript, transcript_of
from contests.problems.hidden_output import hides_output
from contests.problems.statements import Sample, statement_of
from contests.site.differences import RUNNERS_REASON, TOKEN, Excerpt, explain
from contests.site.languages import name_of
from contests.site.returned import CallResult, call_result
from contests.submissions.short_messages import in_readers_language, shortened
from judging.models import Job, ProblemVersion
from judging.rules.states import JobState
from runners.agent.rules.pythons import CPYTHON
from runners.agent.rules.verdicts import Verdict
from runners.agent.running import ALL_INPUTS_SECONDS, COMPILE_SECONDS, FINISHED, ONE_INPUT_SECONDS, STOPPED


@dataclass(frozen=True, slots=True)
class ExecutionView:
    """One start of the program. Without a `sample`, it read the team's own input."""

    execution: Execution
    sample: Sample | None
    title: str
    is_good: bool
    explanation: str
    expected: SafeString
    output: SafeString
    error: SafeString
    call: CallResult | None = None
    """Set if the input is a call of a function. `error` then has only the lines at which it ended."""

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
    is_output_hidden: bool = False

    @property
    def opened(self) -> ExecutionView | None:
        """Return the sample to unfold: the first that failed, or else the first."""
        failed = [view for view in self.executions if not view.is_good]
        return next(iter(failed or self.executions), None)


def _without_transcript(job: Job) -> RunResult:
    if job.state == JobState.CANCELLED:
        return RunResult(_("The run was cancelled, because no computer was free for it. Run again."))
    if job.memory_remedy and job.unjudgeable_because:
        # To run it again would not help.
        return RunResult(_("Could not be judged"), (job.unjudgeable_because,))
    return RunResult(_("The run failed, and that is not your program's fault. Run again."))


def result_of(job: Job) -> RunResult:
    """Return the result of a run whose job is over."""
    transcript = transcript_of(job) if job.state == JobState.COMPLETED else None
    if transcript is None:
        return _without_transcript(job)
    result = _from_transcript(job, transcript)
    if transcript.language == CPYTHON:
        return replace(result, notes=(name_of(CPYTHON), *result.notes))
    return result


def _from_transcript(job: Job, transcript: Transcript) -> RunResult:
    if transcript.refusal:
        return RunResult(_("The problem does not take this program."), (transcript.refusal,))
    is_hidden = hides_output(job.lane.runs_of.assignment_id, job.version)
    if is_hidden:
        transcript = _without_output(transcript, job.version)
    log = with_line_links(in_readers_language(transcript.compiler_log.strip()), source_name=transcript.source_name)
    if transcript.compilation == "stopped":
        words = _("Compiling took more than the %(seconds)d seconds that a run allows. A submission has more time.")
        return RunResult(words % {"seconds": COMPILE_SECONDS})
    if transcript.compilation == "failed":
        return RunResult(_("Compilation error"), compiler_log=log)
    return replace(_after_compiling(job, transcript, log), is_output_hidden=is_hidden)


def _without_output(transcript: Transcript, version: ProblemVersion) -> Transcript:
    """Leave out all that the program has chosen. That includes the reason, which can be its exit code."""
    nothing = Stream("", is_cut=False)
    executions = tuple(replace(one, reason="", output=nothing, error=nothing) for one in transcript.executions)
    log = shortened(transcript.compiler_log, version) if transcript.compilation == "failed" else ""
    return replace(transcript, compiler_log=log, executions=executions)


def _after_compiling(job: Job, transcript: Transcript, log: str) -> RunResult:
    samples = samples_of(job.version)
    statement = statement_of(job.version)
    has_checker = statement.own_program == "checker"
    # A runner could report any test. Only the samples of the problem's page are shown.
    known = [one for one in transcript.executions if one.sample is None or one.sample in samples]
    views = tuple(_view(one, samples.get(one.sample or 0), transcript.source_name, has_checker=has_checker) for one in known)
    if statement.calls_functions:
        views = tuple(_as_call(view, transcript.source_name) for view in views)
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
    named = RUNNERS_REASON.fullmatch(execution.reason)
    token = int(named[1]) if named else None
    return ExecutionView(
        execution,
        sample,
        title=_title(execution.status),
        is_good=execution.status in {Verdict.ACCEPTED, FINISHED},
        explanation=_explanation(execution, sample, has_checker=has_checker),
        expected=_marked(sample.output if sample else "", token),
        output=_marked(execution.output.text, token),
        error=with_line_links(execution.error.text, source_name=source_name),
    )


def _as_call(view: ExecutionView, source_name: str) -> ExecutionView:
    execution = view.execution
    output, error = (Excerpt(stream.text, stream.is_cut) for stream in (execution.output, execution.error))
    expected = Excerpt(view.sample.output) if view.sample else None
    call = call_result(execution.status, expected=expected, output=output, error=error)
    explanation = view.explanation if execution.status == STOPPED else call.explanation
    return replace(view, call=call, explanation=explanation, error=with_line_links(call.error, source_name=source_name))


def _explanation(execution: Execution, sample: Sample | None, *, has_checker: bool) -> str:
    if execution.status == STOPPED:
        words = _("A run has %(one)d seconds for each input, and %(all)d seconds for all. A submission gets the problem's time limit.")
        return words % {"one": ONE_INPUT_SECONDS, "all": ALL_INPUTS_SECONDS}
    if execution.status == Verdict.WRONG_ANSWER and has_checker:
        return _("The checker rejected your output. Other outputs than the expected one can be right too.")
    expected = Excerpt(sample.output) if sample else None
    return explain(execution.reason, expected=expected, output=Excerpt(execution.output.text, execution.output.is_cut))


def _marked(text: str, token: int | None) -> SafeString:
    """Return the text as HTML, with a mark on the token of this number, from 1."""
    found = next(islice(TOKEN.finditer(text), token - 1, None), None) if token else None
    if found is None:
        return escape(text)
    return format_html("{}<mark>{}</mark>{}", text[: found.start()], found[0], text[found.end() :])


def _title(status: str) -> str:
    """Return a status in words. A passed sample is not called accepted, because a team could take that for its verdict."""
    own_words: dict[str, str] = {Verdict.ACCEPTED: _("Passed"), FINISHED: _("Finished"), STOPPED: _("Stopped")}
    return own_words.get(status) or _(status)

"""Run a judge function's command in the runner's sandbox."""

from contextlib import ExitStack, closing
from pathlib import Path

from runners.agent.errors import InfrastructureFailure
from runners.agent.functions.interface import Run, RunRequest
from runners.agent.judging.checkers import Bench
from runners.agent.judging.compilation import ENVIRON
from runners.agent.judging.language_table import languages
from runners.agent.judging.languages import SCRIPT, tool_path
from runners.agent.judging.repeat import Repeat
from runners.agent.judging.verdicts import Verdict
from runners.agent.packages.archive import name_fault
from runners.agent.sandbox import Cancelled, Command, Ended, Limits, Outcome
from runners.agent.sandbox.artefacts import BadArtefact
from runners.agent.sandbox.memfd import Blob

FAILURES = {
    Ended.CPU: Verdict.TIME_LIMIT,
    Ended.IDLE: Verdict.TIME_LIMIT,
    Ended.MEMORY: Verdict.MEMORY_LIMIT,
    Ended.OUTPUT: Verdict.OUTPUT_LIMIT,
}


def run_sandboxed(bench: Bench, repeat: Repeat, request: RunRequest, cancelled: Cancelled) -> Run:
    """Raises InfrastructureFailure and Interrupted, which the function cannot catch."""
    _check_names(request)
    program, *arguments = request.command
    language = next((known for known in languages() if program in known.tools), SCRIPT)
    is_given = program.startswith("./") and program[2:] in request.files
    path = program if is_given else tool_path(program, sees=language.sees)
    if path is None:
        # Otherwise every team would get a runtime error.
        raise InfrastructureFailure(f"the judge runs {program}, which is neither below /usr nor among its files")

    with ExitStack() as stack:

        def blob(content: Path | bytes) -> Blob:
            made = Blob.of_file(content) if isinstance(content, Path) else Blob.of(content)
            return stack.enter_context(closing(made))

        command = Command(
            (path, *arguments),
            Limits(request.cpu_ms, request.memory_bytes, request.output_bytes, are_promised=True),
            copies={name: blob(content) for name, content in request.files.items()},
            stdin=blob(request.stdin),
            environ=ENVIRON,
            sees=language.sees,
            out_of_memory=language.out_of_memory,
            keep=request.keep,
            keep_bytes=request.output_bytes,
        )
        stack.callback(bench.box.discard_prepared)
        try:
            outcome = stack.enter_context(closing(bench.box.run(command, cancelled)))
            if outcome.is_doubtful and repeat.take():
                outcome = stack.enter_context(closing(bench.box.run(command, cancelled)))
        except BadArtefact as error:
            return Run(str(Verdict.RUNTIME_ERROR), 0, "", str(error))
        # A broken compiler or interpreter fails like a wrong program. A job tries each only once.
        if outcome.is_doubtful and language.id in bench.toolchains.languages.keys() - bench.used:
            bench.used.add(language.id)
            bench.prove(language, cancelled)
        return _run_of(outcome)


def _check_names(request: RunRequest) -> None:
    for name in request.files:
        if fault := name_fault(name):
            raise InfrastructureFailure(f"the judge's file {name!r} has {fault}")
    # The program could make a folder on the way a link to the runner's own files.
    if request.keep is not None and ("/" in request.keep or name_fault(request.keep)):
        raise InfrastructureFailure(f"the judge can keep only a name in the working folder, not {request.keep!r}")


def _run_of(outcome: Outcome) -> Run:
    failure = FAILURES.get(outcome.ended)
    if failure is None and outcome.status != 0:
        failure = Verdict.RUNTIME_ERROR
    return Run(
        failure=str(failure) if failure else None,
        exit_code=outcome.status,
        stdout=outcome.stdout.read().decode(errors="replace"),
        stderr=outcome.stderr.decode(errors="replace"),
        seconds=outcome.cpu_ms / 1000,
        memory_bytes=outcome.memory_bytes,
        kept={name: blob.read() for name, blob in outcome.kept.items()},
    )

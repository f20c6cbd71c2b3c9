"""Follow a plan: make each missing input and answer, and hand it on at once."""

import contextlib
from collections.abc import Callable, Generator, Mapping
from dataclasses import replace
from pathlib import Path, PurePosixPath

from runners.agent.errors import Unjudgeable
from runners.agent.generating.programs import Programs
from runners.agent.judging.base import Trial
from runners.agent.judging.checkers import ACCEPT, PART
from runners.agent.packages.icpc.generating_plan import Plan, PlannedProgram, PlannedTest, read_plan
from runners.agent.sandbox.memfd import Blob, holding

Store = Callable[[str, Blob], None]
"""Takes a finished file under its name in the result. The blob stays the caller's."""

WRITTEN = "assize-written"
"""The working directory of a generator that writes files."""

INTERACTOR_INPUT, INTERACTOR_OUTPUT = "assize-input", "assize-output"


def generate_tests(root: Path, trial: Trial, store: Store, pause: Callable[[], None] = lambda: None) -> None:
    """Generate what the package at `root` lacks, and call `pause` before each program.

    Raises Unjudgeable for a fault of the package, InfrastructureFailure, Interrupted.
    """
    plan = read_plan(root)
    trial.progress(0, len(plan.tests))
    with contextlib.ExitStack() as stack:
        programs = Programs(root, plan, trial, stack, pause)
        inputs = stack.enter_context(contextlib.closing(_inputs(root, plan, programs)))
        for done, (test, given) in enumerate(inputs, start=1):
            with holding(given):
                if test.command:
                    _validate(test, given, plan, programs)
                    store(test.input_name, given)
                if test.answers:
                    with contextlib.closing(_answer(test, given, plan, programs)) as answer:
                        store(test.answer_name, answer)
            trial.progress(done, len(plan.tests))


def _inputs(root: Path, plan: Plan, programs: Programs) -> Generator[tuple[PlannedTest, Blob], None, None]:
    """Yield each test with its input, which the caller closes. A generator that writes several tests runs once."""
    from_files: dict[tuple[str, ...], list[PlannedTest]] = {}
    for test in plan.tests:
        if not test.command:
            yield test, Blob.of_file(root / test.inputs[0])
        elif test.from_file:
            from_files.setdefault(tuple(test.command), []).append(test)
        else:
            yield test, _printed(test, plan, programs)
    for (generator, *arguments), tests in from_files.items():
        command = programs.command_in(WRITTEN, plan.generators[generator], *arguments)
        with contextlib.closing(programs.run(command, name=_generator_name(tests[0]))) as outcome:
            for test in tests:
                yield test, _cleaned(_written(test, outcome.kept), plan)


def _printed(test: PlannedTest, plan: Plan, programs: Programs) -> Blob:
    generator, *arguments = test.command
    command = programs.command(plan.generators[generator], *arguments)
    with contextlib.closing(programs.run(command, name=_generator_name(test))) as outcome:
        if not outcome.stdout.size:
            raise Unjudgeable(f"{_generator_name(test)} printed nothing.")
        return _cleaned(outcome.stdout, plan)


def _written(test: PlannedTest, files: Mapping[str, Blob]) -> Blob:
    """Return a test's file. Polygon takes a number with or without zeros before it."""
    number = test.from_file.lstrip("0")
    for name in (test.from_file, number, f"0{number}", f"00{number}"):
        if f"{WRITTEN}/{name}" in files:
            return files[f"{WRITTEN}/{name}"]
    raise Unjudgeable(f"{_generator_name(test)} did not write the file {test.from_file}.")


def _generator_name(test: PlannedTest) -> str:
    return f"Test {test.number}: the generator ({' '.join(test.command):.300})"


def _name(test: PlannedTest, role: str, program: PlannedProgram) -> str:
    return f"Test {test.number}: the {role} {PurePosixPath(program.source).name}"


def _cleaned(given: Blob, plan: Plan) -> Blob:
    """Return a generated input as Polygon would store it."""
    text = _with_unix_line_ends(given.read())
    if plan.tidies_inputs:
        text = _tidied(text)
    return Blob.of(text)


def _with_unix_line_ends(content: bytes) -> bytes:
    """A file with a NUL is binary, and stays as it is."""
    if b"\0" in content:
        return content
    return content.replace(b"\r\n", b"\n")


def _tidied(text: bytes) -> bytes:
    """Apply Polygon's rules for well-formed tests: single spaces, none at a line's ends, no outer empty lines, a last line end."""
    # Each round halves the runs of spaces. A regular expression would keep an object for each of them.
    while b"  " in text:
        text = text.replace(b"  ", b" ")
    text = text.replace(b" \n", b"\n").replace(b"\n ", b"\n")
    return text.strip(b" \n") + b"\n"


def _validate(test: PlannedTest, given: Blob, plan: Plan, programs: Programs) -> None:
    """A generator can behave differently on this machine than on Polygon's."""
    arguments = ["--testset", "tests"]
    if test.group:
        arguments += ["--group", test.group]
    for validator in plan.validators:
        command = replace(programs.command(validator, *arguments), stdin=given)
        programs.run(command, name=_name(test, "validator", validator)).close()


def _answer(test: PlannedTest, given: Blob, plan: Plan, programs: Programs) -> Blob:
    """Return what the solution writes. For an interactive problem it is what the interactor writes to its file."""
    assert plan.solution is not None
    solution = programs.command(plan.solution)
    name = _name(test, "solution", plan.solution)
    if plan.interactor:
        interactor = programs.command(plan.interactor, INTERACTOR_INPUT, INTERACTOR_OUTPUT)
        with contextlib.closing(Blob.of(b"")) as empty:
            interactor = replace(
                interactor,
                data={INTERACTOR_INPUT: given},
                copies={INTERACTOR_OUTPUT: empty},
                keep=INTERACTOR_OUTPUT,
                keep_after=frozenset({ACCEPT, PART}),
            )
            outcome = programs.converse(solution, interactor, names=(name, _name(test, "interactor", plan.interactor)))
    else:
        data = {plan.input_file: given} if plan.input_file else {}
        outcome = programs.run(replace(solution, stdin=given, data=data, keep=plan.output_file or None), name=name)
    with contextlib.closing(outcome):
        written = next(iter(outcome.kept.values()), outcome.stdout)
        return Blob.of(_with_unix_line_ends(written.read()))

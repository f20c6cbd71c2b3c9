"""Follow a plan: make each missing input and answer, and hand it on at once."""

import contextlib
import json
from collections.abc import Callable, Generator, Mapping
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from pathlib import Path, PurePosixPath
from typing import Any

from runners.agent.engines.checkers import ACCEPT, PART
from runners.agent.engines.icpc.output_file import with_output_folder
from runners.agent.errors import Unjudgeable
from runners.agent.jobs.generate.programs import Programs
from runners.agent.packages.archive import MAX_ENTRIES
from runners.agent.packages.features import OUTPUT_FILE, SHARED_FOLDER
from runners.agent.packages.icpc.generating_plan import INPUT_ARGUMENT, REPORT_NAME, STARTERS, Plan, PlannedProgram, PlannedTest, read_plan
from runners.agent.packages.icpc.generating_script import ListedTest, read_script
from runners.agent.programs.executor import Executor
from runners.agent.rules.judgement import Progress
from runners.agent.sandbox.memfd import Blob, holding

Store = Callable[[str, Blob], None]
"""Takes a finished file under its name in the result. The blob stays the caller's."""

WRITTEN = "assize-written"
"""The working directory of a generator that writes files."""

INTERACTOR_INPUT, INTERACTOR_OUTPUT = "assize-input", "assize-output"
CHECKED_INPUT = "assize-input"
MAX_SCRIPT_BYTES = 4 << 20


@dataclass(frozen=True, slots=True)
class Input:
    """A test's input, which the receiver closes. `answer` is set if the generator wrote that too."""

    test: PlannedTest
    content: Blob
    is_new: bool = True
    answer: Blob | None = None


@dataclass(slots=True)
class Report:
    """What the server must know beside the files."""

    plan: Plan
    found: list[dict[str, Any]] = field(default_factory=list)
    warnings: dict[str, str] = field(default_factory=dict)
    """The first failure of each check, by its program."""

    def add_test(self, name: str, labels: list[str], command: list[str]) -> PlannedTest | None:
        """Give a test that was found the next number. Return None if no folder takes it."""
        folders = [folder for folder in self.plan.open_folders if _matches(labels, folder.patterns)]
        if not folders:
            return None
        if len(self.found) >= MAX_ENTRIES // 2:
            raise Unjudgeable(f"There are more than the limit of {MAX_ENTRIES // 2:,} tests.")
        number = max((test.number for test in self.plan.tests), default=0) + len(self.found) + 1
        places = [folder.placeholder for folder in folders]
        self.found.append({"number": number, "name": name, "folders": places})
        checks = dict.fromkeys(tuple(check) for folder in folders for check in folder.checks)
        answers = places if self.plan.solution else []
        return PlannedTest(number, "", places, answers, command, "", [list(check) for check in checks])


def _matches(labels: list[str], patterns: list[str]) -> bool:
    return any(fnmatchcase(label, pattern) for label in labels for pattern in patterns)


def generate_tests(
    root: Path,
    executor: Executor,
    store: Store,
    pause: Callable[[], None] = lambda: None,
    progress: Progress = lambda _done, _total: None,
) -> None:
    """Generate what the package at `root` lacks, and call `pause` before each program.

    Raises Unjudgeable for a fault of the package, InfrastructureFailure, Interrupted.
    """
    plan = read_plan(root)
    report = Report(plan)
    progress(0, max(len(plan.tests), 1))
    with contextlib.ExitStack() as stack:
        programs = Programs(root, plan, executor, stack, pause)
        plan = _with_usable_solution(plan, programs, report)
        inputs = stack.enter_context(contextlib.closing(_inputs(root, plan, programs, report)))
        for done, one in enumerate(inputs, start=1):
            with holding(one.content):
                plan = _complete(one, plan, programs, report, store)
            progress(done, len(plan.tests) + len(report.found))
    if plan.open_folders or report.warnings:
        told = Blob.of(json.dumps({"found": report.found, "warnings": list(report.warnings.values())}).encode())
        with holding(told):
            store(REPORT_NAME, told)


def _with_usable_solution(plan: Plan, programs: Programs, report: Report) -> Plan:
    """Keep the model solution if it compiles, and also if no other does: its fault is then the one to tell."""
    if plan.solution is None or not plan.other_solutions or programs.can_build(plan.solution):
        return plan
    other = next(filter(programs.can_build, plan.other_solutions), None)
    if other is None:
        return plan
    model, used = (_own_name(program) for program in (plan.solution, other))
    report.warnings[model] = f"The model solution {model} cannot be built on the runner, so {used} has computed the answers."
    return replace(plan, solution=other)


def _own_name(solution: PlannedProgram) -> str:
    """Return the name of the jury's file, also if one of the problem's files starts it."""
    is_started = solution.graders and PurePosixPath(solution.source).name in STARTERS
    source = solution.graders[0] if is_started else solution.source
    return PurePosixPath(source).name


def _complete(one: Input, plan: Plan, programs: Programs, report: Report, store: Store) -> Plan:
    """Store a test's files. Return the plan for the next tests, which has another solution if this one has failed."""
    test = one.test
    if one.is_new:
        _validate(test, one.content, plan, programs)
        _check(test, one.content, plan, programs, report)
        store(test.input_name, one.content)
    if one.answer:
        store(test.answer_name, one.answer)
    elif test.answers:
        answer, plan = _answer_of_any_solution(test, one.content, plan, programs, report)
        with contextlib.closing(answer):
            store(test.answer_name, answer)
    return plan


def _answer_of_any_solution(test: PlannedTest, given: Blob, plan: Plan, programs: Programs, report: Report) -> tuple[Blob, Plan]:
    """If all solutions fail, the fault of the first is the one to tell."""
    try:
        return _answer(test, given, plan, programs), plan
    except Unjudgeable as fault:
        for other in plan.other_solutions:
            if other == plan.solution or not programs.can_build(other):
                continue
            replaced = replace(plan, solution=other)
            with contextlib.suppress(Unjudgeable):
                answer = _answer(test, given, replaced, programs)
                failure = str(fault).splitlines()[0]
                report.warnings.setdefault(other.source, f"{failure} From that test on, {_own_name(other)} has computed the answers.")
                return answer, replaced
        raise


def _inputs(root: Path, plan: Plan, programs: Programs, report: Report) -> Generator[Input, None, None]:
    """Yield each test with its input. A generator that writes several tests runs once."""
    from_files: dict[tuple[str, ...], list[PlannedTest]] = {}
    for test in plan.tests:
        if not test.command:
            yield Input(test, Blob.of_file(root / test.inputs[0]), is_new=False)
        elif test.from_file:
            from_files.setdefault(tuple(test.command), []).append(test)
        else:
            yield Input(test, _printed(test, plan, programs))
    for (generator, *arguments), tests in from_files.items():
        command = programs.command_in(WRITTEN, plan.generators[generator], *arguments)
        with contextlib.closing(programs.run(command, name=_generator_name(tests[0]))) as outcome:
            for test in tests:
                yield Input(test, _cleaned(_written(test, outcome.kept), plan))
    yield from _inputs_of_writers(plan, programs, report)
    if plan.lister:
        yield from _listed_inputs(root, plan, programs, report)


def _inputs_of_writers(plan: Plan, programs: Programs, report: Report) -> Generator[Input, None, None]:
    left: Mapping[str, Blob] = {}
    with contextlib.ExitStack() as last_run:
        for writer in plan.writers:
            command = programs.command_in(WRITTEN, plan.generators[writer])
            if SHARED_FOLDER in plan.generators[writer].features:
                command = replace(command, copies={**command.copies, **left})
            outcome = programs.run(command, name=f"The generator {writer}")
            with last_run.pop_all():
                last_run.callback(outcome.close)
                written = {name: blob for name, blob in outcome.kept.items() if not _is_same(blob, command.copies.get(name))}
            left = outcome.kept
            yield from _written_inputs(writer, written, plan, report)


def _is_same(file: Blob, earlier: Blob | None) -> bool:
    return earlier is not None and file.size == earlier.size and file.read() == earlier.read()


def _written_inputs(writer: str, written: Mapping[str, Blob], plan: Plan, report: Report) -> Generator[Input, None, None]:
    files = {name.removeprefix(f"{WRITTEN}/"): blob for name, blob in written.items()}
    names = [name for name in files if name.endswith(".in") and "/" not in name]
    if not names:
        report.warnings[writer] = f"The generator {writer} wrote no file that ends with .in."
    tests = {name: report.add_test(name.removesuffix(".in"), [name], [writer]) for name in names}
    for name, test in tests.items():
        if test:
            yield Input(test, _cleaned(files[name], plan), answer=files.get(f"{name.removesuffix('.in')}.diff"))


def _listed_inputs(root: Path, plan: Plan, programs: Programs, report: Report) -> Generator[Input, None, None]:
    lister = plan.generators[plan.lister]
    with contextlib.closing(programs.run(programs.command(lister), name=plan.lister)) as outcome:
        if outcome.stdout.size > MAX_SCRIPT_BYTES:
            raise Unjudgeable(f"{plan.lister} printed more than {MAX_SCRIPT_BYTES >> 20} MB.")
        script = outcome.stdout.read().decode(errors="replace")
    try:
        listed = read_script(script)
    except ValueError as error:
        raise Unjudgeable(f"{plan.lister} did not print a list of tests", quote=f". {error}") from error
    tests = [(one, report.add_test(one.name, one.subtasks, one.command)) for one in listed]
    for one, test in tests:
        if test and one.copied_file:
            yield Input(test, _copied(one, root / lister.folder, plan))
        elif test and test.command[0] in plan.generators:
            yield Input(test, _printed(test, plan, programs))
        elif test:
            raise Unjudgeable(f"{_generator_name(test)} is missing, or is in a language that runners lack.")


def _copied(test: ListedTest, folder: Path, plan: Plan) -> Blob:
    path = folder / test.copied_file
    if "\0" in test.copied_file or not (path.resolve().is_relative_to(folder.resolve()) and path.is_file()):
        raise Unjudgeable(f"Test {test.name:.100}: the file {test.copied_file:.200} is missing.")
    with contextlib.closing(Blob.of_file(path)) as content:
        return _cleaned(content, plan)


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
    return f"Test {test.number}: the {role} {_own_name(program)}"


def _cleaned(given: Blob, plan: Plan) -> Blob:
    """Return a generated input as its own system would store it."""
    text = _with_unix_line_ends(given.read())
    if plan.tidies_inputs:
        text = _tidied(text)
    return Blob.of(plan.header.encode() + text + plan.footer.encode())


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


def _check(test: PlannedTest, given: Blob, plan: Plan, programs: Programs, report: Report) -> None:
    """Juries often leave a validator behind their tests, and their tools go on after its complaint. So it only gives a warning."""
    for name, *words in test.checks:
        if name in report.warnings:
            continue
        arguments = [CHECKED_INPUT if word == INPUT_ARGUMENT else word for word in words]
        try:
            command = programs.command(plan.generators[name], *arguments)
            command = replace(command, stdin=given, data={CHECKED_INPUT: given})
            programs.run(command, name=f"{_generator_name(test)} made an input on which {name}").close()
        except Unjudgeable as fault:
            report.warnings[name] = str(fault)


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
        solution = replace(solution, stdin=given, data=data, keep=plan.output_file or None)
        if OUTPUT_FILE in plan.solution.features:
            solution = with_output_folder(solution)
        outcome = programs.run(solution, name=name)
    with contextlib.closing(outcome):
        written = next(iter(outcome.kept.values()), outcome.stdout)
        return Blob.of(_with_unix_line_ends(written.read()))

"""Check a package's inputs with its own input validators."""

import contextlib
from collections.abc import Iterator, Mapping
from dataclasses import replace

from runners.agent.engines.data import open_input
from runners.agent.engines.icpc.verdicts import ACCEPT
from runners.agent.packages.icpc.data import Case
from runners.agent.packages.icpc.package import Package
from runners.agent.packages.icpc.validators import Validator
from runners.agent.programs.compilation import Program
from runners.agent.programs.executor import Executor
from runners.agent.sandbox import Ended
from runners.agent.sandbox.memfd import Blob, holding
from runners.agent.text import first_line


def refused_inputs(executor: Executor, package: Package) -> Iterator[str]:
    """A sentence for each input that a validator does not take. Raises InfrastructureFailure for one that does not compile."""
    for validator in package.input_validators:
        with contextlib.closing(executor.jury_program(validator.recipe)) as program:
            for case in package.cases:
                said = None if case.is_static else _refusal(executor, package, validator, program, case)
                if said is not None:
                    yield f"{case.name}.in: not accepted by the input validator {validator.name}: {said}"


def _refusal(executor: Executor, package: Package, validator: Validator, program: Program, case: Case) -> str | None:
    given = open_input(case)
    flags = case.input_flags.get(validator.name, ()) if isinstance(case.input_flags, Mapping) else case.input_flags
    files = {name: Blob.of_file(path) for name, path in case.files.items()}
    with holding(given, *files.values()):
        command = executor.jury_command(program, {}, *flags, *case.args, limits=package.limits.validation)
        outcome = executor.ask(replace(command, stdin=given, files={**files, **command.files})).outcome
    with contextlib.closing(outcome):
        if outcome.ended is Ended.EXITED and outcome.status == ACCEPT:
            return None
        said = first_line(outcome.stderr) or first_line(outcome.stdout.read(8192))
        return f"{outcome.ended} with {outcome.status}; {said}"

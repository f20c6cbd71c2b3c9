"""Choose for a package between deciding by its answers and asking a runner."""

from pathlib import Path
from typing import Any, NamedTuple

from contests.problems.wrong_programs import answers, sources
from contests.problems.wrong_programs.tolerance import weaknesses_of_tolerance
from judging.verification.wrong_programs import WrongProgram
from runners.agent.packages.facts import limits_of_package
from runners.agent.packages.features import FUNCTION_CALLS, TESTS_TO_GENERATE
from runners.agent.packages.icpc.package import Package


class Weaknesses(NamedTuple):
    """`warnings` are certain. The `programs` have yet to be judged."""

    warnings: tuple[str, ...] = ()
    programs: tuple[WrongProgram, ...] = ()


def weaknesses_of(package: Any, *, own_program: str, model: Path | None) -> Weaknesses:
    """`own_program` is what the package's statement says: a checker, an interactor, a grader or nothing."""
    is_icpc = isinstance(package, Package)
    features = package.declared.features if is_icpc else frozenset()
    limits = limits_of_package(package)
    if TESTS_TO_GENERATE in features or limits.wants_answers:
        return Weaknesses()
    if is_icpc and sources.runs_unit_tests(package):
        return Weaknesses(programs=tuple(sources.for_unit_tests(package)))
    programs = list(sources.for_graders(package, limits.languages)) if is_icpc else []
    if own_program == "interactor":
        programs += sources.for_interactor(limits.languages)
    if own_program in {"checker", "interactor"}:
        return Weaknesses(programs=tuple(programs))

    of_calls = FUNCTION_CALLS in features
    warnings = list(weaknesses_of_tolerance(package, of_calls=of_calls)) if is_icpc else []
    if of_calls and (calls := answers.plain_calls(package)):
        warnings += answers.weaknesses_of_calls(package, calls)
        programs += sources.for_plain_calls(package)
    elif of_calls:
        programs += sources.for_calls(package, model)
    elif is_icpc and package.hidden_code:
        programs += sources.for_hidden_code(package, model)
        # Without a source to vary, the answers must tell whether a constant passes.
        if sources.answers_with_value(package) and all(one.description != answers.SAME_VALUE for one in programs):
            warnings += answers.weaknesses_of_outputs(package)
    elif not own_program:
        # A grader often prints only "OK", so its answers tell nothing.
        warnings += answers.weaknesses_of_outputs(package)
    return Weaknesses(tuple(warnings), tuple(programs))

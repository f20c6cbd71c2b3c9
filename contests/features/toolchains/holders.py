"""Find the runners that have declared a toolchain."""

from dataclasses import dataclass

from judging.models import Toolchain
from judging.text import printable, storable
from runners.abilities import machine_document
from runners.compilers import versions_in
from runners.models import BY_NAME, Runner, RunnerState

LONGEST_REASON = 500


@dataclass(frozen=True, slots=True)
class Holding:
    """`trouble` says why the runner cannot fetch or run the toolchain. With neither, it is still to come."""

    runner: Runner
    toolchain: Toolchain
    has_it: bool
    trouble: str


def holding(runner: Runner, toolchain: Toolchain) -> Holding:
    machine = machine_document(runner.machine)
    declared = versions_in(runner.compilers)
    has_it = all(version in declared.get(language, ()) for language, version in toolchain.versions.items())
    troubles = machine.get("toolchainTroubles")
    if isinstance(troubles, dict):
        trouble = printable(storable(str(troubles.get(toolchain.key, ""))[:LONGEST_REASON]))
    elif runner.is_fleet:
        trouble = ""
    else:
        trouble = "This runner's release takes no toolchains. Upgrade it." if runner.is_ours else "This runner takes no toolchains."
    return Holding(runner, toolchain, has_it and not trouble, trouble)


def holdings_of(toolchain: Toolchain) -> list[Holding]:
    """Return those of all approved runners, with the troubles first."""
    runners = Runner.objects.filter(state=RunnerState.APPROVED, external=False).order_by(BY_NAME) if toolchain.ready_at else ()
    return sorted((holding(runner, toolchain) for runner in runners), key=lambda each: (not each.trouble, each.has_it))

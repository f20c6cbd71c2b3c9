"""The engine of each package format."""

from collections.abc import Mapping

from runners.agent.judging.base import Engine
from runners.agent.packages import icpc, output_only, standard_io
from runners.agent.packages.icpc.judge import IcpcEngine
from runners.agent.packages.output_only.judge import OutputOnlyEngine
from runners.agent.packages.standard_io.judge import StandardEngine

ENGINES: Mapping[str, type[Engine]] = {
    standard_io.TYPE: StandardEngine,
    output_only.TYPE: OutputOnlyEngine,
    icpc.TYPE: IcpcEngine,
}

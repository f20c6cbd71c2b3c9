"""The engine of each package format."""

from collections.abc import Mapping

from runners.agent.engines.base import Engine
from runners.agent.engines.icpc.engine import IcpcEngine
from runners.agent.engines.output_only import OutputOnlyEngine
from runners.agent.engines.standard_io import StandardEngine
from runners.agent.packages import icpc, output_only, standard_io

ENGINES: Mapping[str, type[Engine]] = {
    standard_io.TYPE: StandardEngine,
    output_only.TYPE: OutputOnlyEngine,
    icpc.TYPE: IcpcEngine,
}

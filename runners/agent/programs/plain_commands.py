"""Give a command that a judge has written the settings of the table of languages."""

import itertools
import re
from collections.abc import Sequence
from dataclasses import replace
from os.path import realpath

from runners.agent.errors import InfrastructureFailure
from runners.agent.programs.compilation import ProgramCommand
from runners.agent.rules.compiler_search import tool_path
from runners.agent.rules.installations import Installations
from runners.agent.rules.languages import SCRIPT, Language, memory_sizes
from runners.agent.sandbox import Limits

CLASHES = {
    # This bound gives way to any size that the judge has set.
    re.compile(r"@|-Xm[xsn]|-XX:\w*(?:HeapSize|RAM|NewSize|NewRatio)"): ["-XX:ErgoHeapSizeLimit={memory}"],
    re.compile(r"@|-XX:[+-]Use\w+GC"): [],
}
"""Java refuses a mix of two heaps or collectors, so ours are replaced. An @file may set either.

Of other options, the last one wins.
"""


def plain_command(installations: Installations, argv: Sequence[str], limits: Limits) -> ProgramCommand:
    """Raises InfrastructureFailure if its program is not installed."""
    program, *arguments = argv
    installed = installations.languages.values()
    # Any program can start any other, as sh and make do.
    sees = tuple(sorted({path for language in installed for path in language.sees}))
    path = program if program.startswith("./") else tool_path(program, sees=sees)
    # The machine's compiler, under any of its names, stands for the job's version of it.
    usual = [one for one in installations.offered if one.is_usual]
    places = {(tool, realpath(place)) for one in usual for tool, place in one.paths.items()}
    tools = {program, *(tool for tool, place in places if path and place == realpath(path))}
    language = next((one for one in installed if tools.intersection(one.tools)), None)
    installation = installations.of(language or SCRIPT)
    path = next((place for tool, place in installation.paths.items() if tool in tools), path)
    if path is None:
        raise InfrastructureFailure("the judge runs a program that is neither below /usr nor among its files", quote=f": {program}")

    if language is None:
        environ = {name: value for one in installed for name, value in one.environ.items()}
        language = replace(SCRIPT, environ=environ)
    elif language.run[0] in tools:
        sizes = memory_sizes(limits.memory_bytes)
        arguments[:0] = [option.format(**sizes) for option in _options(language, arguments)]
    return ProgramCommand.of(installation, replace(language, sees=sees), (path, *arguments), limits)


def _options(language: Language, arguments: Sequence[str]) -> list[str]:
    """Return the runtime's options from the table, without those that clash with the judge's."""

    def is_option(word: str) -> bool:
        names_program = word in {"-cp", "-classpath", "-jar"} or re.search("{(program|main)}", word)
        return not names_program

    options = list(itertools.takewhile(is_option, language.run[1:]))
    # A word such as `run` belongs to a command that the judge has written itself.
    if not all(option.startswith("-") for option in options):
        return []
    for setting, instead in CLASHES.items():
        if any(map(setting.match, arguments)) and any(map(setting.match, options)):
            options = [*itertools.filterfalse(setting.match, options), *instead]
    return options

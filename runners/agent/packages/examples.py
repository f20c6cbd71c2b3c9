"""The example submissions of a package of any problem type, and what is promised of each.

They lie in `submissions/<folder>/`. In a package of ours the folder's name is a verdict in lower case with
underscores: `accepted`, `wrong_answer`, `time_limit_exceeded`, …; an ICPC package promises in its own ways.
"""

import contextlib
import tempfile
from collections.abc import Container, Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import IO, Any

from runners.agent.packages import icpc, output_only
from runners.agent.packages.expected import Demand, Promised
from runners.agent.packages.formats import KINDS, Readable, unpacked
from runners.agent.packages.icpc.examples import examples, usable_pypy
from runners.agent.packages.icpc.package import Package as IcpcPackage
from runners.agent.packages.standard_io.package import Package
from runners.agent.rules.inferred_limit import EVERY_TEST
from runners.agent.rules.language_table import find_language, language_of
from runners.agent.rules.verdicts import Verdict

PROMISES = {
    "accepted": Verdict.ACCEPTED,
    "partial": Verdict.PARTIAL,
    "partially_accepted": Verdict.PARTIAL,
    "wrong_answer": Verdict.WRONG_ANSWER,
    "time_limit_exceeded": Verdict.TIME_LIMIT,
    "memory_limit_exceeded": Verdict.MEMORY_LIMIT,
    "output_limit_exceeded": Verdict.OUTPUT_LIMIT,
    "run_time_error": Verdict.RUNTIME_ERROR,
    "runtime_error": Verdict.RUNTIME_ERROR,
    "compilation_error": Verdict.COMPILATION_ERROR,
    "compile_error": Verdict.COMPILATION_ERROR,
}


@contextlib.contextmanager
def opened(
    package: IO[bytes], problem_type: str, over: Mapping[str, Any], *, scratch: Path | None = None, available: Container[str] = ()
) -> Iterator[list[Promised]]:
    """The submissions of a zipped package, whose files are there while this is open, for those who send them in to be judged.

    Raises Invalid for a package that cannot be judged, and for one that cannot be with the configuration `over` it.
    """
    with tempfile.TemporaryDirectory(prefix="assize-package-", dir=scratch) as folder:
        read = KINDS[problem_type].read(Path(folder), unpacked(package, Path(folder), skim=True))
        read.configured(over)
        yield promised_by(read, over, available)


def thoroughly(problem_type: str, over: Mapping[str, Any]) -> Mapping[str, Any]:
    """The configuration by which a submission gets all that a promise may be about."""
    return {"allTests": True, **over} if problem_type == icpc.TYPE else over


def promised_by(package: Readable, over: Mapping[str, Any] | None = None, available: Container[str] = ()) -> list[Promised]:
    """Every submission of a package, in order. Raises Invalid when what describes them cannot be read.

    The ids in `available` decide only between the interpreters of one language.
    """
    if isinstance(package, IcpcPackage):
        return examples(package, usable_pypy(package, over or {}, available))
    return plainly_promised(package) if isinstance(package, Package) else []


def plainly_promised(package: Package) -> list[Promised]:
    """The submissions of a package of ours, in order, and then the model solutions that `config.yml` names."""
    files = sorted(path for path in (package.root / "submissions").glob("*/*") if path.is_file() and not path.name.startswith("."))
    models = ((model, model.path(package.root)) for model in package.config.models)
    return [
        *(_submission(path, _language(path), path.parent.name) for path in files),
        *(_submission(path, _named_language(model.language), "accepted") for model, path in models if path and path not in files),
    ]


def _submission(path: Path, language: str | None, promise: str) -> Promised:
    promised = Promised(f"{path.parent.name}/{path.name}", path.name, {path.name: path}, language, *_promise(promise))
    return replace(promised, timed_tests=(EVERY_TEST,)) if promised.is_correct else promised


def _named_language(name: str) -> str | None:
    language = find_language(name)
    return language.id if language else None


def _language(path: Path) -> str | None:
    if path.suffix.lower() == ".zip":
        return output_only.LANGUAGE
    language = language_of(path.name)
    return language.id if language else None


def _promise(folder: str) -> tuple[tuple[Demand, ...], str]:
    wanted = PROMISES.get(folder.lower())
    return ((Demand(results=frozenset({wanted})),), "") if wanted else ((), "its folder's name is no verdict")

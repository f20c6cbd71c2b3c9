"""Find the released generation of this runner that a package needs. An older one would misread or refuse it.

1 and 2 are the two releases that both call themselves 0.1.0; 3 is 0.3.0. They declare no features, so the server looks for signs of
what they misread, once for each version. This file does not grow: later runners declare features (`features.py`).
"""

import re
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import IO, Any

from runners.agent import GENERATION
from runners.agent.errors import Invalid
from runners.agent.packages import icpc
from runners.agent.packages.archive import survey, unpack
from runners.agent.packages.features import LANGUAGES_1
from runners.agent.packages.icpc.data import DataReader
from runners.agent.packages.icpc.domjudge import INI
from runners.agent.packages.icpc.metadata import Version, read_metadata
from runners.agent.packages.icpc.validators import TEAM_SOURCE
from runners.agent.packages.standard_io.config import Config, Jury, read_config
from runners.agent.packages.standard_io.interactor_arguments import MAX_SOURCE_BYTES, Arguments, arguments_of
from runners.agent.packages.zip_reader import open_archive
from runners.agent.rules.language_table import find_language
from runners.agent.rules.validation import Reading
from runners.agent.rules.yaml_documents import parse_yaml

MALFORMED = (Invalid, TypeError, LookupError, AttributeError)
"""What a malformed document raises here. The newest runner explains it best."""
CONFIG_1 = frozenset({"type", "limits", "overrideLimits", "languages", "groups", "checker", "interactor", "allTests"})
CONFIG_2 = CONFIG_1 | {"format", "version", "modelSolution", "modelSolutions", "calibration", "extraCompilationFiles"}
GROUP_1 = frozenset({"group", "points", "examples", "limits"})
GROUP_2 = GROUP_1 | {"tests"}
DESCRIPTIVE = frozenset({"problem_format_version", "name", "uuid", "source", "license", "rights_owner", "keywords", "type", "limits"})
LEGACY_1 = DESCRIPTIVE | {"author", "source_url", "validation", "validator_flags"}
PROBLEM_1 = {"legacy": LEGACY_1, "legacy-icpc": LEGACY_1, "2025-09": DESCRIPTIVE | {"version", "credits", "embargo_until"}}
TEST_1 = re.compile(r"[0-9]+[A-Za-z]*\.(in|out)")
VERDICT_WORD = re.compile(rb"""WRONG|OK\b|(?i:["'](?:ok|wrong)(?:["']|\\n))""")
WRITES = re.compile(rb"(?i)print|put[sc]|cout|stdout|console|open|stream|(?<!stderr\.)write")
LATER_ARGUMENT = re.compile(rb"\barg[sv]\b(?!\s*\[1?\])")
PARTIALLY_CORRECT = re.compile(rb"\b_pc\b|\b_partially\b|partially correct")
FOR_CMS = re.compile(rb"""\bCMS\b|["'](?:Wrong Answer|Output is|translate:)""")
ALIAS_OR_UTF_16 = re.compile(rb"[\s\[{,]\*[\w-]|\0")
NEWER_INI = re.compile(
    rb"""special_\w{1,100}+[ \t]*=[ \t'"]*\w|\A\xef\xbb\xbf|\0|timelimit.{0,500};|T(?i:imelimit)|timeL|S(?i:pecial_)|\r[^\n]"""
)
EXIT_CODE = re.compile(rb"(?i)exit\s*\((?!0?\))|return\b(?>[^;\n]{0,200}?\b[127]\b)[^;\n]{0,200}+;")


def generation_needed(package: Path | IO[bytes], problem_type: str, over: Mapping[str, Any]) -> int:
    """Return the oldest generation that reads a zipped package, with a job's configuration over it, as this one does. Raises OSError."""
    with tempfile.TemporaryDirectory(prefix="assize-package-") as folder:
        try:
            unpack(package, Path(folder), skim=True)
        except Invalid:
            return GENERATION
        own = generation_of_unpacked(Path(folder), package, is_icpc=problem_type == icpc.TYPE)
    return max(own, generation_of_config(over))


def generation_of_unpacked(root: Path, archive: Path | IO[bytes], *, is_icpc: bool) -> int:
    """Return the oldest generation that reads a package as this one does. It was unpacked from `archive`. Raises OSError."""
    try:
        config = {} if is_icpc else _document(root / "config.yml")
        problem = _document(root / "problem.yaml") if is_icpc else None
        if any(_archive_signs_of_3(archive, root)) or any(_signs_of_3(root, config, problem)):
            return 3
        return 2 if any(_signs_of_2(root, config, problem)) else 1
    except MALFORMED:
        return GENERATION


def generation_of_config(over: Mapping[str, Any]) -> int:
    """Return the oldest generation that reads a job's configuration as this one does, over whichever package."""
    try:
        # The package was not searched for signs in a program that only the configuration names.
        if any(_config_signs_of_3(over)) or over.keys() & {"checker", "interactor"}:
            return 3
        return 2 if any(_config_signs_of_2(over)) else 1
    except MALFORMED:
        return GENERATION


def _config_signs_of_3(config: Mapping[str, Any]) -> Iterator[bool]:
    yield not config.keys() <= CONFIG_2
    yield any(not group.keys() <= GROUP_2 for group in config.get("groups", []))
    yield "checker" in config and "interactor" in config


def _config_signs_of_2(config: Mapping[str, Any]) -> Iterator[bool]:
    yield not config.keys() <= CONFIG_1
    yield any(not group.keys() <= GROUP_1 for group in config.get("groups", []))
    yield any(_is_other_name(name) for name in (*config.get("languages", []), *config.get("overrideLimits", {})))


def _signs_of_3(root: Path, config: Mapping[str, Any], problem: Mapping[str, Any] | None) -> Iterator[bool]:
    """Yield True for each thing that generation 2 misreads. `problem` is the `problem.yaml` of an ICPC package, else None."""
    yield from _config_signs_of_3(config)
    yield problem is None and not (root / "config.yml").is_file()
    settings = ("config.yml", "problem.yaml", "data/**/*.yaml")
    yield any(ALIAS_OR_UTF_16.search(_beginning(path)) for pattern in settings for path in root.glob(pattern))
    if problem is not None:
        yield from _icpc_signs_of_3(root, problem)
        return
    for role in config.keys() & {"checker", "interactor"}:
        source = Jury(role, config[role]["source"], "").path(root)
        beside = [] if source is None else [source] if source.parent == root else list(source.parent.rglob("*"))
        yield any(FOR_CMS.search(_beginning(path)) for path in beside)
        yield any(PARTIALLY_CORRECT.search(_beginning(path)) for path in beside if path.name != "testlib.h")
    yield "interactor" in config and _may_read_answer_second(root, read_config(config, Reading()))


def _may_read_answer_second(root: Path, config: Config) -> bool:
    """Return True for an interactor that may be of the first release. Generation 2 gives it no answer."""
    source = config.interactor.path(root) if config.interactor else None
    return source is not None and arguments_of(config, root) is not Arguments.THREE and bool(LATER_ARGUMENT.search(_beginning(source)))


def _archive_signs_of_3(package: Path | IO[bytes], root: Path) -> Iterator[bool]:
    """Yield True for each of generation 2's limits on archives that is exceeded."""
    with open_archive(package) as archive:
        entries = archive.entries
    sizes = [path.stat().st_size for path in root.rglob("*") if path.is_file()]
    yield max(len(entries), len(sizes)) > 10_000 or max(sizes, default=0) > 256 << 20
    yield max(sum(sizes), sum(entry.compress_size for entry in entries)) > 1000 << 20
    yield any(entry.file_size > max(1 << 20, 1000 * entry.compress_size) for entry in entries)
    yield all(len(Path(entry.filename.replace("\\", "/")).parts) > 2 for entry in survey(entries).files.values())


def _icpc_signs_of_3(root: Path, problem: Mapping[str, Any]) -> Iterator[bool]:
    yield not (root / "problem.yaml").exists() and not (root / INI).exists()
    yield bool((problem.get("limits") or {}).keys() & {"timeout", "code", "compilation_time", "compilation_memory"})
    yield "constants" in problem or (root / "include").exists()
    yield any(NEWER_INI.search(_beginning(root / name)) for name in (INI, ".timelimit"))
    for folder in (root / name for name in ("output_validator", "output_validators", "static_validator", "graders")):
        yield any(folder.glob("**/*.C")) or any(folder.glob("*/*/*")) or (any(folder.glob("*/*")) and len(list(folder.iterdir())) > 1)
    reading = Reading()
    metadata = read_metadata(problem, reading)
    yield metadata.answers and any(root.glob("data/secret/*/*"))
    yield any(root.glob(f"output_validator*/**/{TEAM_SOURCE}"))
    yield (root / "output_validator" / "assize.json").exists()  # Converted from another format, and tried with no older runner.
    data = DataReader(root, metadata, reading)
    for case in data.cases():
        flags = [flag for flag in case.flags if flag.endswith(("_tolerance", "_sensitive"))]
        yield len(set(flags)) < len(flags) or ("float_tolerance" in flags and sum("float" in flag for flag in flags) > 1)
        yield case.answer is None and not case.is_static
    yield metadata.scoring and metadata.version is Version.NEW and not data.plans.keys() <= data.groups()


def _beginning(path: Path) -> bytes:
    if not path.is_file():
        return b""
    with path.open("rb") as file:
        return file.read(1 << 20)


def _signs_of_2(root: Path, config: Mapping[str, Any], problem: Mapping[str, Any] | None) -> Iterator[bool]:
    """Yield True for each thing that generation 1 misreads."""
    yield from _config_signs_of_2(config)
    if problem is not None:
        yield from _icpc_signs_of_2(root, problem)
        return
    yield any(not TEST_1.fullmatch(path.name) or not path.with_suffix(".in").exists() for path in root.glob("tests/*"))
    yield any(not _judges_by_exit_code(root / role, config[role]) for role in ("checker", "interactor") if role in config)


def _icpc_signs_of_2(root: Path, problem: Mapping[str, Any]) -> Iterator[bool]:
    """Generation 1 is trusted with pass-fail problems that keep to the words of their own version of the format."""
    version = str(problem.get("problem_format_version", "legacy"))
    yield not problem.keys() <= PROBLEM_1.get(version, frozenset())
    yield problem.get("type", "pass-fail") != "pass-fail" or problem.get("validation", "default") not in {"default", "custom"}
    yield any((root / name).exists() for name in ("include", "graders", "static_validator"))
    file_name, word = ("test_group.yaml", "args") if version == "2025-09" else ("testdata.yaml", "flags")
    for path in root.glob("data/**/*.yaml"):
        understood = {f"input_validator_{word}", f"output_validator_{word}"} if path.name == file_name else set()
        yield not _document(path).keys() <= understood | {"hint", "description"}


def _judges_by_exit_code(folder: Path, program: Mapping[str, Any]) -> bool:
    """Return True if a checker's or interactor's source sets an exit code, and shows no sign of writing OK or WRONG.

    Generation 1 takes the exit code 0 for an acceptance, even after the program printed WRONG. It also gives an interactor
    other arguments after the first.
    """
    files = [path for path in folder.rglob("*") if path.is_file()]
    if sum(path.stat().st_size for path in files) > MAX_SOURCE_BYTES:
        return False
    sources = {str(path.relative_to(folder)): path.read_bytes() for path in files}
    main = sources.get(program["source"].removeprefix(f"{folder.name}/"), b"")
    text = b"\n".join(sources.values())
    if (VERDICT_WORD.search(text) and WRITES.search(text)) or (folder.name == "interactor" and LATER_ARGUMENT.search(text)):
        return False
    return program["language"] in LANGUAGES_1 and bool(EXIT_CODE.search(main))


def _is_other_name(name: str) -> bool:
    """Return True for a name such as `c++`: generation 1 knows its languages only by their ids and families."""
    language = find_language(name)
    return language is not None and language.id in LANGUAGES_1 and name not in {language.id, language.family}


def _document(path: Path) -> Any:
    return (parse_yaml(path.read_bytes(), path.name) if path.is_file() else None) or {}

"""Write the changed parts of a problem into its unpacked package. Every other file stays as it is."""

import json
import shutil
import stat
from collections.abc import Mapping
from pathlib import Path, PurePosixPath
from typing import IO

import yaml

from contests.errors import PackageRefused
from contests.features.writing.content import WrittenProblem
from contests.features.writing.opening import OpenedProblem
from contests.features.writing.tests_writer import Files, check_calls, settings_of, with_known_answers, write_settings, write_tests
from contests.problems import packages
from contests.problems.starter_code import folders_for
from runners.agent.packages.archive import hidden_part, refusing, survey, unpack
from runners.agent.packages.icpc.limits import TIMELIMIT
from runners.agent.packages.zip_reader import open_archive
from runners.agent.rules.language_table import languages
from runners.agent.rules.yaml_documents import ShallowLoader


def unpack_whole(content: IO[bytes], root: Path) -> None:
    """Unpack a package with its hidden files, which judging ignores but its author may need. Raises Invalid, PackageRefused."""
    unpack(content, root)
    content.seek(0)
    with refusing(), open_archive(content) as archive:
        name, first = next(iter(survey(archive.entries).files.items()))
        outer_folder = _path_of(first.orig_filename).removesuffix(name)
        hidden = [entry for entry in archive.entries if hidden_part(entry.orig_filename)]
        packages.check_size(sum(entry.file_size for entry in hidden))
        for entry in hidden:
            path = _path_of(entry.orig_filename)
            is_file = not entry.is_dir() and stat.S_IFMT(entry.external_attr >> 16) in {0, stat.S_IFREG}
            if is_file and path.startswith(outer_folder) and "__MACOSX" not in path:
                with _new_file(root / path.removeprefix(outer_folder)).open("wb") as file:
                    file.writelines(archive.pieces(entry))


def _path_of(entry_name: str) -> str:
    return str(PurePosixPath(entry_name.replace("\\", "/")))


def _new_file(path: Path) -> Path:
    """Make room for a file. The old one may be a hard link, which must not be changed in place."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    return path


def write_changes(root: Path, before: OpenedProblem, after: WrittenProblem, *, files: Files, scratch: Path) -> None:
    """Make the package at `root` say `after`. Raises PackageRefused, Invalid."""
    old = before.content
    if after.tests and old.tests and after.tests != old.tests:
        check_calls(after.tests, old.tests, files)
        tests = with_known_answers(after.tests, old.tests)
        write_tests(root, tests, was_written=old.tests.written, title=after.title, files=files, scratch=scratch)
    if after.time_limit and after.time_limit != old.time_limit:
        _write_time_limit(root, after.time_limit)
    if after.title != old.title:
        _write_title(root / "problem.yaml", after.title)
    if after.text is not None and after.text != old.text:
        _write_text(root / before.text_file, after.text)
    for name in {*old.starter_code, *after.starter_code}:
        code = after.starter_code.get(name, "")
        if code != old.starter_code.get(name):
            _write_text(root / (before.starter_files.get(name) or _new_starter_file(root, name)), code)


def write_pictures(text_file: Path, pictures: Mapping[str, Path]) -> None:
    """Put pictures beside a statement, by their names."""
    for name, picture in pictures.items():
        shutil.copyfile(picture, _new_file(text_file.with_name(name)))


def _write_text(path: Path, text: str) -> None:
    """An empty text removes the file."""
    _new_file(path)
    if text:
        path.write_bytes(text.encode())


def _new_starter_file(root: Path, name: str) -> str:
    """Raises PackageRefused if the language has starter code that the form does not show: it must not be overwritten unseen."""
    language = next(language for language in languages() if name in {language.family, language.id})
    folders = [f"attachments/{folder}" for folder in folders_for(name)]
    for folder in folders:
        if any(language.takes(path.name) for path in root.glob(f"{folder}/*")):
            advice = "Empty that field, or download the package to change it."
            raise PackageRefused(f"The form cannot show the starter code in {folder}. {advice}")
    # Java wants a file to be called after its public class.
    stem = "Main" if language.named_by else "starter"
    return f"{folders[0]}/{stem}{language.extensions[0]}"


def _write_time_limit(root: Path, seconds: float) -> None:
    write_settings(root, settings_of(root), limits={"time_limit": seconds})
    (root / TIMELIMIT).unlink(missing_ok=True)


def _write_title(path: Path, title: str) -> None:
    """Replace only the title's own characters, so that the file keeps its comments. A package without this file keeps no title."""
    if not path.is_file():
        return
    try:
        text = path.read_bytes().decode()
        top = yaml.compose(text, Loader=ShallowLoader)
    except UnicodeDecodeError, yaml.YAMLError:
        return  # The package's reader is more lenient. The contest shows the new title all the same.
    quoted = json.dumps(title, ensure_ascii=False)
    node = _title_node(top)
    if node:
        old = text[node.start_mark.index : node.end_mark.index]
        line_end = old[len(old.rstrip()) :]
        text = text[: node.start_mark.index] + quoted + line_end + text[node.end_mark.index :]
    elif top is None or _lacks_name(top):
        text = f"{text.rstrip()}\nname: {quoted}\n".lstrip("\n")
    _new_file(path).write_bytes(text.encode())


def _members(node: yaml.Node | None) -> dict[str, yaml.Node]:
    return {str(key.value): value for key, value in node.value} if isinstance(node, yaml.MappingNode) else {}


def _title_node(top: yaml.Node | None) -> yaml.ScalarNode | None:
    """Return the title that the contest shows: the only one, the English one, or the first."""
    node = _members(top).get("name")
    if by_language := _members(node):
        node = by_language.get("en") or next(iter(by_language.values()))
    return node if isinstance(node, yaml.ScalarNode) and node.value else None


def _lacks_name(top: yaml.Node) -> bool:
    """Return True if a line with a name can be appended."""
    return isinstance(top, yaml.MappingNode) and not top.flow_style and "name" not in _members(top)

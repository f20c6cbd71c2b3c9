"""Parse the Python files of an exercise, and follow their imports. Nothing is run."""

import ast
import posixpath
import re
import warnings
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path, PurePosixPath
from platform import python_version

from contests.importing.formats.source import Unconvertible
from runners.agent.rules.source_text import as_utf8

MAX_BYTES = 1 << 20
"""Parsing takes some hundred bytes of memory for each."""

FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)
DEFINITIONS = (*FUNCTIONS, ast.ClassDef)
UNCLEAR = [True, False]
IMPORTING_CALLS = frozenset({"import_module", "__import__", "run_module", "importorskip"})
IMPORT_BY_VARIABLE = re.compile(r"(?:import_module|__import__)\(\s*\w")
MODULE_NAME = re.compile(r"[^\W_][\w.]*")
IMPORT_LINE = re.compile(r"(?m)^[ \t]*((?:from [\w.]+ )?import [\w.,* ]*)")
SCRIPT = re.compile(r"(python3? (?:-\w )*)?(?:\./)?(?P<name>[\w-][\w/-]*)\.py(?(1)\b|$)")
"""A source's name alone, or a command that starts it."""


def text_of(path: Path) -> str:
    """Return a source as runners read it."""
    with path.open("rb") as file:
        content, _ = as_utf8(file.read(MAX_BYTES))
    return content.decode("utf-8-sig", errors="replace")


def last_name(node: ast.AST) -> str:
    """Return `skip` for `skip`, `unittest.skip` and `pytest.mark.skip("later")`."""
    if isinstance(node, ast.Call):
        node = node.func
    return str(getattr(node, "attr", "") or getattr(node, "id", ""))


def strings_in(tree: ast.AST) -> list[str]:
    values = [node.value for node in ast.walk(tree) if isinstance(node, ast.Constant)]
    return [value for value in values if isinstance(value, str)]


def is_placeholder(line: ast.stmt) -> bool:
    match line:
        case ast.Pass() | ast.Expr(ast.Constant()) | ast.Return(None | ast.Constant(None)):
            return True
        case ast.Raise(ast.expr() as error):
            return last_name(error) == "NotImplementedError"
    return False


def _is_empty_value(value: ast.expr | None) -> bool:
    match value:
        case ast.Constant(constant):
            return not constant
        case ast.Tuple(parts) | ast.List(parts) | ast.Dict(values=parts):
            return all(map(_is_empty_value, parts))
    return False


def is_blank(definition: ast.stmt) -> bool:
    """Return True for a function or a class that has yet to be written."""
    work = [line for line in getattr(definition, "body", [definition]) if not is_placeholder(line)]
    match definition, work:
        case ast.ClassDef(bases=[]), _:
            return all(map(is_blank, work))
        # Without parameters, `return 0` can be the answer to a quiz.
        case ast.FunctionDef(args=ast.arguments(args=[_, *_])), [*before, ast.Return(value)]:
            return _is_empty_value(value) and all(map(_names_constant, before))
    return isinstance(definition, FUNCTIONS) and not work


def _names_constant(line: ast.stmt) -> bool:
    match line:
        case ast.Assign([ast.Name()], ast.Constant()):
            return True
    return False


def _has_other_way(node: ast.AST) -> bool:
    if isinstance(node, ast.Try):
        return any(not isinstance(handler.body[-1], ast.Raise) for handler in node.handlers)
    return isinstance(node, ast.If)


@dataclass(frozen=True, slots=True)
class Import:
    """`path` is the module's name with slashes. `members` could be modules in it."""

    path: str
    members: tuple[str, ...] = ()
    is_optional: bool = False

    @property
    def top(self) -> str:
        return self.path.partition("/")[0]


@dataclass
class Modules:
    """The files of an exercise, by their names in its folder."""

    files: Mapping[str, Path]
    _trees: dict[str, ast.Module] = field(default_factory=dict)

    def tree(self, name: str) -> ast.Module:
        """Raises Unconvertible."""
        if name not in self._trees:
            if self.files[name].stat().st_size > MAX_BYTES:
                raise Unconvertible(f"{name} is larger than {MAX_BYTES >> 20} MB.")
            try:
                with warnings.catch_warnings(action="ignore"):
                    self._trees[name] = ast.parse(text_of(self.files[name]), name)
            except (SyntaxError, ValueError, RecursionError, MemoryError) as error:
                raise Unconvertible(f"{name} cannot be read as Python {python_version()}, which this server has: {error}.") from error
        return self._trees[name]

    def defined_in(self, name: str) -> set[str]:
        """Return the names of a file's functions and classes, if it can be read."""
        with suppress(Unconvertible):
            return {line.name for line in self.tree(name).body if isinstance(line, DEFINITIONS)}
        return set()

    def blank_in(self, name: str) -> set[str]:
        """Return the names of those that have yet to be written."""
        with suppress(Unconvertible):
            definitions = [line for line in self.tree(name).body if isinstance(line, DEFINITIONS)]
            classes = [line for line in definitions if isinstance(line, ast.ClassDef)]
            # A base class stays blank in a finished module too.
            bases = {last_name(base) for line in classes for base in line.bases}
            return {line.name for line in definitions if is_blank(line)} - bases
        return set()

    def has_written(self, name: str, wanted: set[str]) -> bool:
        """Return True if a file defines all these functions and classes, and leaves none blank."""
        return wanted <= self.defined_in(name) - self.blank_in(name)

    def gaps(self, name: str) -> list[bool]:
        """Return for each part of a file whether it has yet to be written."""
        try:
            tree = self.tree(name)
        except Unconvertible:
            # Starter code can have blanks that are no Python, and a solution can have a mistake.
            return UNCLEAR
        functions = [node for node in ast.walk(tree) if isinstance(node, FUNCTIONS)]
        # An abstract method stays empty in a finished module too.
        functions = [one for one in functions if "abstractmethod" not in map(last_name, one.decorator_list)]
        # A finished class often has a method that only returns 0 or False.
        blank = [one for one in functions if one in tree.body and is_blank(one)]
        bodies = [[] if one in blank else one.body for one in functions]
        # A class with a base, such as an exception, needs no body.
        classes = [line for line in tree.body if isinstance(line, ast.ClassDef) and not line.bases]
        bodies += [one.body for one in classes if all(map(is_placeholder, one.body))]
        work = [line for body in bodies for line in body if not is_placeholder(line)]
        are_constant = [isinstance(getattr(line, "value", None), ast.Constant) for line in work]
        if work and all(are_constant):
            return UNCLEAR + [all(map(is_placeholder, body)) for body in bodies]
        if bodies and not work and any(isinstance(node, ast.Lambda) for node in ast.walk(tree)):
            return UNCLEAR
        script = [line for line in tree.body if not isinstance(line, DEFINITIONS)]
        names = {last_name(node) for line in script for node in ast.walk(line)}
        if not bodies or names & {"input", "print", "stdin"}:
            bodies.append(tree.body)
        return [all(map(is_placeholder, body)) for body in bodies]

    def _readable_parts(self, name: str) -> Iterator[ast.Module]:
        """Starter code can have blanks, and a solution a mistake. Their imports still count."""
        try:
            yield self.tree(name)
        except Unconvertible:
            for line in IMPORT_LINE.findall(text_of(self.files[name])):
                # Names in brackets are not read.
                statement = line + "*" if line.endswith(" import ") else line
                with suppress(SyntaxError):
                    yield ast.parse(statement)

    def imports(self, name: str) -> Iterator[Import]:
        """Yield the modules that a file imports, or starts as scripts."""
        waiting: list[tuple[ast.AST, bool]] = [(part, False) for part in self._readable_parts(name)]
        while waiting:
            node, is_optional = waiting.pop()
            is_optional = is_optional or _has_other_way(node)
            waiting += [(child, is_optional) for child in ast.iter_child_nodes(node)]
            modules: list[str] = []
            members: tuple[str, ...] = ()
            match node:
                case ast.Import(names):
                    modules = [alias.name for alias in names]
                case ast.ImportFrom(module, names, level):
                    above = PurePosixPath(name).parts[:-level] if level else ()
                    modules = [".".join([*above, module or ""]).strip(".")]
                    members = tuple(alias.name for alias in names)
                case ast.Call(args=[ast.Constant(str(text)), *_]):
                    is_import = last_name(node) in IMPORTING_CALLS and not self._is_made_up(text, name)
                    modules = [text] if is_import else []
                case ast.Assign([ast.Name("pytest_plugins")], value):
                    modules = [plugin for plugin in strings_in(value) if plugin != "pytester"]
                case ast.Constant(str(text)) if script := SCRIPT.match(text):
                    modules, is_optional = [script["name"]], True
                case ast.Constant(str(text)) if self._may_be_imported(text, name):
                    modules, is_optional = [text], True
            for dotted in filter(str.isprintable, modules):
                yield Import(dotted.replace(".", "/"), members, is_optional)

    def _is_made_up(self, module: str, importer: str) -> bool:
        """Return True for the name under which tests register a file that they load by its path."""
        text = text_of(self.files[importer])
        registers = "spec_from_file_location" in text and "sys.modules[" in text
        return registers and not self.resolve(Import(module.replace(".", "/")), importer)

    def _may_be_imported(self, text: str, importer: str) -> bool:
        """Return True if a string names one of the files, and can reach an `import_module(name)`."""
        if not MODULE_NAME.fullmatch(text):
            return False
        files = self.resolve(Import(text.replace(".", "/"), (), is_optional=True), importer)
        return bool(files) and self._imports_by_variable

    @cached_property
    def _imports_by_variable(self) -> bool:
        sources = [path for name, path in self.files.items() if name.endswith(".py")]
        return any(IMPORT_BY_VARIABLE.search(text_of(path)) for path in sources)

    def follow(
        self,
        starts: Iterable[str],
        *,
        expected: Collection[str] = (),
    ) -> tuple[list[str], list[Import]]:
        """Return these files with all that they need, and the imports that lead to no file.

        The `expected` files are left out, since pupils bring them.
        """
        reached, absent = list(starts), []
        for name in reached:
            for one in self.imports(name):
                found = self.resolve(one, name, also=expected)
                if not found:
                    absent.append(one)
                reached.extend(file for file in found if file not in (*reached, *expected))
        return reached, absent

    def resolve(self, one: Import, importer: str, *, also: Collection[str] = ()) -> list[str]:
        """Return the files that an import means, in the folders that the driver searches."""
        paths = [one.path, *(posixpath.join(one.path, member) for member in one.members)]
        for folder in (posixpath.dirname(importer), "", "src", "lib"):
            stems = [posixpath.join(folder, path) for path in paths]
            names = [stem + ending for stem in stems for ending in (".py", "/__init__.py")]
            found = [name for name in names if name in self.files or name in also]
            if found:
                return found
        return []

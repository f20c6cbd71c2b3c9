"""YAML from strangers: bounded, without surprises."""

import copy
import re
import sys
import unicodedata
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Any

import yaml

from runners.agent.errors import Invalid
from runners.agent.rules.sizes import megabytes
from runners.agent.text import unicode_encoding

MAX_BYTES = 1 << 20
MAX_DEPTH = 100
MAX_VALUES = 100_000
"""Keys count too. PyYAML needs some seconds for so many."""
MAX_NUMBER_LENGTH = 3000
"""YAML reads 1:2:3 as a number in base 60, in a time that grows with the square of its length."""
NUMBER = re.compile(r"[-+]?[0-9][0-9a-fA-Fx_:.]*")
NUMBER_TAGS = {"tag:yaml.org,2002:int", "tag:yaml.org,2002:float"}
ODD_SPACE = re.compile("(?m)(?:^ *-?|:)([\u00a0\u2000-\u200b\u202f\u3000])")
TOO_DEEP = f"nested too deeply: more than {MAX_DEPTH} levels"
UNREADABLE = (yaml.YAMLError, RecursionError, ValueError, LookupError, ArithmeticError, TypeError, AttributeError)
"""PyYAML's exceptions for a document. For a tag that does not fit its text (`!!bool x`, `!!int ''`) it raises Python's own."""


class TooDeep(yaml.YAMLError):
    """The scanner has met too many levels in this line, counted from 1."""

    def __init__(self, line: int) -> None:
        super().__init__(TOO_DEEP)
        self.line = line


class ShallowLoader(yaml.SafeLoader):
    """Stops at the first level that is too deep. All YAML is read through it.

    PyYAML's scanner reads far ahead of its parser, and each token costs a step for each open bracket. So it must count for itself.
    """

    def fetch_more_tokens(self) -> None:
        super().fetch_more_tokens()
        # The innermost collection can be empty, and is then no level of its own.
        if self.flow_level + len(self.indents) > MAX_DEPTH + 1:
            raise TooDeep(self.line + 1)


class _PlainLoader(ShallowLoader):
    """YAML of bounded depth and size, also with its aliases written out, and without silently lost duplicate keys."""

    max_values = MAX_VALUES
    allows_repeats = False

    def __init__(self, stream: str) -> None:
        super().__init__(stream)
        self._depth = 0
        self._values = 0
        self._sizes: dict[yaml.Node, int] = {}
        self._heights: dict[yaml.Node, int] = {}
        self.repeats: dict[yaml.Node, str | None] = {}
        """A key that occurs twice in each node, at any depth."""

    def compose_node(self, parent: Any, index: Any) -> Any:
        if self._depth > MAX_DEPTH:
            raise yaml.YAMLError(TOO_DEEP)
        self._values += 1
        if self._values > self.max_values:
            raise yaml.YAMLError(f"more than {self.max_values:,} keys and values")
        if _is_long_number(self.peek_event()):
            raise yaml.YAMLError(f"a number has more than {MAX_NUMBER_LENGTH:,} digits; put it in quotes")
        is_alias = self.check_event(yaml.events.AliasEvent)
        self._depth += 1
        node: Any = super().compose_node(parent, index)
        self._depth -= 1
        if not is_alias:
            self._measure(node)
        elif node not in self._sizes:
            raise yaml.YAMLError("an alias contains itself")
        return node

    def _measure(self, node: yaml.Node) -> None:
        children = node.value if isinstance(node, yaml.SequenceNode) else []
        if isinstance(node, yaml.MappingNode):
            children = [child for pair in node.value for child in pair]
        self._find_repeat(node, children)
        self._sizes[node] = 1 + len(node.value) + sum(self._sizes[child] for child in children)
        self._heights[node] = max((1 + self._heights[child] for child in children), default=0)
        if self._heights[node] > MAX_DEPTH:
            raise yaml.YAMLError(TOO_DEEP)
        if self._sizes[node] > 2 * MAX_BYTES:
            raise yaml.YAMLError(f"larger than {megabytes(2 * MAX_BYTES)} with its aliases written out")

    def _find_repeat(self, node: yaml.Node, children: list[yaml.Node]) -> None:
        found = _repeated_keys(node)
        below = (self.repeats[child] for child in children)
        found += [key for key in below if key is not None]
        if found and not self.allows_repeats:
            raise _twice(found[0])
        self.repeats[node] = found[0] if found else None


def _whole_number(loader: _PlainLoader, node: yaml.ScalarNode) -> int | str:
    """Leave a number as its text if no float can hold it. Readers then refuse it like any other text, instead of overflowing."""
    number = loader.construct_yaml_int(node)
    return number if abs(number) <= sys.float_info.max else node.value


def _text(loader: _PlainLoader, node: yaml.ScalarNode) -> str:
    """Join the two escapes with which JSON writes an emoji. Half of one cannot be encoded, and becomes the replacement character."""
    text: str = loader.construct_yaml_str(node)
    return text.encode("utf-16-le", "surrogatepass").decode("utf-16-le", "replace")


_PlainLoader.add_constructor("tag:yaml.org,2002:int", _whole_number)
_PlainLoader.add_constructor("tag:yaml.org,2002:str", _text)


class _TextLoader(_PlainLoader):
    """Leaves numbers, times and truth values as they are written. For a contest's lists, which are longer than settings."""

    max_values = 2 * MAX_VALUES


def _null_or_text(loader: _TextLoader, node: yaml.ScalarNode) -> str | None:
    """Programs write a missing value in lower case. With a capital, it is the name of a team or a problem."""
    return node.value if node.value in {"Null", "NULL"} else None


for _tag in ("int", "float", "bool", "timestamp", "value"):
    _TextLoader.add_constructor(f"tag:yaml.org,2002:{_tag}", _TextLoader.construct_yaml_str)  # type: ignore[type-var]
_TextLoader.add_constructor("tag:yaml.org,2002:null", _null_or_text)


def _is_long_number(event: yaml.Event) -> bool:
    if not isinstance(event, yaml.ScalarEvent) or len(event.value) <= MAX_NUMBER_LENGTH:
        return False
    is_unquoted = event.implicit[0]
    return event.tag in NUMBER_TAGS or (is_unquoted and bool(NUMBER.fullmatch(event.value)))


def _repeated_keys(node: yaml.Node) -> list[str]:
    if not isinstance(node, yaml.MappingNode):
        return []
    met = Counter(key.value for key, _ in node.value if isinstance(key, yaml.ScalarNode))
    return [key for key, times in met.items() if times > 1]


def _twice(key: str) -> yaml.YAMLError:
    return yaml.YAMLError(f"the key {key!r} occurs twice")


def most_values(raw: bytes) -> int:
    """Return an upper bound for a document's keys and values, without parsing it. Each pair needs one of these signs."""
    return 1 + 2 * sum(raw.count(sign) for sign in b":-,?[{")


def count_values(raw: bytes, *, limit: int) -> int:
    """Return the number of a document's keys and values. Stop when it is over the limit, or where the document is not YAML."""
    count = 0
    with suppress(*UNREADABLE):
        for event in yaml.parse(raw[:MAX_BYTES].decode(unicode_encoding(raw), errors="replace"), Loader=ShallowLoader):
            count += isinstance(event, yaml.NodeEvent)
            if count > limit:
                break
    return count


def parse_yaml(raw: bytes, name: str, *, as_text: bool = False) -> Any:
    """The document in the file called `name`. Raises Invalid when it is not YAML."""
    with _refusing_unreadable(raw, name):
        if as_text:
            return yaml.load(raw.decode(unicode_encoding(raw)), Loader=_TextLoader)
        return copy.deepcopy(_settings(raw))


@dataclass(frozen=True, slots=True)
class Document:
    """A file in both readings: `007` is 7 in `typed` and "007" in `written`. Of a repeated key, both have the last value."""

    typed: Any
    written: Any
    repeated_keys: tuple[str, ...]


def parse_document(raw: bytes, name: str, *, strict_keys: frozenset[str]) -> Document:
    """Read a file that other tools write too, and of which the caller needs only a part. Raises Invalid.

    A key can occur twice, unless it is one of the top-level `strict_keys` or lies below one.
    """
    with _refusing_unreadable(raw, name):
        return copy.deepcopy(_document(raw, strict_keys))


@contextmanager
def _refusing_unreadable(raw: bytes, name: str) -> Iterator[None]:
    if len(raw) > MAX_BYTES:
        raise Invalid("package", [f"{name}: larger than {megabytes(MAX_BYTES)}"])
    try:
        yield
    except UnicodeDecodeError as error:
        raise Invalid("package", [f"{name}: not readable YAML: its encoding is unknown; save it as UTF-8"]) from error
    except UNREADABLE as error:
        cause = _odd_space(raw) + " ".join(str(error).split())[:500]
        raise Invalid("package", [f"{name}: not readable YAML: {cause}"]) from error


def _odd_space(raw: bytes) -> str:
    """Name a character that looks like the space that YAML needs, or cannot be seen."""
    text = raw.decode(unicode_encoding(raw), errors="replace")
    found = ODD_SPACE.search(text)
    if found is None:
        return ""
    line = text.count("\n", 0, found.start()) + 1
    return f"line {line} has a {unicodedata.name(found[1]).lower()}; type a plain space. "


@lru_cache(maxsize=2)
def _settings(raw: bytes) -> Any:
    """Several readers ask for the same `config.yml`, one after the other."""
    return yaml.load(raw.decode(unicode_encoding(raw)), Loader=_PlainLoader)


@lru_cache(maxsize=2)
def _document(raw: bytes, strict_keys: frozenset[str]) -> Document:
    """Several readers ask for the same `problem.yaml`, one after the other."""
    loader = _PlainLoader(raw.decode(unicode_encoding(raw)))
    loader.allows_repeats = True
    top = loader.get_single_node()
    if top is None:
        return Document(None, None, ())
    repeated = _harmless_repeats(top, loader.repeats, strict_keys)
    # Parsing takes nearly all the time, so both readings are made from the same nodes.
    return Document(loader.construct_document(top), _TextLoader("").construct_document(top), repeated)


def _harmless_repeats(top: yaml.Node, repeats: dict[yaml.Node, str | None], strict_keys: frozenset[str]) -> tuple[str, ...]:
    """Return keys that occur twice. Raises YAMLError for one that concerns `strict_keys`."""
    any_repeat = repeats[top]
    if any_repeat is None:
        return ()
    if not isinstance(top, yaml.MappingNode):
        raise _twice(any_repeat)
    at_top = set(_repeated_keys(top))
    harmless: dict[str, None] = {}
    for key, value in top.value:
        name = key.value if isinstance(key, yaml.ScalarNode) else ""
        repeat = name if name in at_top else repeats[value]
        if repeat is None:
            continue
        # `<<` merges another map into this one, and that can hold any key.
        if name in strict_keys or name == "<<":
            raise _twice(repeat)
        harmless[repeat] = None
    return tuple(harmless)


def at_line(name: str, path: Path, key: object) -> str:
    """The file's name with the line on which a top-level key of it stands, where that can be told."""
    try:
        line = _lines_of_keys(path.read_bytes()).get(str(key))
    except OSError:
        return name
    return f"{name}:{line}" if line else name


@lru_cache(maxsize=1)
def _lines_of_keys(raw: bytes) -> dict[str, int]:
    """Parse a file once, however many of its keys are asked for."""
    try:
        loader = _PlainLoader(raw.decode("utf-8-sig"))
        loader.allows_repeats = True
        top: Any = loader.get_single_node()
        return {node.value: node.start_mark.line + 1 for node, _ in top.value}
    except UNREADABLE:
        return {}

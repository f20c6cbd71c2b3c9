"""YAML from strangers: bounded, without surprises."""

import copy
import re
import sys
from collections import Counter
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import Any

import yaml

from runners.agent.errors import Invalid
from runners.agent.packages.sizes import megabytes
from runners.agent.text import marked_encoding

MAX_BYTES = 1 << 20
MAX_DEPTH = 100
MAX_VALUES = 100_000
"""Keys count too. PyYAML needs some seconds for so many."""
MAX_NUMBER_LENGTH = 3000
"""YAML reads 1:2:3 as a number in base 60, in a time that grows with the square of its length."""
NUMBER = re.compile(r"[-+]?[0-9][0-9a-fA-Fx_:.]*")
NUMBER_TAGS = {"tag:yaml.org,2002:int", "tag:yaml.org,2002:float"}
TOO_DEEP = f"nested too deeply: more than {MAX_DEPTH} levels"
UNREADABLE = (yaml.YAMLError, RecursionError, ValueError, LookupError, ArithmeticError, TypeError, AttributeError)
"""PyYAML's exceptions for a document. For a tag that does not fit its text (`!!bool x`, `!!int ''`) it raises Python's own."""


class _PlainLoader(yaml.SafeLoader):
    """YAML of bounded depth and size, also with its aliases written out, and without silently lost duplicate keys."""

    max_values = MAX_VALUES

    def __init__(self, stream: str) -> None:
        super().__init__(stream)
        self._depth = 0
        self._values = 0
        self._sizes: dict[yaml.Node, int] = {}
        self._heights: dict[yaml.Node, int] = {}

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
            _check_keys(node)
            children = [child for pair in node.value for child in pair]
        self._sizes[node] = 1 + len(node.value) + sum(self._sizes[child] for child in children)
        self._heights[node] = max((1 + self._heights[child] for child in children), default=0)
        if self._heights[node] > MAX_DEPTH:
            raise yaml.YAMLError(TOO_DEEP)
        if self._sizes[node] > 2 * MAX_BYTES:
            raise yaml.YAMLError(f"larger than {megabytes(2 * MAX_BYTES)} with its aliases written out")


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


for _tag in ("int", "float", "bool", "timestamp", "value"):
    _TextLoader.add_constructor(f"tag:yaml.org,2002:{_tag}", _TextLoader.construct_yaml_str)  # type: ignore[type-var]


def _is_long_number(event: yaml.Event) -> bool:
    if not isinstance(event, yaml.ScalarEvent) or len(event.value) <= MAX_NUMBER_LENGTH:
        return False
    is_unquoted = event.implicit[0]
    return event.tag in NUMBER_TAGS or (is_unquoted and bool(NUMBER.fullmatch(event.value)))


def _check_keys(node: yaml.MappingNode) -> None:
    met = Counter(key.value for key, _ in node.value if isinstance(key, yaml.ScalarNode))
    if (twice := next((key for key, times in met.items() if times > 1), None)) is not None:
        raise yaml.YAMLError(f"the key {twice!r} occurs twice")


def most_values(raw: bytes) -> int:
    """Return an upper bound for a document's keys and values, without parsing it. Each pair needs one of these signs."""
    return 1 + 2 * sum(raw.count(sign) for sign in b":-,?[{")


def count_values(raw: bytes, *, limit: int) -> int:
    """Return the number of a document's keys and values. Stop when it is over the limit, or where the document is not YAML."""
    count = 0
    with suppress(*UNREADABLE):
        for event in yaml.parse(raw[:MAX_BYTES].decode(marked_encoding(raw), errors="replace"), Loader=yaml.SafeLoader):
            count += isinstance(event, yaml.NodeEvent)
            if count > limit:
                break
    return count


def parse_yaml(raw: bytes, name: str, *, as_text: bool = False) -> Any:
    """The document in the file called `name`. Raises Invalid when it is not YAML."""
    if len(raw) > MAX_BYTES:
        raise Invalid("package", [f"{name}: larger than {megabytes(MAX_BYTES)}"])
    try:
        if as_text:
            return yaml.load(raw.decode(marked_encoding(raw)), Loader=_TextLoader)
        return copy.deepcopy(_settings(raw))
    except UnicodeDecodeError as error:
        raise Invalid("package", [f"{name}: not readable YAML: its encoding is unknown; save it as UTF-8"]) from error
    except UNREADABLE as error:
        raise Invalid("package", [f"{name}: not readable YAML: {' '.join(str(error).split())[:500]}"]) from error


@lru_cache(maxsize=2)
def _settings(raw: bytes) -> Any:
    """Several readers ask for the same `problem.yaml`, one after the other."""
    return yaml.load(raw.decode(marked_encoding(raw)), Loader=_PlainLoader)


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
        top: Any = yaml.compose(raw.decode("utf-8-sig"), Loader=_PlainLoader)
        return {node.value: node.start_mark.line + 1 for node, _ in top.value}
    except UNREADABLE:
        return {}

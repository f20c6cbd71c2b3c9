"""YAML from strangers: bounded, without surprises."""

from collections import Counter
from pathlib import Path
from typing import Any

import yaml

from runners.agent.errors import Invalid
from runners.agent.packages.sizes import megabytes
from runners.agent.text import marked_encoding

MAX_BYTES = 1 << 20
MAX_DEPTH = 100
TOO_DEEP = f"nested too deeply: more than {MAX_DEPTH} levels"
UNREADABLE = (yaml.YAMLError, RecursionError, ValueError, LookupError, ArithmeticError, TypeError, AttributeError)
"""PyYAML's exceptions for a document. For a tag that does not fit its text (`!!bool x`, `!!int ''`) it raises Python's own."""


class _PlainLoader(yaml.SafeLoader):
    """YAML of bounded depth and size, also with its aliases written out, and without silently lost duplicate keys."""

    def __init__(self, stream: str) -> None:
        super().__init__(stream)
        self._depth = 0
        self._sizes: dict[yaml.Node, int] = {}
        self._heights: dict[yaml.Node, int] = {}

    def compose_node(self, parent: Any, index: Any) -> Any:
        if self._depth > MAX_DEPTH:
            raise yaml.YAMLError(TOO_DEEP)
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


class _TextLoader(_PlainLoader):
    """Leaves numbers, times and truth values as they are written."""


for _tag in ("int", "float", "bool", "timestamp", "value"):
    _TextLoader.add_constructor(f"tag:yaml.org,2002:{_tag}", _TextLoader.construct_yaml_str)  # type: ignore[type-var]


def _check_keys(node: yaml.MappingNode) -> None:
    met = Counter(key.value for key, _ in node.value if isinstance(key, yaml.ScalarNode))
    if (twice := next((key for key, times in met.items() if times > 1), None)) is not None:
        raise yaml.YAMLError(f"the key {twice!r} occurs twice")


def parse_yaml(raw: bytes, name: str, *, as_text: bool = False) -> Any:
    """The document in the file called `name`. Raises Invalid when it is not YAML."""
    if len(raw) > MAX_BYTES:
        raise Invalid("package", [f"{name}: larger than {megabytes(MAX_BYTES)}"])
    try:
        return yaml.load(raw.decode(marked_encoding(raw)), Loader=_TextLoader if as_text else _PlainLoader)
    except UnicodeDecodeError as error:
        raise Invalid("package", [f"{name}: not readable YAML: its encoding is unknown; save it as UTF-8"]) from error
    except UNREADABLE as error:
        raise Invalid("package", [f"{name}: not readable YAML: {' '.join(str(error).split())[:500]}"]) from error


def at_line(name: str, path: Path, key: object) -> str:
    """The file's name with the line on which a top-level key of it stands, where that can be told."""
    try:
        top: Any = yaml.compose(path.read_bytes().decode("utf-8-sig"), Loader=_PlainLoader)
        lines = [node.start_mark.line + 1 for node, _ in top.value if node.value == str(key)]
    except (*UNREADABLE, OSError):
        return name
    return f"{name}:{lines[0]}" if lines else name

"""Make one text of a LaTeX statement: with the files that it includes, and without comments and disabled parts."""

import re
from collections.abc import Iterator
from pathlib import Path

from .source import VERBATIM, Source, Unconvertible

MAX_DEPTH = 10
MAX_TEXT_MB = 2
COMMENT = re.compile(rf"{VERBATIM}|(?P<block>\\begin\{{comment\}}.*?(?:\\end\{{comment\}}|\Z))|\\.|(?P<line>%[^\n]*)", re.DOTALL)
IS_DEFINED = re.compile(r"ifdefined\s*(\\[A-Za-z]+)")
IS_UNDEFINED = re.compile(r"ifx\s*(?:(\\[A-Za-z]+)\s*\\@?undefined|\\@?undefined\s*(\\[A-Za-z]+))")
CONDITION = re.compile(
    rf"{VERBATIM}|\\newif\s*\\\w+"
    rf"|\\(?P<word>{IS_DEFINED.pattern}|{IS_UNDEFINED.pattern}|if\s?0|if(?!f\b|thenelse|toggle)[A-Za-z]*|else|fi|endinput)(?![A-Za-z])"
    r"|\\.",
    re.DOTALL,
)
CONSTANT_CONDITIONS = {"iffalse": False, "if0": False, "if 0": False, "iftrue": True, "ifplastex": True}
INCLUSION = re.compile(
    rf"{VERBATIM}|\\(?P<command>input|include|[vV]erbatim[iI]nput|lstinputlisting)\s*(?:\[[^\]]*\])?\{{(?P<name>[^{{}}]*)\}}"
    r"|\\graphicspath\s*\{(?P<folders>(?:\s*\{[^{}]*\})*)\s*\}|\\(?P<new>new)(?:command|environment)\b|\\.",
    re.DOTALL,
)


def without_comments(text: str) -> str:
    """Remove comments. An empty one stays, because it joins its line with the next."""

    def replaced(found: re.Match[str]) -> str:
        if found["line"]:
            return "%"
        return "" if found["block"] else found[0]

    return COMMENT.sub(replaced, text)


def expanded(source: Source, preamble: str) -> str:
    """Return the statement's text. Conditions know the definitions in `preamble`. Raises Unconvertible."""
    expansion = _Expansion(source, preamble)
    expansion.add_file(source.path, depth=0)
    return "".join(expansion.pieces)


class _Expansion:
    """The text is built in reading order, so that a condition knows all that was defined before it, in whichever file."""

    def __init__(self, source: Source, preamble: str) -> None:
        self.pieces: list[str] = []
        self._source = source
        self._preamble = preamble
        self._length = 0

    def add_file(self, path: Path, *, depth: int) -> None:
        text = without_comments(self._source.read(path))
        for part in self._enabled_parts(text):
            self._add_part(part, depth)

    def _add(self, piece: str) -> None:
        self._length += len(piece)
        if self._length > MAX_TEXT_MB << 20:
            raise Unconvertible(f"With the files that it includes it has more than {MAX_TEXT_MB} MB.")
        if piece:
            self.pieces.append(piece)

    def _add_part(self, text: str, depth: int) -> None:
        position = 0
        for found in INCLUSION.finditer(text):
            if not (found["command"] or found["folders"] or found["new"]):
                continue
            self._add(text[position : found.start()])
            position = found.end()
            if found["command"]:
                self._include(found["command"], found["name"], depth + 1)
            elif found["folders"]:
                self._source.search_path += re.findall(r"\{([^{}]*)\}", found["folders"])
            else:
                # The statement's own definitions win over those of macros.tex.
                self._add(found[0].replace("new", "renew"))
        self._add(text[position:])

    def _include(self, command: str, name: str, depth: int) -> None:
        if depth > MAX_DEPTH:
            raise Unconvertible(f"Its files include each other more than {MAX_DEPTH} levels deep.")
        path = self._source.find(name, (".tex",))
        if path is None:
            self._source.losses.append(f"The included file {name:.100} is not in the package, or is not for teams.")
        elif command in ("input", "include"):
            start = len(self.pieces)
            self.add_file(path, depth=depth)
            if len(self.pieces) > start:
                self.pieces[-1] = self.pieces[-1].rstrip()
            self._add("%\n")
        else:
            self._add(f"\\begin{{verbatim}}\n{self._source.read(path).rstrip()}\n\\end{{verbatim}}")

    def _enabled_parts(self, text: str) -> Iterator[str]:
        r"""Yield what \iffalse, \endinput and their like leave. The caller adds each part before the next condition is decided."""
        position = 0
        branches: list[bool | None] = []  # of each open condition, whether its text is shown; None leaves it to pandoc
        for found in CONDITION.finditer(text):
            word = found["word"]
            if not word:
                continue
            is_shown = False not in branches
            if is_shown:
                yield text[position : found.start()]
            position = found.start()
            if word == "endinput" and is_shown:
                return
            if word.startswith("if"):
                branches.append(self._holds(word))
            if branches and branches[-1] is not None:
                position = found.end()
                if word == "else":
                    branches[-1] = not branches[-1]
            if branches and word == "fi":
                branches.pop()
        if False not in branches:
            yield text[position:]

    def _holds(self, condition: str) -> bool | None:
        """Decide a condition by the text before it. None if that takes TeX."""
        before = self._preamble + "".join(self.pieces)
        if asked := IS_DEFINED.fullmatch(condition):
            return _is_defined(asked[1], before)
        if asked := IS_UNDEFINED.fullmatch(condition):
            return not _is_defined(asked[1] or asked[2], before)
        if re.search(rf"\\newif\s*\\{re.escape(condition)}\b", before):
            return re.findall(rf"\\{condition[2:]}(true|false)\b", before)[-1:] == ["true"]
        return CONSTANT_CONDITIONS.get(condition)


def _is_defined(macro: str, text: str) -> bool:
    return bool(re.search(rf"(?:command\*?|\\def|\\let)\s*\{{?{re.escape(macro)}\b", text))

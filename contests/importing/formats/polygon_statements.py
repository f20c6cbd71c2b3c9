"""Rewrite Polygon's statements, which need its style `olymp.sty`, as plain fragments without limits and samples."""

import re
from pathlib import Path
from xml.etree.ElementTree import Element

from contests.importing.formats.problem import Files
from contests.importing.formats.source import Source
from contests.importing.formats.statements import language_code, statement

HEADINGS = {
    "InputFile": ("Input", "Входные данные"),
    "OutputFile": ("Output", "Выходные данные"),
    "Interaction": ("Interaction", "Протокол взаимодействия"),
    "Scoring": ("Scoring", "Система оценки"),
    "Constraints": ("Constraints", "Ограничения"),
    "Note": ("Note", "Примечание"),
    "Notes": ("Notes", "Примечания"),
    "Explanation": ("Explanation", "Пояснение"),
    "Explanations": ("Explanations", "Пояснения"),
}
"""In English and Russian, as the style has them."""

FONTS = {"t": "texttt", "tt": "texttt", "bf": "textbf", "it": "textit"}
ARGUMENT = r"\s*\{(?:[^{}]|\{[^{}]*\}){0,500}\}"
OPENING = re.compile(rf"\\begin\{{problem\}}({ARGUMENT})(?:{ARGUMENT}){{3,4}}")
DROPPED = re.compile(r"\\begin\{(example\w*)\}.*?(?:\\end\{\1\}|\Z)|\\Examples?\b|\\end\{problem\}.*", re.DOTALL)
TOKEN = re.compile(
    r"\\begin\{(?P<code>verbatim|lstlisting)\}.*?(?:\\end\{(?P=code)\}|\Z)|%[^\n]*|(?P<math>\$\$?)(?:\\.|[^$\\]++)*+(?P=math)?"
    r"|\\(?P<command>[A-Za-z]+)(?P<brace>\{)?|\\.|<<(?!\s)|(?<!\s)>>",
    re.DOTALL,
)
"""Code, comments and formulas are matched so that they stay as they are."""


def read_statements(root: Element, source: Source) -> Files:
    """Return each language's PDF, and its TeX or else its HTML."""
    found: dict[tuple[str, str], tuple[Path, str]] = {}
    for element in root.iterfind("statements/statement"):
        name, language = element.get("path", ""), language_code(element.get("language", ""))
        if (path := source.find(name)) and language:
            usual = "cp1251" if language in {"ru", "uk"} else element.get("charset", "")
            found[language, path.suffix] = path, usual
        else:
            source.notes.append(f"The statement {name:.200} was left out: {'its language is unknown' if path else 'it is missing'}.")
    files: Files = {}
    for (language, kind), (path, code_page) in found.items():
        if kind == ".pdf":
            files |= statement(path, language, source)
        elif kind == ".tex":
            files |= statement(path, language, source, _plain_tex(source.statement_text(path, code_page), language))
        elif kind == ".html" and (language, ".tex") not in found:
            files |= statement(path, language, source, _plain_html(source.statement_text(path, code_page)))
    return files


def _plain_tex(text: str, language: str) -> str:
    def replaced(token: re.Match[str]) -> str:
        if token["command"] in HEADINGS:
            return f"\\section*{{{HEADINGS[token['command']][language == 'ru']}}}{token['brace'] or ''}"
        if token["command"] in FONTS and token["brace"]:
            return f"\\{FONTS[token['command']]}{{"
        return {"<<": "«", ">>": "»"}.get(token[0], token[0])

    text = without_comments(text)
    return TOKEN.sub(replaced, DROPPED.sub("", OPENING.sub(r"\\problemname\1", text, count=1)))


def without_comments(text: str) -> str:
    return TOKEN.sub(lambda token: "%" if token[0].startswith("%") else token[0], text)


def _plain_html(text: str) -> str:
    formula = r"\${6}([^$]+)\${6}|\${3}([^$]+)\${3}"
    return re.sub(formula, lambda found: f"\\[{found[1]}\\]" if found[1] else f"\\({found[2]}\\)", text)

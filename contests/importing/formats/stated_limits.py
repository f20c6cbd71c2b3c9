"""Take the limits that a problem's settings lack from its hidden files or its statement.

Only a plain label is applied. Any other line about a limit is quoted for the director.
"""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from itertools import accumulate
from pathlib import Path

from contests.importing.formats import documents
from contests.importing.formats.documents import INPUT_HEADING, MAX_PAGES, PAGE_BREAK, letters_of
from contests.importing.formats.plain import SAMPLE
from contests.importing.formats.source import beginning, files_below
from runners.agent.packages.icpc.limits import TIMELIMIT
from runners.agent.rules.findings import Basis, choice, may_decide, warning

MEMLIMIT = ".memlimit"
"""Older packages of Kattis keep the memory limit in this file, in MB."""
PLAIN_SECONDS = re.compile(r"[0-9]{1,2}(?:\.[0-9]{0,9})?")
WHOLE_MEGABYTES = re.compile(r"[0-9]{1,4}")

TIME_WORDS = (
    r"\btime ?limit|limite de te?mpo?s?|límite de tiempo|tiempo límite|zeitlimit|limit czasu"
    r"|ограничение (?:по )?времени|时间限制|時間限制|時間制限|시간 ?제한"
    r"|giới hạn thời gian|thời gian chạy"
)
MEMORY_WORDS = (
    r"\bmem(?:ory)? ?limit|l[ií]mite de m[eé]m\w{3,4}|speicherlimit|limit pamięci"
    r"|ограничение (?:по )?памяти|内存限制|空间限制|記憶體限制|メモリ制限|메모리 ?제한"
    r"|giới hạn bộ nhớ"
)
SECONDS = {r"ms|millisec\w*|мс|毫秒": 0.001, r"s|se[cgk]\w*|\u0441|сек\w*|秒|초|giây": 1}
MEGABYTES = {r"mi?b|mo|me[gb][ai]bytes?|мб|мегабайт\w*": 1, r"gi?b|gi[gb][ai]bytes?": 1024}
USUAL_MEMORY = r"(?<![0-9.,])(?:(?:32|64|128|256|512|1024) ?M|1 ?G)i?B\b"
"""In any language, such an amount is most likely a memory limit."""

MARKUP = re.compile(r"</?[a-z][^<>]{0,200}>|&nbsp;|\\(?![a-z]*limit)[a-z]+|[*_$~]", re.IGNORECASE)
LINE_BREAK = re.compile(r"(?:<br ?/?>|</li>)\s*", re.IGNORECASE)
BLOCK_TAG = re.compile(r"</?(?:p|div|h[1-6]|[ou]l|table|tr)\b[^<>]{0,200}>", re.IGNORECASE)
FENCED = re.compile(r"(```|~~~).*?\1|<pre\b.*?</pre>", re.DOTALL)
DOCUMENTS = frozenset({".md", ".markdown", ".tex", ".html", ".htm", ".rst", ".typ"})
PER_TEST = r"per test(?: ?case)?|на тест"
GAP = rf"(?:\W|{PER_TEST}){{0,12}}?"
AMOUNT = r"(?<![0-9.,])([0-9]{1,5}(?:[.,][0-9]{1,2})?) ?([^\W\d]+)"
SIGNS = r'[^\w\n"“]{0,12}'
NAME = rf"(?:cpu |run ?|execution |実行)?(?:{TIME_WORDS}|{MEMORY_WORDS}|memory)"
LABEL = rf"{NAME}{GAP}{AMOUNT}(?:\(s\))?(?: (?:{PER_TEST}))?"
LINE_OF_LABELS = re.compile(
    r"(?mi)^(?!(?-i:[a-z]).*\. ?$)"  # not the end of a sentence that began above
    rf"(?:{SIGNS}{LABEL}){{1,2}}{SIGNS}$"
    rf"(?!\n ?(?!{SIGNS}{LABEL}|input|\w+:)(?-i:[a-z(]))"  # nor continued, except by a label
)
AFTER_COLON = re.compile(rf"(?<=[:\uff1a])\n\n?(?!{AMOUNT})(?:.+\n?)+")
"""The list or paragraph that a line introduces. It can belong to the story."""
QUOTATION = re.compile(
    r"(?<=[.!?])(?:\s|</p>){1,9}"  # after a sentence, so it can belong to the story
    r"(?:(?:^>.*\n?)+|<blockquote[\s\S]{0,2000}?</blockquote>|\\begin\{quot[\s\S]{0,2000}?\\end)",
    re.MULTILINE,
)
TABLE_ROW = r" ?\|.{0,100}\n[-|: ]+\n.{0,100}"
NEXT_LINE = r"(?:.{0,40}\n\s?(?-i:[a-z(0-9]|\w{1,20}: ?[0-9]))?"
"""It can be the reason why a label was not applied."""
MAX_QUOTED = 3
QUOTED_CHARACTERS = 100
"""Before and after the words that name a limit."""

WORD = re.compile(r"[^\W_]+")
HEAD_CHARACTERS = 300
MAX_LABEL_BYTES = 3
PROBLEM_WORDS = ("problem", "problema", "task", "bài", "задача")


@dataclass(frozen=True, slots=True)
class Limit:
    """How statements write a limit. An amount outside the `bounds` is probably a mistake."""

    name: str
    unit: str
    words: str
    factors: Mapping[str, float]
    bounds: tuple[float, float]

    def amounts_in(self, text: str) -> set[float]:
        amounts = set()
        for number, unit in re.findall(AMOUNT, text):
            for spelling, factor in self.factors.items():
                if re.fullmatch(spelling, unit, re.IGNORECASE):
                    amounts.add(round(float(number.replace(",", ".")) * factor, 3))
        return amounts - {0}

    def labelled(self, text: str) -> set[float]:
        """Return the amounts right after its name, with rivals such as "Python: 5 s"."""
        rivals = rf"(?:(?!{self.words}|\n\s?\n(?!.{{0,20}}[:(]))[\s\S]){{0,40}}"
        found = re.finditer(rf"(?i)(?:{self.words}){GAP}{AMOUNT}{rivals}", text)
        return self.amounts_in("\n".join(one[0] for one in found))


TIME = Limit("time limit", "s", TIME_WORDS, SECONDS, (0.001, 60))
MEMORY = Limit("memory limit", "MB", MEMORY_WORDS, MEGABYTES, (32, 2048))


@dataclass
class StatedLimits:
    """The limits outside a problem's settings. The notes say what was taken or is unclear."""

    folder: Path
    text: str
    """The text of the problem's statements."""

    titles: Collection[str]
    notes: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        unquoted = QUOTATION.sub("\n\n", self.text)
        self._unfenced = _without_markup(FENCED.sub("\n\n", unquoted))
        self.text = _without_markup(self.text)

    def seconds(self) -> float | None:
        if own := self._from_file(TIMELIMIT, PLAIN_SECONDS, "number of seconds below 100"):
            self.notes.append(f"The time limit of {own:g} s is from {TIMELIMIT}.")
        return self._compare_with_documents(TIME, own or self._from_statement(TIME))

    def megabytes(self) -> float | None:
        if own := self._from_file(MEMLIMIT, WHOLE_MEGABYTES, "whole number of MB"):
            self.notes.append(f"The memory limit of {own:g} MB is from {MEMLIMIT}.")
        return self._compare_with_documents(MEMORY, own or self._from_statement(MEMORY))

    def _compare_with_documents(self, limit: Limit, taken: float | None) -> float | None:
        """Return `taken`, and warn of documents beside the statement that name another limit."""
        known = limit.labelled(self.text) | {taken}
        names = []
        for path in files_below(self.folder):
            text = beginning(path) if path.suffix.lower() in DOCUMENTS else ""
            if limit.labelled(_without_markup(documents.COMMENT.sub("", text))) - known:
                names.append(path.relative_to(self.folder).as_posix())
        if names:
            text = f"These documents name a {limit.name} that is not used"
            self.notes.append(warning(f"other {limit.name}", text, names, basis="text"))
        return taken

    def _from_file(self, name: str, number: re.Pattern[str], expected: str) -> float | None:
        written = beginning(self.folder / name).strip()
        if number.fullmatch(written) and float(written):
            return float(written)
        if written:
            text = f"{{files}} is not used, since it has no {expected}."
            self.notes.append(warning("unread limit", text, [name]))
        return None

    def _from_statement(self, limit: Limit) -> float | None:
        own = self._own_pages(limit, self.text)
        naming = rf"(?:{limit.words})(?! exceeded)(?:[^\n0-9]{{0,30}}|{GAP})[0-9]"
        lines = _lines_with(naming, own)
        fields = AFTER_COLON.sub("\n\n", self._own_pages(limit, self._unfenced)).replace("|", "\n")
        labels = " ".join(found[0] for found in LINE_OF_LABELS.finditer(fields))
        basis: Basis = "label" if limit.labelled(labels) else "text"
        amounts = limit.labelled(own) or limit.amounts_in(" ".join(lines))
        least, most = limit.bounds
        is_clear = len(amounts) == 1 and least <= min(amounts) <= most
        if is_clear and may_decide(basis):
            text = f"The {limit.name} of {{detail}} is from the statement."
            detail = f"{min(amounts):g} {limit.unit}"
            self.notes.append(choice(limit.name, text, [], basis=basis, detail=detail))
            others = [line for line in lines if limit.amounts_in(line) - amounts]
            self._quote(f"second {limit.name}", f"Its statement names another {limit.name}", others)
            return min(amounts)
        # Another problem's page can have a limit that is meant for all.
        is_unnamed = limit is MEMORY and not re.search(naming, self.text, re.IGNORECASE)
        hint = USUAL_MEMORY if is_unnamed else f"{naming}{NEXT_LINE}|(?:{limit.words}){TABLE_ROW}"
        lines = _lines_with(hint, own if lines else self.text)
        text = f"No {limit.name} was taken from its statement, which says"
        proposed = min(amounts) if is_clear else None
        self._quote(f"suggested {limit.name}", text, lines, proposed)
        return None

    def _quote(self, kind: str, text: str, lines: list[str], amount: float | None = None) -> None:
        if lines:
            quoted = ", ".join(f'"{line}"' for line in lines[:MAX_QUOTED])
            note = warning(kind, text, detail=quoted, basis="text")
            self.notes.append(replace(note.finding, amount=amount).note)

    def _own_pages(self, limit: Limit, text: str) -> str:
        """In a whole contest's PDF, prefer the pages that begin with the problem's name."""
        pages = text.split(PAGE_BREAK)
        naming = list(filter(limit.labelled, pages))
        own = list(filter(self._begins_with_name, naming))
        # A limit counts for all if the rules name it, or if several problems agree on it.
        if len(naming) == 1 and not own and self._is_another_problems(naming[0], pages):
            return ""
        return "\n".join(own) if own and len(pages) > MAX_PAGES else text

    def _is_another_problems(self, page: str, pages: list[str]) -> bool:
        """Return True if a page without this problem's name describes another problem."""
        if len(pages) > MAX_PAGES:
            return bool(INPUT_HEADING.search(page))
        # A short PDF usually has one problem, so this problem must begin on another page.
        first_pages = list(filter(_describes_input, pages))
        return page in first_pages and any(map(self._begins_with_name, first_pages))

    def _begins_with_name(self, page: str) -> bool:
        words = list(map(letters_of, WORD.findall(page[:HEAD_CHARACTERS])))
        # A title must consist of whole words: "Street" does not name the problem "Tree".
        phrases: set[str] = set()
        for start in range(len(words)):
            phrases.update(accumulate(words[start:]))
        names = [*self.titles, self.folder.name]
        for name in filter(None, map(letters_of, names)):
            is_title = len(name.encode()) > MAX_LABEL_BYTES
            headings = [name] if is_title else [word + name for word in PROBLEM_WORDS]
            if phrases.intersection(headings):
                return True
        return False


def _without_markup(text: str) -> str:
    text = BLOCK_TAG.sub("\n\n", LINE_BREAK.sub("\n", text))
    text = re.sub(r"[^\S\n\f]+", " ", MARKUP.sub(" ", text))
    return re.sub(r"\n{3,}", "\n\n", re.sub(r" ?\n ?", "\n", text))


def _lines_with(pattern: str, text: str) -> list[str]:
    lines = []
    for found in re.finditer(pattern, text, re.IGNORECASE):
        before = text[max(found.start() - QUOTED_CHARACTERS, 0) : found.start()].rpartition("\n")[2]
        after = text[found.end() : found.end() + QUOTED_CHARACTERS].partition("\n")[0]
        lines.append(" ".join(f"{before}{found[0]}{after}".split()))
    return list(dict.fromkeys(lines))


def _describes_input(page: str) -> bool:
    """Return True for a page with the heading "Input". "Sample Input" can be on a later page."""
    return any(not SAMPLE.search(heading) for heading in INPUT_HEADING.findall(page))

"""Statements in LaTeX, converted by pandoc. Pandoc gets one text without comments and may open no file."""

import json
import re
import subprocess
import tempfile
from functools import partial
from html import unescape
from pathlib import Path

from .expansion import expanded
from .formulas import to_mathml
from .source import MAX_MEMORY_MB, MAX_SECONDS, VERBATIM, Source, Unconvertible
from .tikz import Drawings

HEADINGS = {
    "en": ("Input", "Output", "Interaction"),
    "de": ("Eingabe", "Ausgabe", "Interaktion"),
    "es": ("Entrada", "Salida", "Interacción"),
    "fr": ("Entrée", "Sortie", "Interaction"),
    "nl": ("Invoer", "Uitvoer", "Interactie"),
    "pt": ("Entrada", "Saída", "Interação"),
    "ru": ("Входные данные", "Выходные данные", "Протокол взаимодействия"),
    "sv": ("Indata", "Utdata", "Interaktion"),
}
LAYOUT = re.compile(
    r"\\(?:(?:center|indent|(?:small|med|big)(?:skip|break)|[hv]fill?|(?:new|clear)page|(?:no)?(?:page|line)break"
    r"|ragged(?:left|right)|tiny|(?:script|footnote|normal)size|small|[lL]arge|LARGE|[hH]uge|normalfont|(?:rm|sf)family|sloppy|relax"
    r"|protect|maketitle|leavevmode|nobreak|allowbreak|hline|selectfont|FloatBarrier|null|strut|makeat(?:letter|other)|q?quad"
    r"|enspace|[be]group|(?:begin|end)group|(?:text|line|column)width"
    r"|(?:good|fil)break|eject|cleardoublepage|samepage|onecolumn|[hv]ss|(?:neg)?thinspace|enskip|unskip|ignorespaces|frenchspacing)"
    r"\s*(?:\[\d\]|\{\})?\s*$"
    r"|(?:begin|end)\{[^{}]*\}$|(?:hspace|[hv]skip|kern|(?:addto|new)length|(?:this)?pagestyle|usepackage|documentclass|label"
    r"|usetikzlibrary|tikzset|captionsetup|lstset|definecolor|colorlet|[hv]?phantom|enlargethispage|itemsep|parskip"
    r"|parindent|tabcolsep|fontsize|needspace|setcounter|hyphenation"
    r"|fancy(?:hf|head|foot|pagestyle)|[lcr](?:head|foot)|title(?:format|spacing)|(?:new)?geometry|hypersetup|pagenumbering)(?![A-Za-z])|[-/@!])"
)
"""Commands that pandoc skips without losing a word."""
GROUP = r"(?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*"
FORMULA = r"\$\$.*?\$\$|\$(?:\\.|[^$\\])*+\$|\\\[.*?\\\]|\\\(.*?\\\)"
REWRITES = {
    rf"(?P<stays>{FORMULA})|\\(?:line)?break(?![A-Za-z])(?:\[\d\])?": r"\\newline ",
    r"\\text(?=\s*\{)": r"\\textrm",
    r"(?P<space>\\(?:q?quad|enspace|enskip|thinspace|hfill?)(?![A-Za-z])|\\hspace\*?\{[^{}]*\})": r"\g<space>\\ ",
    r"\\vspace\*": r"\\vspace",
    r"(?<=[\w)}])\s*\\operatorname\{(?P<name>mod|div|xor|and|or|XOR|AND|OR)\}(?!\s*(?:[_^]|\\(?:no)?limits))": r"\\;\\mathrm{\g<name>}\\;",
    r"(?:\\\[|\$\$)[\s%]*(?P<picture>\\includegraphics\{[^{}]*\})[\s%]*(?:\\\]|\$\$)": r"\\centerline{\g<picture>}",
    r"\\(?P<side>begin|end)\{description\}": r"\\\g<side>{itemize}",
    r"\\item\s*\[(?P<label>(?>(?:\$[^$]*\$|\{[^{}]*\}|[^\]$])*))\]": r"\\item \\textbf{\g<label>} ",
    r"(?<=[\s&(])\{\\color(?P<color>\{\w+\})": r"\\textcolor\g<color>{",
    rf"\\caption\{{(?P<text>{GROUP})\}}(?=[\s%]*\\label(?P<label>\{{[^{{}}]*\}}))": r"\\caption{(\\ref\g<label>) \g<text>}",
    r"(?P<stays>\\begin\{(?P<float>\w*(?:figure|table)\*?)\}.*?\\end\{(?P=float)\})|\\caption(?=\{)": r"\\captionof{figure}",
}
"""Pandoc would drop line breaks, `\\text` outside a formula, spaces, a drawing set as a formula, labels of items, colours,
numbers of figures, and captions outside a figure.
"""
NEAR_LENGTH = 40
"""An error message quotes so many characters of the statement."""
UNDRAWN = re.compile(r'<span\s+class="math (inline|display)">\$\$?(.*?)\$?\$</span>', re.DOTALL)
UNRESOLVED = re.compile(r'<a href="#[^"]*" data-reference-type="[^"]*" data-reference="(?P<label>[^"]*)">\[(?P=label)\]</a>')
SAMPLE_MARK = re.compile(r'<div class="(nextsample|remainingsamples)mark">\s*</div>')


def to_html(source: Source, pandoc: str) -> str:
    preamble = _preamble(source)
    text = Drawings(source).replace(expanded(source, preamble))
    page = _run(pandoc, preamble + _rewritten(text, source) + "\n", source)
    page = UNDRAWN.sub(lambda found: to_mathml(unescape(found[2]), source, block=found[1] == "display"), page)
    page = UNRESOLVED.sub(partial(_without_target, source), page)
    return SAMPLE_MARK.sub(r'<hr class="\1">', page)


def _without_target(source: Source, reference: re.Match[str]) -> str:
    """Show the last part of the label, which for `problem:sum` names what is meant."""
    label = reference["label"]
    shown = label.rpartition(":")[2]
    source.notes.append(f"It refers to {unescape(label):.80}, whose number is not known here. Teams read “{unescape(shown):.80}”.")
    return f"<em>{shown}</em>"


def _preamble(source: Source) -> str:
    """Return the definitions in one line, so that pandoc's messages count the statement's own lines."""
    words = next((HEADINGS[part] for part in re.split(r"[._-]", source.path.name) if part in HEADINGS), HEADINGS["en"])
    headings = [rf"\newcommand{{\{name}Heading}}{{{word}}}" for name, word in zip(HEADINGS["en"], words, strict=True)]
    macros = Path(__file__).with_name("macros.tex").read_text(encoding="utf-8").splitlines()
    return "".join(line for line in headings + macros if not line.startswith("%"))


def _rewritten(text: str, source: Source) -> str:
    def replaced(template: str, found: re.Match[str]) -> str:
        return found.expand(template) if found["wanted"] and not found.groupdict().get("stays") else found[0]

    for pattern, template in REWRITES.items():
        text = re.sub(rf"{VERBATIM}|(?P<wanted>{pattern})|\\.", partial(replaced, template), text, flags=re.DOTALL)
    if re.search(r"\\(?:cell|row)?color\b", text):
        source.notes.append(r"Some colours are not shown. Use \textcolor where they matter.")
    return text


def _run(pandoc: str, text: str, source: Source) -> str:
    with tempfile.NamedTemporaryFile(dir=source.output) as log:
        command = [pandoc, "+RTS", f"-M{MAX_MEMORY_MB // 2}m", "-RTS", "--sandbox", "--quiet", f"--log={log.name}"]
        command += ["--from=latex", "--to=html", "--mathml", "--wrap=none", "--no-highlight"]
        done = subprocess.run(command, input=text, capture_output=True, encoding="utf-8", cwd=source.output, check=False)
        if done.returncode < 0 or "Heap exhausted" in done.stderr:
            raise Unconvertible(f"Its conversion needs more than {MAX_SECONDS} s or {MAX_MEMORY_MB // 2} MB. Does a macro call itself?")
        if done.returncode:
            raise Unconvertible(f"Its LaTeX cannot be read. {_cause(done.stderr):.300}")
        # LaTeX prints nothing of what stands before the document, so only a missing file matters there.
        before, found, _ = text.partition("\\begin{document}")
        first_line = before.count("\n") + 1 if found and "\\documentclass" in before else 0
        for message in json.loads(Path(log.name).read_bytes()):
            if message["type"] != "SkippedContent" or message.get("line", first_line) >= first_line:
                _record(message, source)
    return done.stdout


def _cause(errors: str) -> str:
    """Return the place and the cause of pandoc's error, with the text at that place. Warnings come first and say nothing about it."""
    lines = [line for line in errors.splitlines() if not line.startswith("[WARNING]")]
    near = ""
    # The last two lines are the faulty line, and a mark under the place in it.
    if len(lines) > 2 and lines[-1].strip() == "^":
        column = lines.pop().index("^")
        near = lines.pop()[column : column + NEAR_LENGTH].strip()
    cause = " ".join(lines).replace("unexpected ()", "an empty line inside braces, or a brace that is not closed")
    return f"{cause}, at “{near}”." if near else f"{cause}."


def _record(message: dict[str, str], source: Source) -> None:
    if message["type"] == "SkippedContent" and not LAYOUT.match(message["contents"]):
        source.losses.append(f"{' '.join(message['contents'].split()):.80} is not understood and was left out.")
    elif message["type"] == "CouldNotLoadIncludeFile" and not message["path"].endswith(".sty"):
        source.losses.append(f"The included file {message['path']:.100} was left out.")

"""Read the statements of a Hydro problem, with the files that they name as `file://NAME`."""

import contextlib
import json
import re
from pathlib import Path
from urllib.parse import quote, unquote

from contests.importing.formats.problem import Files, Problem
from contests.importing.formats.source import Source
from contests.importing.formats.statements import EDITORIAL, guessed_language, heading, language_code, statement
from runners.agent.rules.findings import listed

PUBLIC_FOLDER = "additional_file"
STATEMENT_NAME = re.compile(r"problem(?:[_.](?P<language>[A-Za-z_]+))?\.(?:md|pdf)")
FILE_NAME = r"file://(?:\./)?(?P<name>[^\s\"'()<>?/\\]{1,255})(?:\?[^\s\"'()<>]{0,100})?"
EMBEDDED_PDF = re.compile(rf"@\[pdf\]\({FILE_NAME}\)", re.IGNORECASE)
LINK = re.compile(rf"(?<!!)@?\[(?P<label>[^\[\]\n]{{0,200}})\]\({FILE_NAME}\)")
SAMPLE_BLOCK = re.compile(r"(?m)^```[ \t]*(input|output)([0-9]{1,3})[ \t]*$")
SECRET_NAME = re.compile(rf"{EDITORIAL}|^(?:std|sol)\b", re.IGNORECASE)


def add_statements(problem: Problem, content: object, source: Source) -> None:
    """Set the statements and the attachments. `content` is the statement in `problem.yaml`, which counts if there is no file."""
    public = {path.name: path for path in source.files(PUBLIC_FOLDER)}
    texts = _by_language(content) if isinstance(content, str) else {}
    paths = [path for path in source.files(".") if STATEMENT_NAME.fullmatch(path.name)]
    if paths:
        texts = {}
    for path in paths:
        language = language_code(path.stem[len("problem_") :])
        if path.suffix == ".pdf":
            problem.statements |= statement(path, language, source)
        elif language:
            texts[language] = source.statement_text(path)
        else:
            texts = _by_language(source.statement_text(path)) | texts
    for language, text in texts.items():
        problem.statements |= _statement(text, language, public, source)

    shown = {path for path in problem.statements.values() if isinstance(path, Path)}
    linked = {unquote(found["name"]) for text in texts.values() for found in re.finditer(FILE_NAME, text)}
    withheld = [name for name in public if SECRET_NAME.search(name) and name not in linked]
    if withheld:
        source.notes.append(f"Not given to teams, because the names suggest solutions: {listed(withheld)}.")
    problem.attachments = {name: path for name, path in public.items() if path not in shown and name not in withheld}


def _by_language(content: str) -> dict[str, str]:
    """Hydro keeps a statement in several languages as one JSON object."""
    with contextlib.suppress(ValueError, RecursionError):
        texts = json.loads(content)
        if isinstance(texts, dict):
            return {language_code(key) or guessed_language(str(text)): str(text) for key, text in texts.items()}
    return {guessed_language(content): content}


def _statement(text: str, language: str, public: dict[str, Path], source: Source) -> Files:
    files: Files = {}
    embedded = EMBEDDED_PDF.search(text)
    document = public.get(unquote(embedded["name"])) if embedded else None
    if document and document.suffix.lower() == ".pdf":
        files = statement(document, language, source)
        if not EMBEDDED_PDF.sub("", text, count=1).strip():
            return files
    text = LINK.sub(_named_file, text)
    text = re.sub(FILE_NAME, lambda found: f"{PUBLIC_FOLDER}/{quote(unquote(found['name']))}", text)
    # Hydro labels these blocks itself.
    text = SAMPLE_BLOCK.sub(lambda found: f"\n**{heading(found[1], language)} {found[2]}**\n\n```", text)
    if text.strip():
        files |= statement(source.root / "problem.md", language, source, text)
    return files


def _named_file(link: re.Match[str]) -> str:
    """A page cannot link to an attachment, so it names the file. Teams find it beside the statement."""
    name = unquote(link["name"])
    if link["label"].lower() in {"", "pdf", name.lower()}:
        return f"`{name}`"
    return f"{link['label']} (`{name}`)"

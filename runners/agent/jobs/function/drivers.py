"""Compile a team's code with a judge's driver: the driver starts, and the compiler's messages do not show it."""

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace

from runners.agent.programs.compilation import Program
from runners.agent.rules.file_names import class_with_main, compiled_name, outermost_classes
from runners.agent.rules.first_lines import package_line
from runners.agent.rules.hidden_code import ERROR_ELSEWHERE, TELLING_CHARACTERS, HiddenCode, OwnCode
from runners.agent.rules.languages import Language
from runners.agent.rules.source_text import as_utf8

MOST_EDITED_LINES = 3
"""A judge may adapt a team's file, as by renaming its `main`."""


def started_at_driver(program: Program, driver: bytes) -> Program:
    """Return a Java program that starts the class of its first file. By its name alone, a team's `Main` would be chosen."""
    text = text_of(driver)
    main = class_with_main(text) if program.language.jar else None
    if main is None:
        return program
    package = package_line(text, program.language.family).rpartition("package")[2].strip(" \t\r\n;")
    prefix = f"{''.join(package.split())}." if package else ""
    # Of several classes with a `main` in that file, the one that is named like it may come last.
    if program.main in {prefix + name for name in outermost_classes(text)}:
        return program
    return replace(program, main=prefix + main)


def log_for_team(
    log: str,
    files: Mapping[str, bytes],
    language: Language,
    *,
    submitted: Collection[bytes],
    is_unpacked: Callable[[bytes], bool],
    has_failed: bool,
) -> str:
    """Return the messages about the team's own lines. `files` are all that were compiled, the main one first."""
    sent = [text for text in map(text_of, submitted) if text.strip()]
    texts = {name: text_of(content) for name, content in files.items()}
    parts = {name: ("", text, "") if is_unpacked(files[name]) else _split(text, sent) for name, text in texts.items()}
    of_judge = "\n".join(before + after for before, _, after in parts.values())
    if not of_judge.strip():
        return log

    messages = []
    for place, (name, (before, code, _)) in enumerate(parts.items()):
        if code:
            compiled = compiled_name(name, files[name], language, is_main=place == 0)
            own = OwnCode(HiddenCode(before, of_judge), code, name=compiled, compiled_name=compiled)
            messages.append(own.compiler_log(log, has_failed=has_failed))
    has_own_error = any(not message.startswith(ERROR_ELSEWHERE) for message in messages)
    heading = ERROR_ELSEWHERE if has_failed and not has_own_error else ""
    return "\n".join(filter(None, [heading, *(message.removeprefix(ERROR_ELSEWHERE).strip("\n") for message in messages)]))


def _split(text: str, sent: list[str]) -> tuple[str, str, str]:
    """Return the judge's lines before the team's code in a file, that code, and the judge's lines after it."""
    for code in (one.strip("\n") for one in sent):
        # Whole lines only: a team must not make a piece of the driver its own by sending a word of it.
        start = f"\n{text}\n".find(f"\n{code}\n")
        if start >= 0:
            end = start + len(code)
            return text[:start], text[start:end], text[end:]
    sent_lines = {line.strip() for code in sent for line in code.splitlines()}
    telling = [line.strip() for line in text.splitlines() if len(line.strip()) >= TELLING_CHARACTERS]
    edited = sum(line not in sent_lines for line in telling)
    if edited <= MOST_EDITED_LINES and 2 * edited < len(telling):
        return "", text, ""
    return text, "", ""


def text_of(content: bytes) -> str:
    text, _ = as_utf8(content)
    return text.decode(errors="replace").replace("\r\n", "\n").replace("\r", "\n")

"""Change valid inputs at random: their bytes, their words, and the files in their archives."""

import re
from dataclasses import replace

from tests.support.problems.zip_files import METHODS, Entry, entry, zip_file

WORD = re.compile(r'"[^"\n]*"|[\w.%/-]+')
VALUES = [
    *("", "0", "-1", "1e999", "1e-999", ".nan", "NaN", "Infinity", "0x10", "1:30", "9" * 30, "9" * 400, "9" * 5000, "0.0001", "2147483648"),
    *("null", "true", "no", "[]", "{}", "[[]]", "[{}]", "[null]", '{"a": null}', '["a", 1]', '{"1": {"2": []}}', "{1: 2}", "{[1]: 2}"),
    *('""', '" "', '"\\u0000"', '"\\ud800"', '"²"', "٣", "ß", '"' + "x" * 300 + '"', "x" * 5000, "\0", "\udcff", "\u202e"),
    *("..", "../x", "/", "/x", ".", "a/b", "*", "**", "[", "(", "%", "%s", "%09999999d", "{0}", "{{a}}", "=1+1", "#N/A"),
    *("2020-13-45", "2020-01-01", "0001-01-01T00:00:00+23:59", "9999-12-31T23:59:59-23:59", '"999999:00:00"', '"-0:00:01"'),
    *("&a [*a]", "*a", "!!set {a}", "!!binary YQ==", "!!python/none", "<<", "&#0;", "&x;", "<a>", "[" * 2000),
]
NAMES = ["", ".", "..", "/", "a", "A", "data", "tests", "x" * 255, "é", "e\u0301", "\udcff", "\\", " ", "\n", ".git", "%s", "[", "a.zip"]
NUMBERS = [0, 1, 4, 0xFFFF, 0x7FFFFFFF, 0xFFFFFFFF]
MODES = [0, 0o040755, 0o120777, 0o010644, 0o100755]


def changed_bytes(chance, content):
    raw = bytearray(content)
    for _ in range(chance.randint(1, 4)):
        place, length = chance.randint(0, len(raw)), chance.choice([1, 1, 2, 4, 50])
        replacements = [b"", chance.randbytes(length), b"\xff" * length, bytes(length), raw[place : place + length] * 20]
        raw[place : place + length] = chance.choice(replacements)
    return bytes(raw)


def changed_text(chance, text):
    """Mostly keep the syntax, so that the change gets past the parser."""
    for _ in range(chance.choice([1, 1, 1, 2, 3])):
        words, lines = list(WORD.finditer(text)), text.split("\n")
        if words and chance.random() < 0.85:
            word = chance.choice(words)
            value = chance.choice(VALUES) if chance.random() < 0.8 else chance.choice(words)[0]
            if word[0].startswith('"') and chance.random() < 0.4:
                value = '"' + value.strip('"') + '"'
            text = text[: word.start()] + value + text[word.end() :]
        else:
            place = chance.randrange(len(lines))
            lines[place : place + 1] = [lines[place]] * chance.choice([0, 2, 200])
            text = "\n".join(lines)
    return text


def changed_file(chance, content):
    """Return other bytes for a text or for bytes."""
    if isinstance(content, bytes):
        return changed_bytes(chance, content)
    if chance.random() < 0.05:
        return content.encode(chance.choice(["utf-16", "utf-16-be", "utf-32", "utf-8-sig", "cp1251"]), "replace")
    if chance.random() < 0.05:
        return changed_bytes(chance, content.encode())
    return changed_text(chance, content).encode(errors="surrogateescape")


def changed_archive(chance, files):
    """Return a ZIP with one change: to a file, a name, a header or its bytes. Longer files have more to change."""
    files = dict(files)
    [name] = chance.choices(list(files), weights=[min(len(content), 2000) + 3 for content in files.values()])
    [kind] = chance.choices(["content", "name", "header", "bytes"], weights=[14, 3, 2, 1])
    if kind == "content":
        files[name] = changed_file(chance, files[name])
    elif kind == "name":
        _change_name(chance, files, chance.choice(list(files)))
    elif kind == "header":
        files[name] = _changed_header(chance, entry(files[name], chance.choice(list(METHODS))))
    else:
        return changed_bytes(chance, zip_file(files))
    return zip_file(files)


def _change_name(chance, files, name):
    parts = name.split("/")
    parts[chance.randrange(len(parts))] = chance.choice(NAMES)
    link = replace(entry(chance.choice([*NAMES, *files])), mode=0o120777)
    content = files.pop(name)
    files |= chance.choice([{}, {"/".join(parts): content}, {f"{name}/x": content}, {name: link}, {name: content, name.upper(): ""}])


def _changed_header(chance, one: Entry):
    fields = {
        "size": chance.choice([*NUMBERS, one.size + 1]),
        "checksum": chance.choice(NUMBERS),
        "method": chance.choice([*METHODS.values(), 9, 93, 99]),
        "flags": chance.randrange(1 << 16),
        "mode": chance.choice(MODES),
        "packed": changed_bytes(chance, one.packed),
        "extra": chance.choice([b"\1\0\x08\0" + chance.randbytes(8), chance.randbytes(9)]),
    }
    field = chance.choice(list(fields))
    return replace(one, **{field: fields[field]})

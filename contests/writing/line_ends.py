"""Convert line ends in a few times the text's size, however short its lines are."""

import re

LINE_END = re.compile(rb"\r{1,3}\n|\r")
REST_OF_LINE_END = re.compile(rb"\r{0,3}\n")
PIECE_BYTES = 1 << 16


def unix_line_ends(content: bytes) -> bytes:
    """Return a text with LF for each CR LF and each CR. A file that was converted to CR LF again has several CR before its LF."""
    if b"\r\r" not in content:
        return content.replace(b"\r\n", b"\n").replace(b"\r", b"\n")
    # `re.sub` keeps an object for each line, so it gets only a piece at a time.
    pieces = []
    start = 0
    while start < len(content):
        end = start + PIECE_BYTES
        if rest := REST_OF_LINE_END.match(content, end):
            end = rest.end()
        pieces.append(LINE_END.sub(b"\n", content[start:end]))
        start = end
    return b"".join(pieces)

"""Find `main` in a compiled Java class. Chapter 4 of the virtual machine's specification has the format."""

import io

JAVA_25 = 69
"""The version of its class files."""

PUBLIC_STATIC, PRIVATE = 0x9, 0x2
WITH_ARGUMENTS, WITHOUT_ARGUMENTS = b"([Ljava/lang/String;)V", b"()V"
TEXT, LONG, DOUBLE = 1, 5, 6
CONSTANT_BYTES = {3: 4, 4: 4, LONG: 8, DOUBLE: 8, 7: 2, 8: 2, 9: 4, 10: 4, 11: 4, 12: 4, 15: 3, 16: 2, 17: 4, 18: 4, 19: 2, 20: 2}
"""The size of each other kind of constant, by its tag."""


def main_rank(code: bytes) -> int:
    """Return 2 for a class with the usual `main`, 1 for one that only Java 25 starts, else 0."""
    try:
        mains = [(flags, kind) for flags, name, kind in _methods(io.BytesIO(code)) if name == b"main"]
    except KeyError:
        # A later Java may have new kinds of constants. Then the texts among them must do.
        kinds = (WITH_ARGUMENTS, WITHOUT_ARGUMENTS)
        mains = [(PUBLIC_STATIC, kind) for kind in kinds if b"\x00\x04main" in code and kind in code]
    if any(flags & PUBLIC_STATIC == PUBLIC_STATIC and kind == WITH_ARGUMENTS for flags, kind in mains):
        return 2
    if int.from_bytes(code[6:8]) < JAVA_25:
        return 0
    return any(not flags & PRIVATE and kind in {WITH_ARGUMENTS, WITHOUT_ARGUMENTS} for flags, kind in mains)


def _methods(file: io.BytesIO) -> list[tuple[int, bytes, bytes]]:
    """Return the flags, name and descriptor of each method that the class itself declares."""

    def number(size: int = 2) -> int:
        return int.from_bytes(file.read(size))

    def member() -> tuple[int, bytes, bytes]:
        flags, name, kind = number(), texts[number()], texts[number()]
        for _ in range(number()):  # attributes, each with a name and a length
            number()
            file.read(number(4))
        return flags, name, kind

    file.seek(8)
    texts = {}
    places = iter(range(1, number()))
    for place in places:
        tag = number(1)
        if tag == TEXT:
            texts[place] = file.read(number())
        else:
            file.read(CONSTANT_BYTES[tag])
        if tag in {LONG, DOUBLE}:
            next(places, None)  # These take two places.
    file.read(6)  # flags, class and superclass
    file.read(2 * number())  # interfaces
    for _ in range(number()):  # fields
        member()
    return [member() for _ in range(number())]

"""Comparing in bulk finds the same first difference as comparing token by token."""

import itertools
import random

import pytest

from runners.agent.engines.compare import canonical
from runners.agent.engines.icpc import compare, numbers
from runners.agent.packages.icpc.flags import FLOAT, Flags
from runners.agent.sandbox.memfd import Blob, holding
from tests.runners.agent import reference_validator
from tests.support.harness.levels import first_in_gate

pytestmark = pytest.mark.quick

NUMBERS = (b"1 1.0 +1. 1e0 1.0000001", b"0 -0 .0 1e-400", b"1000000 1000000.5 1E6", b"-2.5 -25e-1", b"1e308 1.0e308")
ODD = (b"yes YES", b"nan NaN 1", b"inf 1e400 1E400", b"10 1_0 0xa", b"1e 1E . - 1", b"1e308 -1e308 0", b"1 1.5 2", b"1 1\0 1\x1c 1\xa0")
GAPS = (b" ", b" ", b"\n", b"\r\n", b" \t", b"\v\f")
TOLERANCES = (None, 0.0, 1e-6, 0.5, 1e308)


def texts(dice, count, longest):
    """Return an output and an answer that mostly agree. Some runs are about as long as the longest number."""
    long = b" ".join(b"0" * (longest + more) + end for more in (-1, 0) for end in (b"1", b"a", b"A"))
    sides = [dice.choice((b"", b" "))] * 2
    for _ in range(dice.randrange(count)):
        spellings = dice.choice((*ODD, long, long) if dice.random() < 2 / count else NUMBERS).split(b" ")
        gap = dice.choice(GAPS) * (longest if dice.random() < 1 / count else 1)
        tokens = dice.choices(spellings, k=2) if dice.random() < 0.7 else [dice.choice(spellings)] * 2
        sides = [side + token + gap for side, token in zip(sides, tokens, strict=True)]
    text, at = sides[0], dice.randint(0, len(sides[0]))
    sides[0] = dice.choice((text, text, text[:at], text.strip(), text + b"1", text[:at] + b" " + text[at:]))
    return dice.sample(sides, 2)


@pytest.mark.gate
@first_in_gate(
    ("piece", "batch", "longest", "tokens", "cases"),
    [(1, 2, 12, 6, 600), (11, 4, 12, 12, 2000), (compare.PIECE, compare.BATCH, compare.NUMBER_BYTES, 1500, 60)],
)
def test_the_first_difference_is_that_of_the_released_validator(monkeypatch, *, piece, batch, longest, tokens, cases):
    monkeypatch.setattr(compare, "PIECE", piece)
    monkeypatch.setattr(compare, "BATCH", batch)
    for module in (compare, reference_validator):
        monkeypatch.setattr(module, "NUMBER_BYTES", longest)
    kinds = set()
    for seed in range(cases):
        dice = random.Random(seed)
        flags = Flags(dice.random() < 0.5, dice.random() < 0.5, *dice.choices(TOLERANCES, k=2))
        output, answer = map(Blob.of, texts(dice, tokens, longest))
        with holding(output, answer):
            expected = reference_validator.validate(output, answer, flags)
            assert compare.validate(output, answer, flags) == expected, seed
        kinds.add(expected and expected.kind)

    assert kinds == {None, "differs", "missing", "extra", "space"}


def spelled(dice, value):
    """Return a number as programs print it, now and then with a flaw."""
    text = dice.choice(("%r", "%.0f", "%.9f", "%.17g", "%e", "%.40E")) % value
    if dice.random() < 0.03:
        at = dice.randint(0, len(text))
        text = text[:at] + dice.choice(("-", "+", ".", "e", "0", ",", "]", " ", "\0", "e999", "0" * 60)) + text[at:]
    return text.encode() + dice.choice(GAPS)


def test_numbers_read_in_bulk_get_the_verdict_of_the_released_validator(monkeypatch):
    for module in (compare, reference_validator):
        monkeypatch.setattr(module, "NUMBER_BYTES", 60)
    monkeypatch.setattr(compare, "PIECE", 50)
    accepted_in_bulk = 0
    for seed in range(500):
        dice = random.Random(seed)
        flags = Flags(False, False, *dice.choice([(0.0, None), (1e-6, None), (None, 1e-6), (1e-6, 1e-6), (0.5, 0.5)]))
        values = [dice.uniform(-1, 1) * 10 ** dice.choice((-320, -7, 0, 3, 17, 25)) for _ in range(dice.randrange(9))]
        sides = [b"".join(spelled(dice, value) for value in values) for _ in range(2)]
        output, answer = Blob.of(sides[0][: dice.choice((None, None, -1, -9))]), Blob.of(sides[1])
        with holding(output, answer):
            assert compare.validate(output, answer, flags) == reference_validator.validate(output, answer, flags), seed
            accepted_in_bulk += bool(values) and numbers.all_numbers_near(output, answer, flags, longest=60)

    assert accepted_in_bulk > 50


@pytest.mark.parametrize("output", [b"1,2", b"1-2", b"[1 2]", b"1 2,", b'"1" 2', b"true 2", b"1", b"1 2 3", b"1 2." + b"0" * 9999])
def test_what_only_looks_like_the_numbers_is_wrong(output):
    blobs = Blob.of(output), Blob.of(b"1 2")
    with holding(*blobs):
        assert compare.validate(*blobs, Flags(absolute=5))


def test_numbers_read_in_bulk_have_the_values_of_pythons_float():
    dice = random.Random(0)
    # Exactly between two floats, and just beside that.
    tokens = [b"%d%b" % (2**power + 2 ** (power - 53), end) for power in range(53, 80) for end in (b"", b".0", b".000000000000000000001")]
    for _ in range(5000):
        digits = dice.randrange(10 ** dice.randint(1, 40))
        tokens += [b"%d" % digits, b"-0.%de%d" % (digits, dice.randint(-340, 308))]
    blobs = Blob.of(b" ".join(tokens)), Blob.of(" ".join(repr(float(token)) for token in tokens).encode())
    with holding(*blobs):
        assert numbers.all_numbers_near(*blobs, Flags(absolute=0), longest=compare.NUMBER_BYTES)


def test_the_canonical_stream_is_the_tokens_however_the_text_is_cut():
    dice = random.Random(0)
    for _ in range(3000):
        pieces = [b"".join(dice.choices((*GAPS, b"a", b"bc", b"\0", b"\x1c", b"\x85"), k=dice.randint(1, 7))) for _ in range(3)]
        assert b"".join(canonical(iter(pieces))) == b"".join(b" " + token for token in b"".join(pieces).split())


def is_float(token):
    try:
        float(token)
    except ValueError:
        return False
    return True


def test_python_reads_the_formats_numbers_and_nothing_else_of_their_characters():
    characters = compare.NUMBER_CHARACTERS.translate(None, b"12345678")
    for length in range(6):
        for token in map(bytes, itertools.product(characters, repeat=length)):
            assert is_float(token) == bool(FLOAT.fullmatch(token)), token

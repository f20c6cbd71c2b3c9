"""Uploaded tests take a few times their size, and too many files are refused with the limit."""

import io
import itertools
import re
import tracemalloc

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.features.writing import uploads
from contests.importing.formats import cleaning
from tests import factories
from tests.support.pages.reading import words

pytestmark = pytest.mark.quick


@pytest.mark.parametrize("line_end", [b"\r\n", b"\r", b"\r\r\n"])
def test_other_line_ends_take_a_few_times_the_files_size(line_end):
    content = (b"123 45" + line_end) * 100_000
    tracemalloc.start()
    try:
        cleaned = uploads._cleaned(content)
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert cleaned == b"123 45\n" * 100_000
    assert peak < 5 * len(content)


@pytest.mark.parametrize("piece_bytes", [1, 2, 3, 5])
def test_the_pieces_of_a_file_do_not_change_its_lines(monkeypatch, piece_bytes):
    monkeypatch.setattr(cleaning, "PIECE_BYTES", piece_bytes)

    for content in map(bytes, itertools.product(b"a\r\n", repeat=7)):
        cleaned = io.BytesIO()
        cleaning.clean(io.BytesIO(content), cleaned, final_newline=False)
        assert cleaned.getvalue() == re.sub(rb"\r{1,3}\n|\r", b"\n", content)


def test_too_many_files_are_refused_with_the_limit(db):
    factories.ActivityFactory(slug="cup")
    teacher = factories.logged_in(factories.UserFactory(superuser=True))
    files = [SimpleUploadedFile(f"{number}.in", b"1") for number in range(101)]

    answer = teacher.post("/admin/contest/cup/problems/write/upload", {"tests": files})

    assert answer.status_code == 400
    assert "At most 100 files can be sent at once. Make a ZIP of them." in words(answer)

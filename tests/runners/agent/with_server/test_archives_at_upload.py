"""The server looks at a stranger's archive before any runner does."""

import io
import zipfile

import pytest

from judging.files import package_check
from tests.runners.agent.odd_zips import damaged_zips, zip_with_nameless_entry
from tests.support.harness.levels import first_in_gate
from tests.support.runner.judging import packed


def faults(content):
    return [fault.words for fault in package_check.faults(io.BytesIO(content))]


@first_in_gate("how", [zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED, zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA])
def test_damage_is_a_fault_and_no_crash(how):
    assert any([faults(content) for content in damaged_zips(how)])  # noqa: C419 - each one must be read


@pytest.mark.parametrize(("name", "expected"), [("./", []), (".\\", []), (".", ["A file is called '.', which is no name."])])
def test_an_entry_that_is_called_as_the_folder_itself_is_named_or_passed_over(name, expected):
    assert faults(packed({name: "", "good.txt": "2"})) == expected


def test_an_entry_without_a_name_is_a_fault():
    assert "A file is called '', which is no name." in faults(zip_with_nameless_entry())

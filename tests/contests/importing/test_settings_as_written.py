"""A package whose `problem.yaml` plain YAML misreads is judged as written."""

import io

import pytest

from runners.agent.packages.archive import unpack
from runners.agent.packages.facts import facts_of_package
from runners.agent.packages.icpc.constants import fill_in
from runners.agent.packages.icpc.package import read_package
from tests.support.problems.dropping import archive, problem

pytestmark = pytest.mark.quick


@pytest.mark.parametrize(
    ("settings", "megabytes"),
    [
        ("limits: {memory: 1024}", "1024"),
        ('limits: {memory: "1024"}', "1024"),
        ("limits: {memory: 0256}", "256"),
        ("datafile: a.in\ndatafile: a.ans\nlimits: {memory: 64}", "64"),
    ],
)
def test_the_facts_have_the_limit_as_it_is_written(tmp_path, settings, megabytes):
    zipped = io.BytesIO(archive(problem("007", settings)))
    unpack(zipped, tmp_path)

    facts = facts_of_package(read_package(tmp_path))

    assert facts.limits.megabytes == megabytes


def test_a_repeated_key_gets_a_note_and_loses_no_constant(tmp_path):
    files = problem("Sum", "datafile: a.in\ndatafile: a.ans\nconstants: {agent: 007}") | {"statement/problem.en.md": "Agent {{agent}}"}
    unpack(io.BytesIO(archive(files)), tmp_path)

    fill_in(tmp_path)

    assert (tmp_path / "statement/problem.en.md").read_text() == "Agent 007"
    assert any("given more than once: 'datafile'" in note for note in read_package(tmp_path).notes)

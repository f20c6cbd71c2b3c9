"""The violations of tests/mutants.py keep up with the code they are planted in; whether the suite notices them takes hours."""

from tests.mutant_suite import modules_outside
from tests.mutant_texts import PROJECT, mutants


def test_what_is_to_be_planted_has_its_place_in_the_code_of_now():
    planted = mutants([])
    misplaced = []
    for mutant in planted:
        for edit in mutant.edits:
            try:
                edit.target(PROJECT)
            except LookupError as error:
                misplaced.append(f"{mutant.rule}: {error}")

    assert planted
    assert not misplaced, "\n".join(misplaced)


def test_modules_from_outside_the_copy_are_named(tmp_path):
    assert modules_outside(PROJECT) == []
    assert {"config", "judging", "runners"} <= set(modules_outside(tmp_path))

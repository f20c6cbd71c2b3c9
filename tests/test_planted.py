"""The violations of tests/mutants.py keep up with the code they are planted in; whether the suite notices them takes hours."""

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

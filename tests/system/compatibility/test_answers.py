"""The API gives the statuses and codes that the last release gave, to right and to wrong requests."""

from itertools import groupby
from pathlib import Path

from tests.system.compatibility import api_requests

RECORDED = Path(__file__).with_name("answers.txt")


def outcome(answer):
    """Return the status, with the code of a refusal. An answer to HEAD has no body."""
    if answer.status_code < 400 or not answer.content:
        return str(answer.status_code)
    return f"{answer.status_code}:{answer.json()['code']}"


def line_of(name, answers):
    outcomes = map(outcome, answers)
    runs = [(told, len(list(same))) for told, same in groupby(outcomes)]
    return f"{name}\t" + " ".join(told if times == 1 else f"{told}*{times}" for told, times in runs)


def test_every_request_gets_the_released_status_and_code(student):
    lines = [line_of(name, answers) for name, answers in api_requests.answers(student)]

    assert lines == RECORDED.read_text().splitlines()

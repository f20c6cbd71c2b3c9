"""The API gives the statuses and codes that release 0.4.0 gave, to right and to wrong requests."""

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
    return written(name, map(outcome, answers))


def written(name, outcomes):
    runs = [(told, len(list(same))) for told, same in groupby(outcomes)]
    return f"{name}\t" + " ".join(told if times == 1 else f"{told}*{times}" for told, times in runs)


def with_new_calls(line):
    """A POST to `activities` was a 405. It now creates a contest, and refuses an account and an empty body."""
    if not line.startswith("activities (callers)"):
        return line
    for refusal in ("403:forbidden", "400:malformed_request"):
        line = line.replace("405:method_not_allowed*3", f"{refusal} 405:method_not_allowed*2", 1)
    return line


def with_byte_order_mark(line):
    """People's calls refused JSON after a byte order mark. They now answer as they do without one."""
    name, _, runs = line.partition("\t")
    if not name.endswith("(bodies)") or name.startswith("runner/"):
        return line
    outcomes = []
    for run in runs.split():
        told, _, times = run.partition("*")
        outcomes += [told] * int(times or 1)
    outcomes[api_requests.BODIES.index(b"\xef\xbb\xbf{}")] = outcomes[api_requests.BODIES.index(b"{}")]
    return written(name, outcomes)


def with_runners_in_maintenance(line):
    """Three calls about runners were a 503 during maintenance. They now refuse strangers as the calls beside them do."""
    if not line.startswith(("draining", "closed")):
        return line
    for refusal in ("401:unauthenticated", "403:request.crossSite"):
        line = line.replace(f"{refusal} 503:server.maintenance*3 {refusal} ", f"{refusal}*5 ")
    return line


def test_every_request_gets_the_released_status_and_code(student):
    lines = [line_of(name, answers) for name, answers in api_requests.answers(student)]

    released = RECORDED.read_text().splitlines()
    for change in (with_new_calls, with_byte_order_mark, with_runners_in_maintenance):
        released = list(map(change, released))

    assert lines == released

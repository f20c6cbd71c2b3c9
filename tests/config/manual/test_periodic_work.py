"""The reaper's page names all periodic work but the daily one, which is that of `prune`."""

from config.launch import PROJECT
from config.shared.registry import PERIODIC, Every

WORDS = {
    "_follow_originals": "update copies for practice",
    "cancel_waiting": "that waited too long",
    "compare_points": "compare points after an upgrade",
    "delete_old_logins": "Forget old logins' addresses",
    "follow_jobs": "Follow the generating of tests",
    "forget_gone": "that have gone",
    "learn_abilities": "what a fleet can judge",
    "prepare_statements": "Convert lost or outdated statements",
    "prune_some_runs": "that are over 25 hours old",
    "remove_old_exports": "remove old exports",
    "set_measured_limits": "set measured time limits",
    "time_starts": "how long it takes to start",
}


def test_the_reapers_page_names_all_its_work():
    page = (PROJECT / "docs/operate/reaper.md").read_text()

    steps = {step.work.__name__ for step in PERIODIC if step.every is not Every.DAY}

    assert steps == WORDS.keys(), "Describe the step in docs/operate/reaper.md, and add it to WORDS"
    assert [words for words in WORDS.values() if words not in page] == []

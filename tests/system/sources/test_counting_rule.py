"""One view says which verdict counts."""

import re
from pathlib import Path

PROJECT = Path(__file__).parents[3]
# Whoever restates the rule must read one of its two sides: the runners' attempt that counts, or the jury's verdict.
RESTATEMENTS = {
    "the runners' attempt that counts": (r"\bjudge_counting\b|\bjudging\.models\.counting import .*(Counting|counting_attempt)", set()),
    "a member of the jury's verdict": (r"manual(_verdict)?(\.|__)(verdict|score|max_score)\b", set()),
    "the table of the jury's verdicts": (
        r"\bManualVerdict\b|\.manual_verdicts\b|contests_manualverdict|manual_verdict_of\(",
        {
            "contests/submissions/rulings.py",  # writes it
            "contests/models/__init__.py",
            "contests/models/rulings.py",
            "contests/models/submissions.py",
            "contests/audited.py",  # compares it with the ledger
            "contests/admin/submissions/admin.py",  # offers to take one back
            "contests/admin/submissions/submission_filters.py",  # finds candidates, among which the view decides
            "contests/site/changed_results.py",  # so does this
        },
    ),
    "the language in a stored submission's JSON": (r"\.props\)\.get\(.language.\)|props.{0,9}->>'language'", set()),
}


def test_no_code_outside_the_view_says_which_verdict_counts():
    sources = [*PROJECT.glob("contests/**/*.py"), *PROJECT.glob("config/**/*.py"), *PROJECT.glob("templates/**/*.html")]
    texts = {path.relative_to(PROJECT).as_posix(): path.read_text() for path in sources}
    # The checker of results has its own code on purpose.
    own = ("contests/standings/", "contests/migrations/")

    found = [
        f"{name} reads {what}"
        for what, (pattern, allowed) in RESTATEMENTS.items()
        for name, text in texts.items()
        if name not in allowed and not name.startswith(own) and re.search(pattern, text)
    ]

    assert found == [], "Read ContestSubmission instead."

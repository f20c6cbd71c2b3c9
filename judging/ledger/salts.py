"""PURE: salts. The ledger has a person's text only as the SHA-256 of a salt and that text, so it confirms no guess.

A salt stands in the row that has the text, and is erased with it. Rows of releases up to 0.3.1 have none.
"""

import hashlib
import json
import secrets

from judging.json_documents import read_object
from judging.ledger.records import documents_digest

Documents = tuple[str, str, str, str]
"""What a result holds besides verdict and scores: `failure_reason`, `runner_version`, `extra` and `props`."""
LEFT_OUT = "The reason was erased."


def new_salt() -> str:
    return secrets.token_hex(16)


def public_documents(documents: Documents, salt: str, metrics: str = "") -> Documents:
    """Return a result as the ledger seals it, as readers get it, and as erasing leaves it: the points of subtasks, and a digest.

    The rest can quote the program. Without a salt, the documents are returned as they are. Old records rest on this form.
    The digest covers the `metrics` too. Without any, it is what it was before results had them.
    """
    if not salt and not metrics:
        return documents
    failure_reason, runner_version, _, props = documents
    scores = read_object(props).get("groupScores")
    are_numbers = isinstance(scores, list) and all(type(score) in (int, float) for score in scores)
    public: dict[str, object] = {
        "groupScores": scores if are_numbers else [],
        "rest": hashlib.sha256(f"{salt}{documents_digest(*documents)}{metrics}".encode()).hexdigest(),
    }
    return LEFT_OUT if failure_reason else "", runner_version, "", json.dumps(public, separators=(",", ":"))

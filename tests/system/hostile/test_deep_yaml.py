"""Every reader of YAML stops at the first level that is too deep."""

import pytest
import yaml

from judging.files import package_check
from runners.agent.errors import Invalid
from runners.agent.rules import yaml_documents
from runners.agent.rules.yaml_documents import MAX_DEPTH, TOO_DEEP, count_values, parse_document, parse_yaml

pytestmark = pytest.mark.quick

NESTINGS = {"list": "[", "map": "{a: ", "key": "{", "pair": "[a: ", "block list": "- ", "block key": "? ", "tag": "!!seq ["}


@pytest.mark.parametrize("opening", NESTINGS.values(), ids=NESTINGS)
def test_no_reader_scans_far_beyond_the_limit(monkeypatch, opening):
    raw = f"keywords:\n  {opening * 30_000}".encode()
    furthest = []
    fetch = yaml.SafeLoader.fetch_more_tokens
    monkeypatch.setattr(yaml.SafeLoader, "fetch_more_tokens", lambda loader: (furthest.append(loader.index), fetch(loader)))

    with pytest.raises(Invalid, match=TOO_DEEP):
        parse_yaml(raw, "a.yaml", as_text=True)
    with pytest.raises(Invalid, match=TOO_DEEP):
        parse_document(raw, "a.yaml", strict_keys=frozenset())
    count_values(raw, limit=yaml_documents.MAX_VALUES)
    [fault] = package_check._yaml("a.yaml", raw)

    assert TOO_DEEP in str(fault)
    assert max(furthest) < (MAX_DEPTH + 20) * len(opening)


def test_the_deepest_document_that_is_allowed_is_still_read():
    innermost = parse_yaml(b"[" * (MAX_DEPTH + 1) + b"]" * (MAX_DEPTH + 1), "a.yaml")
    for _ in range(MAX_DEPTH):
        [innermost] = innermost

    assert innermost == []

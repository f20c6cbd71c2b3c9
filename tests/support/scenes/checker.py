"""Publish a contest's results and run the independent checker on them."""

import io
import json
from contextlib import redirect_stderr, redirect_stdout
from datetime import datetime
from unittest.mock import patch

from django.core.management import call_command

from contests import publishing
from contests.publishing import new_publication
from contests.standings.__main__ import main
from contests.standings.published import awards_of, table_of
from judging.ledger.replay.export_file import LEDGER, SealedFile, read_sealed

"""The module. The package offers its function under the same name."""


def publish(activity) -> dict:
    """Publish what counts now, and return the document."""
    publishing.check_log(activity.id)
    despite = [publishing.Override.OPEN, publishing.Override.UNJUDGED]
    return json.loads(publishing.publish(activity.id, by="user:1", reason="over", despite=despite).document)


def publish_altered(activity, change) -> dict:
    """Let the server itself publish an altered document, so that the ledger has its digest. Return the document."""
    honest = new_publication._document
    with patch.object(new_publication, "_document", lambda *given, **more: forged(honest(*given, **more), change)):
        return publish(activity)


def checked(document, folder, *more, keep=None) -> str:
    """Return what the checker prints about a document and the present ledger. `keep` may change or drop each line of the export."""
    results, ledger, out = folder / "results.json", folder / "ledger.jsonl", io.StringIO()
    results.write_text(json.dumps(document))
    call_command("audit", activity=document["activity"], export=ledger)
    if keep:
        seal_again(ledger, keep)
    with redirect_stdout(out), redirect_stderr(out):
        main([str(results), str(ledger), *map(str, more)])
    return out.getvalue()


def forged(document, change) -> dict:
    """Return a changed copy whose ranking and awards follow from the change."""
    copy = json.loads(json.dumps(document))
    change(copy)
    return copy | {"standings": table_of(copy), "awards": awards_of(copy)}


def seal_again(ledger, keep) -> None:
    """Write an export again with what `keep` makes of each line, and with a last line that fits."""
    with ledger.open(encoding="utf-8") as stream:
        head, *lines = read_sealed(stream, LEDGER)
    with ledger.open("w", encoding="utf-8") as stream:
        file = SealedFile(stream, LEDGER, at=datetime.fromisoformat(head["at"]), head=head)
        for line in filter(None, map(keep, lines)):
            file.write(line)
        file.seal()

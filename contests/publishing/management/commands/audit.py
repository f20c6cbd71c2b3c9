"""`manage.py audit --export`, with the anchors of final results."""

from collections.abc import Mapping
from typing import Any

from contests.management.commands import audit
from contests.models import Publication
from contests.publishing.anchor import export_head


class Command(audit.Command):
    def export_head(self, options: Mapping[str, Any]) -> Mapping[str, object]:
        """Return what the checker needs to find the anchors of the exported contests' publications."""
        if options["lane"] or options["thread"] or options["since_mark"]:
            return {}
        publications = Publication.objects.defer("document")
        if options["activity"] is not None:
            publications = publications.filter(activity__slug=options["activity"])
        return export_head(publications)

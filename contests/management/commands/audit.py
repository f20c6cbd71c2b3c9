"""`manage.py audit --activity SLUG`: prove one contest."""

from argparse import ArgumentParser
from collections.abc import Mapping
from typing import Any

from contests.audited import ever_audited_of
from contests.models import Activity
from judging.ledger.audit import Scope
from judging.ledger.audit.explain import Unknown
from judging.management.commands.audit import Command as Audit
from judging.models import AuditScope


class Command(Audit):
    """The queue's own command, which knows lanes and threads, with a word for the lanes of an activity."""

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("--activity", metavar="SLUG", help="only this activity's lanes")

    def scope(self, options: Mapping[str, Any]) -> Scope:
        """The activity with its lanes, if one is named. Raises Unknown."""
        slug = options["activity"]
        if slug is None:
            return super().scope(options)
        if options["lane"] or options["thread"] or options["since_mark"]:
            raise Unknown("--activity goes with neither --thread, --lane nor --since-mark.")
        activity = Activity.objects.filter(slug=slug).first()
        if activity is None:
            raise Unknown(f"There is no activity {slug!r}.")
        return Scope(AuditScope.LANES, lanes=tuple(ever_audited_of(activity.id)))

"""The tags that say which files of a publication's proof its readers get."""

from django import template

from config.shared.database import database_now
from contests.models import Publication
from contests.publishing import proof
from contests.standings.compute import Scoring

register = template.Library()


@register.filter
def has_secret_ledger(publication: Publication) -> bool:
    """Return True while readers of the results cannot download the ledger."""
    return proof.is_secret(publication, at=database_now())


@register.filter
def withholds_reports(publication: Publication) -> bool:
    """Return True if subtasks count, and the readers' ledger lacks the reports that prove them."""
    return publication.activity.scoring == Scoring.SUBTASKS and not proof.shows_reports(publication)

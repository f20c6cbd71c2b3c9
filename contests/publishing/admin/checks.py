"""What publishing leaves to do after a contest's end."""

from collections.abc import Iterator
from dataclasses import replace

from django.urls import reverse

from config.shared.admin.html import page_of
from contests.matters import DONE, TO_DO, WRONG, Check
from contests.models import Activity
from contests.models.options import is_class
from contests.publishing import newest, readiness, superseded
from contests.site.viewer import Viewer
from contests.visibility.access import is_frozen


def final_checks(viewer: Viewer) -> Iterator[Check]:
    for offer in _ceremony(viewer):
        yield replace(offer, order=40)
    yield replace(_published(viewer.contest), order=60)


def _published(contest: Activity) -> Check:
    """Say whether the results, known by their digest, are the published ones."""
    publish = (reverse("admin:contests_activity_publish", args=[contest.id]), "dialog", "contests.publish_results")
    published = newest(contest)
    if published is None:
        return Check(TO_DO, "Final results are not published", "Publish final results", *publish)
    if published.results_sha256 != readiness(contest).sum and superseded(published):
        return Check(
            WRONG, f"The results have changed since they were published as number {published.number}", "Publish them anew", *publish
        )
    if published.despite:
        return Check(TO_DO, f"The results were published as number {published.number}, but as not final", "Publish them anew", *publish)
    return Check(DONE, f"Final results are published, number {published.number}", "Open", page_of(published))


def _ceremony(viewer: Viewer) -> list[Check]:
    """Offer the ceremony while the freeze still hides results."""
    if is_class(viewer.contest):
        return []
    address = reverse("jury_ceremony", args=[viewer.contest.slug])
    offer = Check(TO_DO, "Optional: show the results on a projector first", "Award ceremony", address, permission="judging.view_submission")
    return [offer] if is_frozen(viewer.contest, at=viewer.now) else []

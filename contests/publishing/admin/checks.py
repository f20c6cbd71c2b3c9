"""What publishing leaves to do after a contest's end."""

from collections.abc import Iterator
from dataclasses import replace

from django.urls import reverse

from config.shared.admin.html import page_of
from contests.models import Activity
from contests.models.options import is_class
from contests.notices import DONE, TO_DO, WRONG, Button, Notice
from contests.publishing import newest, readiness, superseded
from contests.site.viewer import Viewer
from contests.visibility.access import is_frozen


def final_checks(viewer: Viewer) -> Iterator[Notice]:
    contest = viewer.contest
    if not is_class(contest) and is_frozen(contest, at=viewer.now):
        address = reverse("jury_ceremony", args=[contest.slug])
        button = Button("Award ceremony", address, "judging.view_submission")
        title = "Optional: show the results on a projector first"
        yield Notice(TO_DO, title, button=button, order=40)
    yield replace(_published(contest), order=60)


def _published(contest: Activity) -> Notice:
    """Say whether the results, known by their digest, are the published ones."""
    address = reverse("admin:contests_activity_publish", args=[contest.id])
    publish = Button.dialog("Publish final results", address, "contests.publish_results")
    published = newest(contest)
    if published is None:
        return Notice(TO_DO, "Final results are not published", button=publish)
    number, anew = f"number {published.number}", replace(publish, label="Publish them anew")
    if published.results_sha256 != readiness(contest).sum and superseded(published):
        title = f"The results have changed since they were published as {number}"
        return Notice(WRONG, title, button=anew)
    if published.despite:
        return Notice(TO_DO, f"The results were published as {number}, but as not final", button=anew)
    title = f"Final results are published, {number}"
    return Notice(DONE, title, button=Button("Open", page_of(published)))

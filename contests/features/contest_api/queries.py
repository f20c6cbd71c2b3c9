"""Find the objects of a collection that one reader asks for."""

import re
from collections.abc import Mapping, Sequence

import msgspec

from contests.features.contest_api.documents import submissions
from contests.features.contest_api.documents.access import PROPERTIES
from contests.features.contest_api.feed.store import DELETED
from contests.features.contest_api.feed.update import feed_of, update
from contests.features.contest_api.formats import Document
from contests.features.contest_api.readers import Reader
from contests.features.contest_api.snapshot import COLLECTIONS, PERSONAL, documents_for
from contests.features.contest_api.versions import CURRENT, Version
from contests.features.contest_api.view import View, is_for
from contests.models import FeedObject
from judging.errors import MalformedRequest, NotFound

TYPES = (*COLLECTIONS, *PERSONAL, *submissions.TYPES)
PROBLEM_NAMES = ("id", "label", "name", "ordinal")


def collection(
    view: View, reader: Reader, kind: str, filters: Mapping[str, str], *, version: Version = CURRENT
) -> Sequence[Document | msgspec.Raw]:
    """Return the objects whose members equal the filters; an empty filter means null. Raises MalformedRequest."""
    members = version.members(kind, PROPERTIES[kind].split())
    if unknown := sorted(set(filters) - set(members)):
        raise MalformedRequest(f"The {kind} have no member {unknown[0][:50]}.")
    if kind in submissions.TYPES:
        return _stored(reader, kind, filters)
    built = (version.translated(kind, one) for one in _built(view, reader, kind))
    return [one for one in built if _matches(one, filters)]


def for_submit_client(view: View, reader: Reader, kind: str, filters: Mapping[str, str], *, version: Version) -> list[Document]:
    """Return what a team's program may list in a confined contest: its own submissions, and of problems only letters and names."""
    if kind in submissions.TYPES:
        numbers = list(submissions.submissions_in(view).filter(team=reader.team).values_list("number", flat=True))
        own = (item for _, items in submissions.submission_items(view, numbers) for item in items)
        found = documents_for(reader.team, kind, own)
    else:
        found = _built(view, reader, kind)
    found = [version.translated(kind, one) for one in found]
    if kind == "problems":
        found = [{name: one[name] for name in PROBLEM_NAMES} for one in found]
    return [one for one in found if _matches(one, filters)]


def _matches(document: Document, filters: Mapping[str, str]) -> bool:
    return all(document.get(name, "") == value for name, value in filters.items())


def element(view: View, reader: Reader, kind: str, code: str) -> Document:
    """Raises NotFound."""
    if kind in submissions.TYPES:
        built = submissions.submission_items(view, [int(number) for number in re.findall("^[0-9]{1,18}", code)])
        found = documents_for(reader.team, kind, (item for _, items in built for item in items))
    else:
        found = _built(view, reader, kind)
    for one in found:
        if one["id"] == code:
            return one
    raise NotFound


def _built(view: View, reader: Reader, kind: str) -> list[Document]:
    return COLLECTIONS[kind](view) if kind in COLLECTIONS else documents_for(reader.team, kind, PERSONAL[kind](view))


def _stored(reader: Reader, kind: str, filters: Mapping[str, str]) -> list[msgspec.Raw]:
    """The long lists come from the feed, which has them as JSON. They hold no free text, so a filter can search that JSON."""
    head = update(feed_of(reader.contest, reader.audience).id, reader.audience)
    found = FeedObject.objects.filter(feed=head.feed, type=kind).exclude(data=DELETED).order_by("position")
    for name, value in filters.items():
        member = f'"{name}":'
        found = found.filter(data__contains=member + msgspec.json.encode(value).decode()) if value else found.exclude(data__contains=member)
    rows = found.values_list("data", "owner", "is_private")
    return [msgspec.Raw(data) for data, owner, is_private in rows if is_for(reader.team, owner=owner, is_private=is_private)]

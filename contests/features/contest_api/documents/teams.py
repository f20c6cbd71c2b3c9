"""Teams, their groups and their affiliations, which the standard calls organizations."""

import re
from collections.abc import Iterator
from functools import lru_cache
from itertools import count

from PIL import Image

from contests.features.contest_api.formats import Document, without_nulls
from contests.features.contest_api.view import Item, View
from contests.models import Participant
from contests.models.external_ids import MAIN_GROUP_ID, short_names
from contests.models.teams import profile_of
from judging.errors import StorageUnavailable
from judging.files import open_file
from judging.models import StoredFile


def groups(view: View) -> list[Document]:
    found = [{"id": code, "name": name} for name, code in view.group_ids.items()]
    return [*found, {"id": MAIN_GROUP_ID, "name": "Ranked teams"}] if view.has_guests else found


def organizations(view: View) -> list[Document]:
    short, pictures = short_names(view.contest), logos(view)
    countries = {}
    for team in view.setup.teams:
        code = profile_of(team).country
        if re.fullmatch("[A-Z]{3}", code):
            countries[team.affiliation] = code
    return [
        without_nulls(
            id=code, name=short.get(name, name), formal_name=name, country=countries.get(name), logo=_logo(view, code, pictures.get(code))
        )
        for name, code in view.organization_ids.items()
    ]


def logos(view: View) -> dict[str, StoredFile]:
    """Return the logos by the ids of their organizations."""
    ids = view.organization_ids
    found = {}
    for team in view.setup.teams:
        logo = profile_of(team).logo
        if logo and team.affiliation in ids:
            found[ids[team.affiliation]] = logo
    return found


def _logo(view: View, organization: str, file: StoredFile | None) -> list[Document] | None:
    try:
        return [view.file(f"organizations/{organization}/logo", "logo.png", "image/png") | _size(file)] if file else None
    except StorageUnavailable, OSError:
        return None


@lru_cache(maxsize=4096)
def _size(file: StoredFile) -> Document:
    with open_file(file) as stream, Image.open(stream, formats=["PNG"]) as image:
        return {"width": image.width, "height": image.height}


def team_items(view: View) -> Iterator[Item]:
    """A team always sees itself. One with neither label nor number gets the next free number as its label."""
    labels = {team.id: profile_of(team).label or str(team.number or "") for team in view.setup.teams}
    taken = set(labels.values())
    free = (label for label in map(str, count(1)) if label not in taken)
    for team in view.setup.teams:
        data = _team(view, team, labels[team.id] or next(free))
        if not view.audience.is_jury:
            yield Item("teams", data, team.id, is_private=True)
        if view.access.scoreboard:
            yield Item("teams", data, team.id)


def _team(view: View, team: Participant, label: str) -> Document:
    setup = view.setup
    own = [view.group_ids[name] for name in dict.fromkeys(team.groups) if name in view.group_ids]
    return without_nulls(
        id=setup.team_ids[team.id],
        icpc_id=profile_of(team).icpc_id or None,
        name=team.name,
        display_name=team.name,
        label=label,
        # The ICPC tools ignore the main group and would rank a guest. The schema still has this older member.
        hidden=None if team.ranked else True,
        organization_id=view.organization_ids.get(team.affiliation),
        group_ids=[*own, MAIN_GROUP_ID] if team.ranked and view.has_guests else own,
    )

"""A field in which the jury names a set of teams."""

from typing import Any
from uuid import UUID

from django import forms

from config.shared.accounts.login_keys import key_of
from contests.models import Activity, Participant
from contests.models.teams import profile_of


class TeamsField(forms.CharField):
    """Numbers, logins or whole names between commas. A word that names no team is refused."""

    def __init__(self, contest: Activity) -> None:
        super().__init__(required=False, max_length=2000, widget=forms.TextInput({"placeholder": "3, 17, a login or a name"}))
        self.contest = contest

    def clean(self, value: Any) -> list[UUID]:
        """Return the ids of the teams."""
        text = super().clean(value)
        if not text:
            return []
        teams = list(Participant.objects.filter(activity=self.contest).select_related("user", "profile"))
        known = _by_word(teams)
        if whole := _named(text, known):
            return whole
        words = [word.strip() for word in text.strip(",").split(",")]
        if unknown := [word for word in words if not _named(word, known)]:
            raise forms.ValidationError(f"No team has the number, login or name “{unknown[0]}”.")
        return [team for word in words for team in _named(word, known)]


def _by_word(teams: list[Participant]) -> dict[str, list[Participant]]:
    """Names can be shared. A login wins over a name, a list's login over one that a person chose, and a number over all."""
    names: dict[str, list[Participant]] = {}
    logins: dict[str, list[Participant]] = {}
    listed: dict[str, list[Participant]] = {}
    for team in teams:
        if login := profile_of(team).listed_login:
            listed[key_of(login)] = [team]
        names.setdefault(key_of(team.name), []).append(team)
        logins.setdefault(key_of(team.user.username), []).append(team)
    return names | logins | listed | {str(team.number): [team] for team in teams if team.number}


def _named(word: str, known: dict[str, list[Participant]]) -> list[UUID]:
    """Return the teams that a word names. Accounts that share a login are told apart by its spelling."""
    teams = known.get(key_of(word), [])
    spelled_so = [team for team in teams if team.user.username == word]
    return [team.id for team in spelled_so or teams]

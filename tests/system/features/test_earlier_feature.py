"""A feature that was written by the guide of 0.5.0. Its files must never change."""

import pytest

pytestmark = pytest.mark.exhaustive

FILES = {
    "__init__.py": "",
    "apps.py": """
from config.shared.apps import FeatureConfig

class KudosConfig(FeatureConfig):
    name = "contests.kudos"
""",
    "models.py": """
from django.db import models

class Kudos(models.Model):
    team = models.ForeignKey("contests.Participant", models.CASCADE)
    text = models.CharField(max_length=500)
    by = models.CharField(max_length=100, blank=True)
""",
    "admin.py": """
from contests.admin.teams.admin import ParticipantPages
from django import forms
from django.contrib import admin
from unfold.enums import ActionVariant

from config.shared.admin.actions import Note, Said, act, actor
from config.shared.admin.base import Page, column
from config.shared.admin.extending import extend
from contests.kudos.models import Kudos
from contests.models import Participant
from judging.admin.jobs import JobPages
from judging.models import Job

class Rewording(Note):
    text = forms.CharField()
    shows_stored_values = True

    def __init__(self, *given, **about):
        super().__init__(*given, **about)
        self.initial["text"] = about["row"].text

    def effects(self):
        yield f"{self.row.team.name} reads it."

class KudosForm(forms.ModelForm):
    pass

@admin.register(Kudos)
class KudosPages(Page):
    form = KudosForm
    contest_path = "team__activity"
    list_display = ["text", "length"]
    actions_detail = ["reword", "remove"]

    length = column("Length", lambda row: f"{row.length} letters")

    def complete(self, rows):
        for row in rows:
            row.length = len(row.text)

    @act("Reword", permission="kudos.change_kudos", text="It changes at once.", submit="Save", form=Rewording)
    def reword(self, request, row, said: Said):
        Kudos.objects.filter(id=row.id).update(text=said["text"])
        return "Reworded."

    @act("Remove", permission="kudos.delete_kudos", text="It goes.", submit="Remove it", then="changelist")
    def remove(self, request, row, said):
        Kudos.objects.filter(id=row.id).delete()
        return "Removed."

@extend(Participant)
class KudosForTeams(ParticipantPages):
    actions_detail = ["praise"]
    list_filter = ["ranked"]

    @act(
        "Praise this $team",
        permission="kudos.add_kudos",
        text="The $team is praised.",
        submit="Praise it",
        form=Note,
        icon="star",
        variant=ActionVariant.PRIMARY,
        fits=lambda row: not row.kudos_set.exists(),
    )
    def praise(self, request, row, said):
        assert self.limit(request) is None
        Kudos.objects.create(team=row, text=said["reason"], by=actor(request))
        return f"{row.name} was praised."

@extend(Job)
class JobsWithKudos(JobPages):
    list_filter = ["deliveries"]
""",
}


def test_its_pages_buttons_and_filters_work(project):
    folder = project.root / "contests" / "kudos"
    folder.mkdir()
    for name, content in FILES.items():
        (folder / name).write_text(content)
    # Between two of ours that add to the same pages.
    project.replace("config/features.py", '    "contests.runs",\n', '    "contests.kudos",\n    "contests.runs",\n')
    project.run("config", "makemigrations", "kudos")
    project.run("config", "migrate")

    project.run("tests.system.features.visits.kudos")

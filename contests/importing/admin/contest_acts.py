"""The acts of importing and copying on a contest."""

from functools import partial

from django.http import HttpRequest
from django.urls import reverse

from config.shared.admin.actions import Done, Made, Said, act
from config.shared.admin.extending import extend
from config.shared.database import database_now
from contests.access import has_started
from contests.admin.contest.admin import ActivityPages
from contests.admin.shared.time_change import SavedChange
from contests.importing import contest_copy, copying, import_contest, participant_import
from contests.importing.admin.contest_package import Importing
from contests.importing.admin.copy_dialog import Copying
from contests.importing.admin.participant_import import Roster, after_import
from contests.importing.admin.source import ProblemSource, Source, takes_parts
from contests.importing.drops import contest_reading
from contests.models import Activity
from contests.site.wording import worded
from judging.text import many


@extend(Activity)
class ImportingContests(ActivityPages):
    actions_detail = ["import_package", "take_in", "copy_teams", "copy_problems", "copy_contest"]

    @act(
        "Add $teams",
        permission="contests.add_participant",
        text="Paste a table or choose a file. Names alone will do, one in a line. Without a login or password, new ones are made. "
        "Nothing is saved before you have seen every line.",
        submit="Go on",
        form=Roster,
        icon="group_add",
        is_long=True,
    )
    def take_in(self, request: HttpRequest, row: Activity, said: Said) -> Done:
        taken, generated = participant_import.take_in(row.id, said["lines"], only=self.limit(request))
        words = f"{many(taken, worded('$team', row))} joined {row.title}."
        return after_import(request, row, words, lines=said["lines"], generated=generated)

    @act(
        "Import $contest package",
        permission="contests.add_activity",
        text="The ZIP of another contest system: contest.json or contest.yaml with problems, $teams, organizations and groups, and the "
        "problems' packages beside them. Nothing is saved before you have seen what is in it.",
        submit="Go on",
        form=Importing,
        icon="folder_zip",
        fits=lambda row: not has_started(row, at=database_now()),
        is_long=True,
    )
    def import_package(self, request: HttpRequest, row: Activity, said: Said) -> Done:
        """Import a contest of another contest system."""
        package, problems = said["reading"].package, said["reading"].problems
        only = self.limit(request)
        generated = import_contest.take_over(row, package, problems, said["lines"], only=only, past_start=said["past_start"])
        contest_reading.finish(said["drop"])
        row.refresh_from_db()
        words = f"{row.title} has the times, problems and teams of the package."
        return after_import(request, row, words, lines=said["lines"], generated=generated)

    @act(
        "Copy $teams from another $contest",
        permission="contests.add_participant",
        text="Its $teams take part in this $contest too, with their numbers, logins, passwords and all other details.",
        submit="Copy its $teams",
        form=Source,
        icon="content_copy",
    )
    def copy_teams(self, request: HttpRequest, row: Activity, said: Said) -> str:
        """Let the teams of an earlier contest take part."""
        joined = copying.copy_teams(row.id, source=said["source"])
        return f"{many(joined, worded('$team', row))} joined {row.title}."

    @act(
        "Copy problems from another $contest",
        permission="contests.add_assignment",
        text="Its problems are used in this $contest too, with their limits and colours.",
        submit="Copy its problems",
        form=ProblemSource,
        icon="content_copy",
    )
    def copy_problems(self, request: HttpRequest, row: Activity, said: Said) -> str:
        """Use the problems of an earlier contest."""
        if takes_parts(said):
            copy = partial(copying.copy_parts, row.id, source=said["source"])
        else:
            copy = partial(copying.copy_problems, row.id, source=said["source"], part=said.get("part"))
        saved: SavedChange = said["save"](copy)
        added = len(saved.plan.after.problems) - len(saved.plan.before.problems)
        return saved.message(f"{many(added, 'problem')} added to {row.title}.")

    @act(
        "Copy this $contest",
        permission="contests.add_activity",
        text="The copy has the same settings, $parts and problems, and its times count from its own start. "
        "It has no $teams and no submissions. A joining code is replaced by a new one.",
        submit="Copy it",
        form=Copying,
        icon="content_copy",
    )
    def copy_contest(self, request: HttpRequest, row: Activity, said: Said) -> Done:
        copy = contest_copy.copy_contest(row, title=said["title"], start=said["opens_at"], with_pools=said["with_pools"])
        self.log_addition(request, copy, f"Copied from {row.title}")
        words = f"{row.title} was copied as {copy.title}. Check the times of its parts."
        return Made(words, reverse("jury_problems", args=[copy.slug]))

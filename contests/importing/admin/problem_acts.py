"""The acts of importing on a problem of a contest."""

from django.http import HttpRequest

from config.shared.admin.actions import Dialog, Said, act, actor
from config.shared.admin.extending import extend
from contests.admin.problems.admin import AssignmentPages
from contests.admin.problems.rejudge_offer import offer_rejudging
from contests.admin.shared.one_path import asking_in
from contests.importing.admin.converting_again import ConvertAgainForm
from contests.importing.admin.replacing import Replacing, replace_package
from contests.importing.generating import jobs as generating
from contests.importing.problems import converting_again
from contests.models import Assignment


@extend(Assignment)
class ImportedProblems(AssignmentPages):
    actions_detail = ["replace", "convert_again", "generate_again"]

    @act(
        "Replace ZIP",
        permission="judging.add_problemversion",
        text="Once the new package is read, it judges what $teams send. Earlier verdicts stay until you rejudge the problem.",
        submit="Replace it",
        form=Replacing,
        icon="upload",
        is_long=True,
    )
    def replace(self, request: HttpRequest, row: Assignment, said: Said) -> str:
        return replace_package(request, row, said["package"], in_background=said["background"])

    @act(
        "Convert again",
        permission="judging.add_problemversion",
        text="The kept original becomes a new version, which judges what $teams send from now on. Earlier verdicts stay until you rejudge.",
        submit="Convert it again",
        form=ConvertAgainForm,
        icon="sync",
        fits=lambda row: converting_again.wrong_conversion(row) is not None,
        is_long=True,
    )
    def convert_again(self, request: HttpRequest, row: Assignment, said: Said) -> str:
        with asking_in(request) as confirmed:
            converting_again.convert_again(row, confirmed=confirmed)
        offer_rejudging(request, row)
        return f"Problem {row.slug} was converted again."

    @act(
        "Generate again",
        permission="judging.add_problemversion",
        text="A new job generates the tests and answers from the same package.",
        submit="Generate again",
        form=Dialog,
        icon="sync",
        fits=generating.has_failed,
    )
    def generate_again(self, request: HttpRequest, row: Assignment, said: Said) -> str:
        generating.generate_again(row, by=actor(request))
        return f"The tests of problem {row.slug} are generated again."

"""The library: problems and their immutable versions."""

from collections.abc import Iterable, Sequence
from typing import Any

from django import forms
from django.contrib import admin, messages
from django.core.files.uploadedfile import UploadedFile
from django.db import transaction
from django.db.models import Func, Max, OuterRef, QuerySet, Subquery
from django.http import HttpRequest
from django.utils.html import escape, format_html
from django.utils.safestring import SafeString
from unfold.decorators import display
from unfold.enums import ActionVariant
from unfold.widgets import UnfoldAdminFileFieldWidget, UnfoldAdminTextInputWidget, UnfoldBooleanSwitchWidget

from config.shared.admin import html
from config.shared.admin.action_views import Redirect, Secret
from config.shared.admin.confirmation import ConfirmWarningsMixin, agrees_to_all
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.filters import SeenSelectFilter
from config.shared.admin.forms import NoteForm, ReasonForm
from config.shared.admin.merging import MergingModelForm
from config.shared.admin.options import ReadOnlyAdmin
from config.shared.signing import actor
from contests.admin.problems.verifications import TONES, OwnHistoryMixin, VerifyVersionForm
from contests.admin.shared.one_path import change_from
from contests.admin.shared.page import limit_in, sight_of
from contests.admin.shared.row_contest import contests_changed_by
from contests.models import Organization
from contests.problems.own_types import is_own_type
from contests.problems.sharing import contests_with, kept_within, why_no_change_arrives
from contests.problems.statements import statement_of
from contests.problems.trials import with_own_checks
from judging import verification
from judging.channel import tokens
from judging.errors import ImageUnusable
from judging.files import problem_versions, store
from judging.files.blobs import storage
from judging.files.facts import read_facts, read_facts_after_commit
from judging.files.images import IMAGE_TYPE, archive, push
from judging.files.package_check import faults, uses_zstandard
from judging.markup.json_preview import JsonField, document
from judging.models import Lane, Problem, ProblemVersion, VerificationState, VersionFacts
from judging.transactions import remove_unused
from runners.agent.packages.fact_records import PackageFacts
from runners.agent.packages.formats import KINDS, look_over
from runners.agent.packages.zip_reader import is_archive
from runners.agent.rules.sizes import PACKAGE_VARIABLE, max_package_bytes, megabytes
from runners.models import Runner

MOST_NOTES = 20
MOST_VERIFICATIONS = 10


class NewVersionForm(ConfirmWarningsMixin, ReasonForm):
    """The package of a new version, looked over before anything is kept."""

    package = forms.FileField(
        label="Package",
        required=False,
        # The file stays chosen when the dialog comes back with a question.
        widget=UnfoldAdminFileFieldWidget({"hx-preserve": True}),
        help_text="A ZIP file. Without one no runner can judge the problem.",
    )
    image = forms.FileField(
        label="Judge image",
        required=False,
        widget=UnfoldAdminFileFieldWidget({"hx-preserve": True}),
        help_text="The container image that judges the problem, as podman save or docker save writes it. If you choose no file, "
        "the current image is kept.",
    )
    other_architecture = forms.BooleanField(
        label="Allow another architecture",
        required=False,
        widget=UnfoldBooleanSwitchWidget,
    )
    props = JsonField(label="Properties (props)", help_text="A JSON object that every runner gets with a submission, or nothing.")
    anyway = forms.BooleanField(label="Keep it all the same", required=False, widget=UnfoldBooleanSwitchWidget)
    had_package = forms.BooleanField(required=False, widget=forms.HiddenInput)
    """Set when the dialog comes back. A browser without our script has lost the file by then."""
    field_order = ("package", "image", "other_architecture", "props", "reason", "anyway")
    facts: PackageFacts | None = None
    faults: Sequence[str] = ()
    notes: tuple[str, ...] = ()
    """Oddities of the package that do not prevent judging."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.obj.problem_type == IMAGE_TYPE:
            self.fields["package"].help_text = "A ZIP file, which the judge image finds as /judge/package.zip, or nothing."
        else:
            del self.fields["image"], self.fields["other_architecture"]
        # An image finds its package as a ZIP file.
        self.is_unread = is_own_type(self.obj.problem_type) and "image" not in self.fields
        if self.is_unread:
            self.fields["package"].help_text = "Any file. Its judge gets it as it is."

    def get_refusal(self) -> str:
        return why_no_change_arrives(self.obj, limit_in(self.request))

    def get_summary(self) -> Iterable[object]:
        """Yield the contests that get the new version."""
        uses = self.obj.assignments.filter(version=None)
        if limit := limit_in(self.request):
            uses = uses.filter(limit.on_contest("round__activity"))
        following = uses.values_list("round__activity__title", flat=True)
        for title in sorted(set(following)):
            yield f"{title} shows the new statement and judges by the new tests at once."
        if len(following) > 1:
            yield "To change one contest alone, open the problem there and choose Replace ZIP."

    def clean_package(self) -> UploadedFile | None:
        """At most as large as an upload may be, and readable by every runner."""
        package: UploadedFile | None = self.cleaned_data["package"]
        if package is not None and (package.size or 0) > max_package_bytes():
            raise forms.ValidationError(f"A package may have at most {megabytes(max_package_bytes())} ({PACKAGE_VARIABLE}).")
        if package is not None and package.file and self.obj.problem_type in KINDS and uses_zstandard(package.file):
            raise forms.ValidationError("Runners cannot read a ZIP file that uses Zstandard. Make an ordinary one (Deflate).")
        return package

    def clean(self) -> dict[str, Any]:
        """Every fault of the package at once, each with its file and line; nothing is kept while there is one."""
        cleaned_data: dict[str, Any] = super().clean() or {}
        package = cleaned_data.get("package")
        if cleaned_data.get("had_package") and package is None and "package" not in self.errors:
            self.add_error("package", "Choose the ZIP file again.")
        self.data = self.data.copy()
        self.data["had_package"] = package is not None
        if package is None or self.is_unread:
            return cleaned_data
        if not agrees_to_all(self.data):
            self.faults = self._faults(package)
        if self.facts is None and cleaned_data.get("anyway"):
            # Facts that were read after the commit would change points unasked.
            self.facts = read_facts(package.file, self.obj.problem_type)
        package.seek(0)
        return cleaned_data

    def get_consequences(self) -> list[str]:
        return list(self.faults)

    def add_warnings(self) -> None:
        for fault in self.warnings:
            self.add_error("package", fault)
        self.add_error("anyway", "Nothing was kept.")

    def _faults(self, package: UploadedFile) -> list[str]:
        content: Any = package.file
        if not is_archive(content):
            return ["It is not a ZIP file, so it was not looked into."]
        found = [f"{one.file}{f':{one.line}' if one.line else ''}: {one.words}".removeprefix(": ") for one in faults(content)]
        # The reference runner's own reader knows what it will refuse. What it does not read can be broken.
        looked = look_over(content, self.obj.problem_type)
        content.seek(0)
        if looked is None:
            return found
        if looked.faults:
            return [*found, *looked.faults]
        self.notes = (*self._too_long(looked.longest_s), *found, *looked.notes)
        self.facts = looked.facts
        return []

    def _too_long(self, seconds: float) -> tuple[str, ...]:
        """Name a package whose tests do not fit into the problem's time: a submission that uses its limits would be cancelled."""
        allowed = self.obj.timeout_seconds
        if seconds <= allowed:
            return ()
        return (f"All tests together may take {seconds:,.0f} s, but the problem allows {allowed:,} s for a whole run. Change one of them.",)


class ProblemForm(MergingModelForm):
    """A problem, with words beside what its author would have to guess."""

    class Meta:
        widgets = {"file_paths": UnfoldAdminTextInputWidget}
        help_texts = {
            "problem_type": "The format of its packages. The reference program judges standard-io@1, icpc@1 and output-only@1. "
            "A problem of the type image@1 is judged by a container image of its own.",
            "external": "Judged outside this installation, by runners that forward it.",
            "max_deliveries": "How many times runners may take a job without delivering a verdict before the job is given up.",
            "timeout_seconds": "The maximum time for judging one submission, with all its tests. "
            "The limits for a single test are set in the package.",
            "adapter": "How the output of a run becomes a verdict.",
            "file_paths": "For runners on the WebSocket channel: the files to which a run may write its verdict, "
            "such as /tmp/verdict.json. Separate them with commas.",
        }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if "title" in self.fields and (contests := contests_with(self.instance.id, only=limit_in(self.request))):
            self.fields["title"].help_text = escape(f"A change here holds in {', '.join(contest.title for contest in contests)}.")

    def clean_problem_type(self) -> str:
        """Refuse a kind that nothing judges: a slip of the pen would show only when the first team waits."""
        cleaned_data: str = self.cleaned_data["problem_type"].strip()
        known = {*KINDS, IMAGE_TYPE, *Runner.objects.values_list(Func("problem_types", function="unnest"), flat=True)}
        if cleaned_data not in {*known, self.instance.problem_type}:
            advice = "For a new type, choose Add a problem of your own type on a contest's page Problems."
            raise forms.ValidationError(f"No runner knows {cleaned_data}. Known are {', '.join(sorted(known))}. {advice}")
        return cleaned_data


@admin.register(Problem)
class ProblemAdmin(OwnHistoryMixin):
    """The problems that contests choose from."""

    form = ProblemForm
    list_display: Any = ["name", "owner", "title", "kind", "newest"]
    search_fields = ("slug", "title")
    organization_path = "organization"
    search_help_text = "A title or a short name"
    fieldsets: Any = [
        (None, {"fields": ["title", "slug", "problem_type", "shows_messages"]}),
        ("Advanced", {"classes": ["collapse"], "fields": ["external", "max_deliveries", "timeout_seconds", "adapter", "file_paths"]}),
    ]
    when_empty = "Make a problem here, give it a version with its package, then add it to a contest."
    actions_detail = ["publish", "image_key", "remove"]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Problem]:
        organizer = Organization.objects.filter(id=OuterRef("organization")).values("name")
        return super().get_queryset(request).annotate(last_version=Max("versions__number"), organizer=Subquery(organizer))

    def get_list_display(self, request: HttpRequest) -> Any:
        """Name the organizer for a reader who sees several, because their problems can have one name."""
        sees_several = self.organization(request) is None and Organization.objects.count() > 1
        return [name for name in self.list_display if name != "owner" or sees_several]

    def get_readonly_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        """Queues carry the type and the flag from when they were made: until there is one, a mistake can be corrected."""
        return ["slug", "problem_type", "external"] if obj and Lane.objects.filter(problem=obj).exists() else []

    def save_model(self, request: HttpRequest, obj: Any, form: Any, change: Any) -> None:
        """Give a new problem to the organization of its author."""
        if not change:
            obj.organization = self.organization(request)
        elif form.changed_data:
            own = kept_within(obj.id, self.limit(request))
            if own.id != obj.id:
                obj.id, obj.slug = own.id, own.slug
                messages.info(request, f"Your contests now use the copy {own.slug}.")
        super().save_model(request, obj, form, change)
        if change and "problem_type" in form.changed_data:
            # Its packages were read as another type. No queue has used them, or the type could not be changed.
            VersionFacts.objects.filter(version__problem=obj).delete()
            read_facts_after_commit(obj.id)

    @dialog_action(
        description="New version",
        permissions=["judging.add_problemversion"],
        help_text="New submissions are judged with the new version, unless a $contest uses another version. Versions never change.",
        form_submit_text="Publish it",
        form_class=NewVersionForm,
        icon="upload",
        variant=ActionVariant.PRIMARY,
        atomic=False,
    )
    def publish(self, request: HttpRequest, problem: Problem, form: NewVersionForm) -> str | Redirect:
        package: UploadedFile | None = form.cleaned_data["package"]
        image: Any = form.cleaned_data.get("image")
        name = (package.name if package else None) or "package.zip"
        kept = store(package.file, name=name, most_bytes=max_package_bytes()) if package and package.file else None
        taken = archive.take(problem.id, image.file, by=actor(request)) if image else None
        if taken and not form.cleaned_data["other_architecture"]:
            present, new = push.present_architecture(problem.id), push.architecture_of(taken)
            if present not in {None, new}:
                remedy = f"Build it with --platform linux/{present}, or allow another architecture."
                raise ImageUnusable(f"The image is for {new}. {remedy}")

        def add() -> ProblemVersion:
            own = kept_within(problem.id, self.limit(request))
            own_image = own.images.get(digest=taken.digest) if taken else None
            return problem_versions.add_version(own.id, package=kept, props=form.cleaned_data["props"], facts=form.facts, image=own_image)

        made = change_from(request, contests_changed_by(problem), add)
        for note in form.notes[:MOST_NOTES]:
            messages.warning(request, note)
        if len(form.notes) > MOST_NOTES:
            messages.warning(request, f"There are {len(form.notes) - MOST_NOTES} more notes on the package.")
        if made.problem_id != problem.id:
            words = f"Your contests now use the copy {made.problem.slug}, which has version {made.number}."
            return Redirect(words, html.page_of(made.problem))
        return f"{problem.slug} has version {made.number} now."

    @dialog_action(
        description="Key to push an image",
        permissions=["judging.add_problemversion"],
        help_text="With this key, skopeo, podman or docker push the container image that judges the problem. "
        "Each push is its next version.",
        form_submit_text="Make a key",
        form_class=NoteForm,
        icon="vpn_key",
        is_available=lambda row: row.problem_type == IMAGE_TYPE,
    )
    def image_key(self, request: HttpRequest, problem: Problem, form: NoteForm) -> Secret:
        with transaction.atomic():
            own = kept_within(problem.id, self.limit(request))
        words = f"Push the image to {request.get_host()}/{own.id} with this key. It is good for 24 hours."
        if own.id != problem.id:
            words = f"Your contests now use the copy {own.slug}. {words}"
        return Secret(words, tokens.mint_push(actor(request), problem=own.id))

    @dialog_action(
        description="Delete",
        permissions=["judging.add_problem"],
        help_text="Use this for a problem that was made by mistake. It is deleted together with its versions. "
        "A problem that a $contest has used cannot be deleted.",
        form_submit_text="Delete it",
        icon="delete",
        variant=ActionVariant.DANGER,
        redirect_to="changelist",
    )
    def remove(self, request: HttpRequest, problem: Problem, form: ReasonForm) -> str:
        remove_unused(problem, parts=[problem.versions.all(), problem.images.all()])
        return f"{problem.title} was deleted."

    name = column("Problem", lambda row: format_html("<strong>{}</strong>", row.slug), ordering="slug")
    owner = column("Organizer", lambda row: row.organizer)

    @display(description="Type")
    def kind(self, row: Problem) -> SafeString:
        """The word runners declare, and the flag."""
        return format_html("{} {}", html.code(row.problem_type), html.badge("external", "warn") if row.external else "")

    @display(description="Newest version")
    def newest(self, row: Any) -> SafeString:
        """Its number; without one nothing can be judged."""
        return html.badge(f"v{row.last_version}", "off") if row.last_version else html.badge("no version yet", "bad")


@admin.register(ProblemVersion)
class ProblemVersionAdmin(OwnHistoryMixin, ReadOnlyAdmin):
    """Versions, which never change."""

    change_form_template = "operators/problems/version.html"
    list_display: Any = ["name", "size", "made"]
    list_filter: Any = [("problem", SeenSelectFilter)]
    search_fields = ("problem__slug",)
    contest_path = "problem__assignments__round__activity"
    organization_path = "problem__organization"
    ordering = ["-created_at"]
    when_empty = "A version is made on its problem's page, from a package."
    actions_detail = ["verify"]

    def get_queryset(self, request: HttpRequest) -> QuerySet[ProblemVersion]:
        return super().get_queryset(request).select_related("problem", "package", "image")

    name = column("Version", lambda row: format_html("<strong>{}</strong> v{}", row.problem.slug, row.number))
    size = column("Package", lambda row: f"{row.package.size_bytes:,} bytes" if row.package else "none")
    made = column("Made", lambda row: html.moment(row.created_at))

    def get_object_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        """One version: its package by hash, its document, and how its own submissions fared."""
        title = f"{obj.problem.slug} v{obj.number}"
        found = verifications_of(obj)
        sight_of(request).redact_trials(trial for trial, _, _ in found)
        live = any(tone == "busy" for _, tone, _ in found)
        return {"title": title, "version": obj, "props": document(obj.props), "verifications": found, "live": live}

    @dialog_action(
        description="Try the $jury's solutions",
        permissions=["judging.verify_problemversion"],
        help_text="The package's own submissions are judged after all jobs that $teams are waiting for. "
        "Their verdicts are compared with those that the "
        "package expects. They do not affect any score.",
        form_submit_text="Try them",
        form_class=VerifyVersionForm,
        icon="fact_check",
        variant=ActionVariant.PRIMARY,
        is_available=lambda row: row.package_id is not None and row.problem.problem_type in KINDS,
    )
    def verify(self, request: HttpRequest, version: ProblemVersion, form: VerifyVersionForm) -> str:
        with storage():
            statement = statement_of(version)
        wanted = form.get_wanted()
        # Without solutions it is refused, as the dialog has said.
        if statement.solutions:
            wanted = with_own_checks(wanted, statement)
        verification.begin(version.id, by=actor(request), wanted=wanted)
        return "The solutions are being tried: the result is listed below."


def verifications_of(row: ProblemVersion) -> list[tuple[Any, str, str]]:
    """The latest, each with its tone and its summary."""
    latest = list(row.verifications.order_by("-created_at")[:MOST_VERIFICATIONS])
    found = verification.tallies(latest)
    return [(each, TONES[VerificationState(each.state)], found[each.id].summary) for each in latest]

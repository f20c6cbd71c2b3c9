"""Parts of contests, with times and pools of their own where they have any."""

from typing import Any

from django import forms
from django.contrib import admin
from django.http import HttpRequest
from unfold.admin import TabularInline
from unfold.enums import ActionVariant
from unfold.widgets import UnfoldAdminIntegerFieldWidget, UnfoldAdminTextInputWidget

from config.shared.admin import html
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.filters import SeenSelectFilter
from config.shared.admin.forms import NoteForm
from config.shared.admin.merging import InlineForm
from config.shared.admin.options import BaseAdmin
from config.shared.admin.time_fields import LengthField, MomentField
from contests.admin.contest.plain_forms import RoundForm
from contests.admin.runners.pool_fields import PoolFieldsMixin, RetagContestForm, ability
from contests.admin.shared.time_change import TimeChangeForm, switch
from contests.models import Activity, Round, WindowLength
from contests.pools import routing
from contests.schedule import store
from contests.schedule.part_changes import SavePart
from contests.schedule.prepare import ONLY_PART
from contests.schedule.values import KEEP, Change, Keep
from contests.site.wording import worded
from contests.standings.compute import MINUTE, Scoring
from contests.standings.late import ALL, MOST_DAYS, LatePenalty
from contests.visibility.access import Window
from judging.models import Lane
from judging.transactions import remove_unused
from runners.registration import note_pools


class PartForm(TimeChangeForm):
    """A part's name and times. Its `obj` is the part or, for a new one, the contest."""

    title = forms.CharField(label="Name", max_length=200, widget=UnfoldAdminTextInputWidget({"placeholder": "Day 2"}))
    opens_at = MomentField(label="Start", required=False)
    closes_at = MomentField(label="Deadline", required=False, help_text="Empty: the end of the $contest.")
    late_days = forms.IntegerField(
        label="Days for late work",
        required=False,
        min_value=1,
        max_value=MOST_DAYS,
        widget=UnfoldAdminIntegerFieldWidget,
        help_text="Submissions still count for this many days after the deadline, even after the $contest's end. Empty: none.",
    )
    late_percent = forms.IntegerField(
        label="Percent off for each day",
        required=False,
        min_value=0,
        max_value=ALL,
        widget=UnfoldAdminIntegerFieldWidget,
        help_text="With 10, a submission keeps 90% of its points on the first late day, and 80% on the second.",
    )
    late_in_all_parts = switch("Use these terms of late work in all $parts", "$Parts with personal windows take no late work.")
    length = LengthField(
        label="Personal window",
        required=False,
        help_text="Such as 5:00: $teams start their five hours when they like, and see the problems only then. Empty: no windows.",
    )
    offers_counting = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        obj = kwargs["obj"]
        self.part = obj if isinstance(obj, Round) else Round(activity=obj)
        self.shows_stored_values = self.part is obj
        super().__init__(*args, **kwargs)
        if self.part is not obj:
            self.fields.pop("count_late", None)
            self._ask_for_first_title()
        window = WindowLength.objects.filter(round=self.part.id).first()
        self.initial.update(forms.model_to_dict(self.part, self.fields), length=window and window.minutes * MINUTE)
        self.fields["opens_at"].help_text = f"{html.zone_name()}. {worded('Empty: with the $contest.', self.own_contest)}"
        self._offer_late_work()
        self.offer_to_keep_extensions(Round.objects.filter(id=self.part.id), after="closes_at")

    def _offer_late_work(self) -> None:
        """Show the part's terms of late work. A new part starts with those of the last one."""
        parts = self.contest.rounds.select_related("late_period").order_by("position")
        others = parts.exclude(id=self.part.id)
        model = self.part if self.part is self.obj else others.last()
        late = model.late_penalty if model else None
        if late:
            self.initial.update(late_days=late.days, late_percent=late.percent_per_day)
        elif self.contest.scoring == Scoring.ICPC:
            # ICPC rules give no points that could be deducted.
            del self.fields["late_days"], self.fields["late_percent"]
        if "late_days" not in self.fields or not others.exists():
            del self.fields["late_in_all_parts"]

    def clean_title(self) -> str:
        """Stop the second of two operators who add the same part. She can still send the dialog again."""
        title: str = self.cleaned_data["title"]
        shown = self.parts_shown()
        if shown is not None and self.contest.rounds.exclude(id__in=shown).filter(title=title).exists():
            raise forms.ValidationError("Somebody has just added one of this name.")
        return title

    def clean(self) -> dict[str, Any]:
        """Ask for both numbers of late work, or for neither."""
        cleaned_data = self.cleaned_data
        if not {"late_days", "late_percent"} & self.errors.keys():
            if cleaned_data.get("late_days") and cleaned_data.get("late_percent") is None:
                self.add_error("late_percent", "Enter what a late day costs. With 0 it costs nothing.")
            elif cleaned_data.get("late_percent") and not cleaned_data.get("late_days"):
                self.add_error("late_days", "Enter for how many days late work counts, or empty both fields.")
        return super().clean()

    def _late_penalty(self, cleaned_data: dict[str, Any]) -> LatePenalty | Keep | None:
        """Return the terms that were typed. A client that does not know these fields leaves the terms as they are."""
        if "late_days" not in self.fields or "late_days" not in self.data:
            return KEEP
        return LatePenalty(cleaned_data["late_percent"], cleaned_data["late_days"]) if cleaned_data["late_days"] else None

    def _ask_for_first_title(self) -> None:
        """Ask what the first part is called and when it ends, if it has no name of its own and now gets a second beside it."""
        if list(self.contest.rounds.values_list("title", flat=True)) != [ONLY_PART]:
            return
        self.fields["first_title"] = forms.CharField(
            label="What the first part is called",
            required=False,
            initial="Day 1",
            max_length=200,
            widget=UnfoldAdminTextInputWidget,
            help_text=worded("It keeps the existing problems. From now on, both names appear in exports and for $teams.", self.contest),
        )
        if self.contest.rounds.filter(closes_at=None).exists():
            self.fields["first_closes_at"] = MomentField(
                label="Deadline of the first part",
                required=False,
                help_text=worded("Empty: it stays open to the end of the $contest, also during the new $part.", self.contest),
            )
        self.order_fields(["first_title", "first_closes_at", "title"])

    @property
    def contest(self) -> Activity:
        return self.part.activity

    def proposed(self) -> Change | None:
        if self.part is not self.obj:
            return None
        minutes = WindowLength.objects.filter(round=self.part).values_list("minutes", flat=True).first()
        return SavePart(self.part.id, self.part.title, Window(self.part.opens_at, self.part.closes_at), minutes)

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        minutes = cleaned_data["length"] // MINUTE if cleaned_data["length"] else None
        period = Window(cleaned_data["opens_at"], cleaned_data["closes_at"])
        return SavePart(
            self.part.id,
            cleaned_data["title"],
            period,
            minutes,
            first_title=cleaned_data.get("first_title", ""),
            first_end=cleaned_data.get("first_closes_at"),
            late=self._late_penalty(cleaned_data),
            late_in_all_parts=cleaned_data.get("late_in_all_parts", False),
            extensions_stay=cleaned_data.get("extensions_stay", False),
        )


def save_part(form: PartForm) -> str:
    return form.save().message(f"{form.cleaned_data['title']} was saved.")


class RoundInline(TabularInline):
    """A contest's parts. Their times and pools change on each part's own page."""

    model = Round
    form = InlineForm
    fields = ("position", "title", "opens_at", "closes_at")
    readonly_fields = ("opens_at", "closes_at")
    extra = 0
    can_delete = False
    show_change_link = True
    tab = False


@admin.register(Round)
class RoundAdmin(PoolFieldsMixin, BaseAdmin):
    """Parts of contests."""

    form = RoundForm
    list_display: Any = ["name", "opens", "closes", "in_pools"]
    list_filter: Any = [("activity", SeenSelectFilter)]
    list_select_related = ["activity"]
    autocomplete_fields = ["activity"]
    search_fields = ("title", "activity__title", "activity__slug")
    contest_path = "activity"
    fields: Any = ["activity", ("position", "title"), "opens_at", "closes_at", ("pools", "runners")]
    settled = ("activity", "pools")
    when_empty = "A contest has one part unless you add another on its page Problems."
    actions_detail = ["adjust", "retag", "remove"]

    def get_readonly_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        """Leave the times to *Change*, which refuses those that would leave submissions outside."""
        return [*super().get_readonly_fields(request, obj), *(("opens_at", "closes_at") if obj else ())]

    def save_model(self, request: HttpRequest, obj: Any, form: Any, change: Any) -> None:
        """Add a new part by its plan."""
        if change:
            super().save_model(request, obj, form, change)
            return
        store.write_plan(obj.activity, form.plan)
        Round.objects.filter(id=obj.id).update(pools=obj.pools)
        note_pools(obj.pools)

    def is_settled(self, obj: Any) -> bool:
        """Return whether queues were made from this part."""
        return Lane.objects.filter(assignment__round=obj).exists()

    name = column("Part", lambda row: html.named(row.title, below=f"{row.activity.title}, part {row.position}"))
    opens = column("Start", lambda row: html.moment(row.opens_at))
    closes = column("End", lambda row: html.moment(row.closes_at))
    in_pools = column("Pools", lambda row: html.pools(routing.effective_pools(row), note="" if row.pools else "as the contest"))
    runners = column("Judged by", lambda row: ability(Lane.objects.filter(assignment__round=row)) if row.pk else html.NOTHING)

    @dialog_action(
        description="Change",
        permissions=["contests.change_round"],
        help_text="$Teams see it at once. A new length of the window also applies to $teams that have started.",
        form_class=PartForm,
        icon="edit",
    )
    def adjust(self, request: HttpRequest, part: Round, form: PartForm) -> str:
        return save_part(form)

    @dialog_action(
        description="Retag",
        permissions=["contests.retag_round"],
        help_text="Runners of these pools judge this $part, from now on. If you choose no pool, the $part uses the pools of its $contest.",
        form_submit_text="Retag this $part",
        form_class=RetagContestForm,
        icon="sell",
        site_wide=True,
    )
    def retag(self, request: HttpRequest, part: Round, form: RetagContestForm) -> str:
        kept = routing.retag_round(part.id, pools=form.cleaned_data["tags"])
        return f"{part.title} is judged in {', '.join(kept) or 'the pools of its contest'} now."

    @dialog_action(
        description="Delete",
        permissions=["contests.add_round"],
        help_text="For a $part that was made by mistake. A $part with problems cannot be deleted.",
        form_submit_text="Delete it",
        form_class=NoteForm,
        icon="delete",
        variant=ActionVariant.DANGER,
        redirect_to="changelist",
    )
    def remove(self, request: HttpRequest, part: Round, form: NoteForm) -> str:
        remove_unused(part)
        return f"{part.title} was deleted."

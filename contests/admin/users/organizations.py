"""Organizations, and the operators who see one of them only."""

from typing import Any

from django import forms
from django.contrib import admin
from django.http import HttpRequest
from unfold.widgets import UnfoldAdminSelectWidget

from config.shared.admin.filters import SeenSelectFilter
from config.shared.admin.forms import ReasonForm
from config.shared.admin.options import BaseAdmin
from contests.models import Operator, Organization


class OwnerForm(ReasonForm):
    """Ask which organization accounts belong to, and why."""

    organization = forms.ModelChoiceField(
        Organization.objects.all(), label="Organizer", required=False, empty_label="None", widget=UnfoldAdminSelectWidget
    )
    field_order = ("organization", "reason")


@admin.register(Organization)
class OrganizationAdmin(BaseAdmin):
    """The organisers of contests."""

    list_display: Any = ["name", "slug"]
    search_fields = ("name", "slug")
    organization_path = "id"
    when_empty = "An organizer owns contests and problems. One installation may do without."

    def has_add_permission(self, request: HttpRequest) -> bool:
        """Only accounts that see every organization can make one."""
        return self.organization(request) is None and super().has_add_permission(request)

    def has_change_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        """The same."""
        return self.organization(request) is None and super().has_change_permission(request, obj)


@admin.register(Operator)
class OperatorAdmin(BaseAdmin):
    """Operators' accounts that belong to one organization; an account that is not here sees every one."""

    list_display: Any = ["user", "organization"]
    list_filter: Any = [("organization", SeenSelectFilter)]
    list_select_related = ["user", "organization"]
    autocomplete_fields = ["user", "organization"]
    search_fields = ("user__username", "organization__name")
    fields: Any = ["user", "organization"]
    when_empty = "Every operator sees the contests of all organizers. Limit an account to one organizer here."
    can_delete = True

    def get_readonly_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        return ["user"] if obj else []

"""Filters by time, and by a row of another table: an account sees the names of rows that it may see, and no others."""

from datetime import datetime, timedelta
from typing import Any

from django import forms
from django.db.models import QuerySet
from django.http import HttpRequest
from unfold.contrib.filters.admin import AutocompleteSelectFilter, RangeDateTimeFilter
from unfold.contrib.filters.forms import AutocompleteDropdownForm

from config.shared.admin.html import zone_name


class SeenForm(AutocompleteDropdownForm):
    """Unfold's, whose list of rows is every row: an id in the address would be answered with its name."""

    def __init__(self, *, request: Any, name: str, field: Any, model_admin: Any, **more: Any) -> None:
        super().__init__(request=request, name=name, field=field, model_admin=model_admin, **more)
        site, model = model_admin.admin_site, field.remote_field.model
        if site.is_registered(model):
            chosen: Any = self.fields[name]
            chosen.queryset = site.get_model_admin(model).get_queryset(request)


class SeenSelectFilter(AutocompleteSelectFilter):
    """One row, chosen by a search among those that this account may see."""

    form_class = SeenForm


class MomentFilter(RangeDateTimeFilter):
    """Between two moments as the lists show them: in the reader's zone, to the second. A day without a time is the whole day."""

    title: Any

    def __init__(self, *given: Any, **more: Any) -> None:
        super().__init__(*given, **more)
        self.title = f"{self.title}, {zone_name()}"

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        try:
            start, end = self._moment("from", "00:00:00"), self._moment("to", "23:59:59")
        except forms.ValidationError:
            return queryset.none()
        found = queryset.filter(**{f"{self.field_path}__gte": start}) if start else queryset
        return found.filter(**{f"{self.field_path}__lt": end + timedelta(seconds=1)}) if end else found

    def _moment(self, side: str, otherwise: str) -> datetime | None:
        day, time = (self.used_parameters.get(f"{self.field_path}_{side}_{part}") for part in (0, 1))
        return forms.SplitDateTimeField(required=False).clean([day, time or otherwise] if day else [])

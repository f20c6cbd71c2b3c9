"""Rows whose page is one of their contest's."""

from typing import Any

from django.http import HttpRequest, HttpResponse, HttpResponseRedirect

from config.shared.admin.options import BaseAdmin


class JuryPageMixin(BaseAdmin):
    """Rows that are shown on a page of their contest, with `{% acts %}` for the buttons. Their form opens with `?edit`."""

    def get_jury_url(self, obj: Any) -> str:
        """Return the address of a row's page; empty for a row outside any one contest."""
        raise NotImplementedError

    def change_view(self, request: HttpRequest, object_id: str, *args: Any, **kwargs: Any) -> HttpResponse:
        """Redirect to the row's page."""
        wants_form = request.method == "POST" or request.GET.keys() & {"edit", "_popup"}
        if not wants_form and request.user.has_perm(f"{self.opts.app_label}.view_{self.opts.model_name}"):
            row = self.get_object(request, object_id)
            if row and (address := self.get_jury_url(row)):
                return HttpResponseRedirect(address)
        return super().change_view(request, object_id, *args, **kwargs)

    def get_actions_detail(self, request: HttpRequest, object_id: Any) -> list[Any]:
        return []

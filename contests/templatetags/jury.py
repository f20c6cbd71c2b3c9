"""What the jury's templates ask about contests."""

from django import template
from django.conf import settings
from django.http import HttpRequest
from django.urls import reverse
from django.utils.module_loading import import_string

from contests.models import Activity
from contests.registry import CONTEST_MENU

register = template.Library()


@register.filter
def current_contest(request: HttpRequest) -> Activity | None:
    """Return the contest that the side bar shows."""
    # By its name: Unfold loads every template tag while the admin's packages are still being imported.
    return import_string("contests.admin.menu.current_contest")(request)


@register.simple_tag(takes_context=True)
def joining_address(context: template.Context) -> str:
    """Return where teams type a joining code."""
    return str(context["request"].build_absolute_uri(settings.PUBLIC_URL + reverse("join")))


@register.simple_tag
def fresh_marks() -> str:
    """Return the selectors of the marks in the side bar and the top bar, which a page takes from each of its refreshes."""
    routes = {page.route for page in CONTEST_MENU if page.mark}
    return ",".join(f"#mark-{name}" for name in [*sorted(routes), "runners_runner", "health", "alerts"])

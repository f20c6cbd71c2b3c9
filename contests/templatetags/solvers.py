"""Say how many teams have solved a problem."""

from django import template
from django.utils.translation import gettext

register = template.Library()


@register.simple_tag
def solved_it(solvers: int, teams: int, *, is_frozen: object) -> str:
    """Return the sentence. A page has it for each problem, and `blocktranslate` costs several times as much."""
    counts = {"solvers": solvers, "teams": teams}
    if is_frozen:
        return gettext("%(solvers)s of %(teams)s at the freeze") % counts
    return gettext("%(solvers)s of %(teams)s solved it") % counts

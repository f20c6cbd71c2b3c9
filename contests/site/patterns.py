"""Keep `filled` for programs that were written against 0.3.1. The site uses Django's templates."""

import re
from collections.abc import Mapping

from django.template.loader import render_to_string
from django.utils.safestring import SafeString


def filled(template: str, language: str | None, values: Mapping[str, object]) -> SafeString:
    """Render a template without its indentation. `language` must be the active one, or None."""
    given = {name: value for name, value in values.items() if value}
    rendered = render_to_string(template, given)
    return SafeString(re.sub(r"\n[ \n]*", "\n", rendered).strip())

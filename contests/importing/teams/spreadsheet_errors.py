"""Recognise what a spreadsheet writes into a cell whose formula failed."""

import re

# Each language has its own words, but all errors except "not available" end with ! or ?.
ERROR = re.compile(r"#(N/[AD]|NV|N/B|Н/Д|YOK|[¡¿]?[^\W\d_][\w/.]{1,20}[!?])|Err:\d{3}")  # noqa: RUF001


def is_error(cell: str) -> bool:
    """Return True for `#N/A`, `#REF!`, `#NAME?` and their translations."""
    return bool(ERROR.fullmatch(cell.strip()))

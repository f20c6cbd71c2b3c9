"""One matter on the overview that needs a person."""

from dataclasses import dataclass
from datetime import datetime

from django.utils.safestring import SafeString


@dataclass(frozen=True, slots=True)
class Line:
    """One line, red when a team waits because of it. A member of the jury takes it over by the name in `matter`.

    With a `permission` its button opens a dialog instead of a page, and only accounts with that permission have it.
    """

    matter: str
    bold: str
    rest: str | SafeString
    button: str
    address: str
    since: datetime | None = None
    red: bool = True
    icon: str = "error"
    permission: str = ""

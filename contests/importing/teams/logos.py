"""Find the logos of organizations in a contest package, and make small PNG files of them."""

import io
from collections.abc import Mapping
from pathlib import Path

from PIL import Image

from contests.importing.documents import Record, text_of

SIZE = (160, 160)
MAX_PIXELS = 16_000_000


def logo_files(folder: Path | None, organization: Record) -> list[Path]:
    """Return the logos in an organization's folder, the largest first."""
    listed = organization.get("logo")
    names = {text_of(one, "filename") for one in listed if isinstance(one, Mapping)} if isinstance(listed, list) else set()
    found = [path for path in folder.glob("*") if path.name in names or path.name.lower().startswith("logo")] if folder else []
    return sorted(filter(Path.is_file, found), key=lambda path: -path.stat().st_size)


def as_png(path: Path) -> bytes:
    """Return the picture at the size that pages need; nothing if it cannot be read."""
    content = io.BytesIO()
    try:
        with Image.open(path, formats=("PNG", "JPEG", "GIF", "WEBP")) as image:
            if image.width * image.height > MAX_PIXELS:
                return b""
            small = image.convert("RGBA")
            small.thumbnail(SIZE)
            small.save(content, "PNG")
    except Exception:  # the library can raise anything for a damaged file
        return b""
    return content.getvalue()

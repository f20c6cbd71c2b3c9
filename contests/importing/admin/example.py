"""The example problem that the drop zone offers for download."""

import io
import zipfile
from pathlib import Path

from django.http import FileResponse, HttpRequest

from contests.admin.shared.page import contest_page
from contests.site.viewer import Viewer

FOLDER = Path(__file__).parent / "example_problem"
FILE_NAME = "ferry.zip"


@contest_page("contests.view_assignment")
def download(request: HttpRequest, viewer: Viewer) -> FileResponse:
    """Send a small ICPC package, to drop as it is or to start a new problem from."""
    return FileResponse(package(), as_attachment=True, filename=FILE_NAME)


def package() -> io.BytesIO:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for path in sorted(FOLDER.rglob("*")):
            if path.is_file():
                # The solutions are stored as .py.txt, so that Python's tools do not take them for modules of Assize.
                name = path.relative_to(FOLDER).as_posix().removesuffix(".txt")
                archive.writestr(name, path.read_bytes())
    content.seek(0)
    return content

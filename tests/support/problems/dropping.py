"""Small problems as maps of names to contents, and dropping them on a contest's page."""

import gzip
import io
import stat
import tarfile
import zipfile
from contextlib import closing
from pathlib import Path

from django.core.files.uploadedfile import SimpleUploadedFile

from contests.importing.problems import Search, prepare
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import attributes


def problem(title, settings="limits: {time_limit: 2}"):
    tests = {f"data/{kind}/1.{ending}": text for kind in ("sample", "secret") for ending, text in (("in", "1 2\n"), ("ans", "3\n"))}
    return {"problem.yaml": f"name: {title}\n{settings}\n", **tests}


def under(folder, files):
    return {f"{folder}/{name}": content for name, content in files.items()}


def archive(files):
    """A Path in place of a content makes a link."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as written:
        for name, text in files.items():
            if isinstance(text, Path):
                link = zipfile.ZipInfo(name)
                link.external_attr = stat.S_IFLNK << 16
                written.writestr(link, str(text))
            else:
                written.writestr(name, text)
    return content.getvalue()


def tar(files):
    """Return a .tar.gz that is the same each time."""
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as written:
        for name, text in files.items():
            member = tarfile.TarInfo(f"./{name}")
            data = text if isinstance(text, bytes) else text.encode()
            member.size = len(data)
            written.addfile(member, io.BytesIO(data))
    return gzip.compress(content.getvalue(), mtime=0)


def drop(client, contest, **zips):
    """Drop a ZIP for each keyword, agree to its effects, and return the list of problems."""
    files = [SimpleUploadedFile(f"{name}.zip", archive(content)) for name, content in zips.items()]
    return client.post(f"/admin/contest/{contest.slug}/problems/add", {"package": files, "anyway": "on"}, follow=True)


def drop_from_page(client, contest, files, **fields):
    """Drop files, by name and content, as the page does. No task has run when this returns."""
    uploads = [SimpleUploadedFile(name, content) for name, content in files.items()]
    return client.post(f"/admin/contest/{contest.slug}/problems/add", {"package": uploads, "background": "1", **fields}, follow=True)


def confirm(client, contest):
    """Confirm the ticked reading of each drop that asks, import it, and return the list of problems."""
    address = f"/admin/contest/{contest.slug}/problems/"
    page = client.get(address)
    for action in attributes(page, "[data-guesses]", "action"):
        client.post(action, {"candidate": attributes(page, f"[action='{action}'] [checked]", "value")})
    run_tasks()
    return client.get(address)


def finish_import(page):
    """Do the worker's part, once a browser's page shows a drop that waits for it."""
    # The checklist says so too, but already while later files are still being sent.
    page.locator(".az-drop-report, .az-reading").get_by_text("Waiting for its turn").first.wait_for()
    run_tasks()


def prepare_one(source, *, name):
    """Convert and store the only problem of a ZIP."""
    with closing(Search().problems_in(source, name=name)) as found:
        return prepare(next(found))

"""Under `start`, static files have names by their content, and browsers keep them."""

import os
import subprocess
import sys

from django.templatetags.static import static
from django.test import Client

from config.operations.standalone.static_files import collect_if_changed

COLLECT_NOTHING = """
import django
from django.conf import settings
from config.operations.standalone.static_files import collect_if_changed
settings.INSTALLED_APPS = ["django.contrib.staticfiles"]
django.setup()
collect_if_changed()
"""


def test_a_file_gets_a_new_name_when_it_changes_and_its_plain_name_still_answers(settings, tmp_path):
    source = tmp_path / "sources" / "site" / "hall.css"
    source.parent.mkdir(parents=True)
    source.write_text("p { color: red }" * 100)
    settings.STATICFILES_DIRS, settings.STATIC_ROOT = [tmp_path / "sources"], tmp_path / "static"
    settings.STATICFILES_FINDERS = ["django.contrib.staticfiles.finders.FileSystemFinder"]
    settings.STORAGES = settings.STORAGES | {"staticfiles": {"BACKEND": "config.operations.standalone.static_files.Storage"}}
    settings.WHITENOISE_USE_FINDERS = settings.WHITENOISE_AUTOREFRESH = False

    collect_if_changed()
    first, browser = static("site/hall.css"), Client()
    hashed, plain = (browser.head(path, headers={"Accept-Encoding": "gzip"}) for path in (first, "/static/site/hall.css"))

    assert (hashed["Cache-Control"], hashed["Content-Encoding"]) == ("max-age=315360000, public, immutable", "gzip")
    assert plain["Cache-Control"] == "max-age=60, public"

    untouched = tmp_path / "static" / "untouched"
    untouched.touch()
    collect_if_changed()
    assert untouched.exists(), "the same sources are not collected again"

    source.write_text("p { color: blue }")
    collect_if_changed()
    assert static("site/hall.css") != first


def test_collecting_leaves_a_static_folder_of_the_user_alone(settings, tmp_path):
    logo = tmp_path / "static" / "logo.svg"
    logo.parent.mkdir()
    logo.touch()
    env = os.environ | {"DJANGO_SETTINGS_MODULE": "config.settings", "ASSIZE_DATA": str(tmp_path), "ASSIZE_COLLECTS_STATIC": "1"}

    subprocess.run([sys.executable, "-c", COLLECT_NOTHING], cwd=settings.BASE_DIR, env=env, check=True)

    assert logo.exists()
    assert list(tmp_path.glob("*/.sources"))

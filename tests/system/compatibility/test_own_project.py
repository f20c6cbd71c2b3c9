"""A site's own settings, app and script."""

import os
import subprocess
import sys

from config.launcher.launch import PROJECT

FILES = {
    "own_settings.py": """
from config.settings import *
INSTALLED_APPS += ["own.Config"]
""",
    "own/__init__.py": """
from django.apps import AppConfig, apps
from django.contrib.admin import site

class Config(AppConfig):
    name = "own"

    def ready(self):
        site.unregister(apps.get_model("runners.Pool"))
""",
    "own/admin.py": """
from django.contrib import admin
from runners.models import Runner

class OwnPages(type(admin.site.get_model_admin(Runner))):
    pass

admin.site.unregister(Runner)
admin.site.register(Runner, OwnPages)
""",
    "own/management/commands/look.py": """
from django.contrib import admin
from django.core.management import BaseCommand
from runners.models import Pool, Runner

class Command(BaseCommand):
    requires_system_checks = []

    def handle(self, **options):
        print(type(admin.site.get_model_admin(Runner)).__name__, admin.site.is_registered(Pool))
""",
}
SCRIPT = """
import django
django.setup()
from django.contrib import admin
from runners.models import Runner

first = admin.site.is_registered(Runner), len(admin.site._registry), len(admin.site.urls[0])
import config.urls
print(first[0], first == (True, len(admin.site._registry), len(admin.site.urls[0])))
"""


def python(*arguments, **variables):
    command = [sys.executable, *arguments]
    return subprocess.check_output(command, cwd=PROJECT, env=os.environ | variables, text=True).split()


def test_a_script_finds_the_whole_admin_after_setup():
    assert python("-c", SCRIPT, DJANGO_SETTINGS_MODULE="config.settings") == ["True", "True"]


def test_an_own_app_changes_the_admin_under_our_command_line(tmp_path):
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)

    said = python("-m", "config", "look", DJANGO_SETTINGS_MODULE="own_settings", PYTHONPATH=str(tmp_path))

    assert said == ["OwnPages", "False"]

"""The compilers that the site distributes to its runners. `contests/features/toolchains/` builds them."""

import re
import secrets
from collections.abc import Iterable

from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.db.models import Q
from django.db.models.functions import Now

from judging.models.problems import StoredFile
from runners.models import Architecture

PART_OF_LANGUAGE = re.compile(r"bz2|ctypes|gzip|lzma|sqlite3|ssl|zlib|java\..*")
"""Runners list these among their libraries, because a slim installation lacks them. A toolchain does not list them."""


def lost_libraries(offered: Iterable[str], *, kept: Iterable[str]) -> list[str]:
    """Return the names of a runner's libraries that a toolchain's lack. Both may have versions, as "numpy 2.5.4" has."""
    lost = {library.partition(" ")[0] for library in offered} - {library.partition(" ")[0] for library in kept}
    return sorted(name for name in lost if name and not PART_OF_LANGUAGE.fullmatch(name))


def new_key() -> str:
    """Return a random key. A counter would give an old key again after a restore."""
    return secrets.token_hex(4)


class ToolchainQuerySet(models.QuerySet["Toolchain"]):
    def ready(self) -> ToolchainQuerySet:
        """Return those that runners can fetch, the newest first."""
        return self.exclude(ready_at=None).order_by("-ready_at")


class Toolchain(models.Model):
    """A compiler with its libraries, which is the same on every runner. It never changes once it is ready.

    `versions` and `libraries` are by leading language: {"python3": "3.15+KEY"} and {"python3": ["numpy 2.5.4"]}.
    """

    key = models.CharField(primary_key=True, max_length=8, default=new_key, editable=False)
    title = models.CharField(max_length=100)
    packages = ArrayField(models.TextField(), default=list, help_text="What was asked of conda-forge. Empty for an upload.")
    versions = models.JSONField(default=dict)
    libraries = models.JSONField(default=dict)
    progress = models.TextField(default="", help_text="What the server is doing to build it.")
    failure = models.TextField(default="", help_text="Why it could not be built.")
    created_at = models.DateTimeField(db_default=Now(), editable=False)
    ready_at = models.DateTimeField(null=True, editable=False)

    objects = ToolchainQuerySet.as_manager()

    class Meta:
        default_permissions = ("add", "delete", "view")
        ordering = ["-created_at"]
        constraints = [models.CheckConstraint(name="toolchain_key_is_hex", condition=Q(key__regex=r"^[0-9a-f]{8}$"))]

    def __str__(self) -> str:
        return self.title

    @property
    def state(self) -> str:
        if self.ready_at:
            return "ready"
        return "failed" if self.failure else "building"


class ToolchainArchive(models.Model):
    """A toolchain's files for one architecture. The stored file has the archive's SHA-256 and size."""

    toolchain = models.ForeignKey(Toolchain, on_delete=models.CASCADE, related_name="archives", db_index=False)
    architecture = models.CharField(max_length=32, choices=Architecture.choices)
    file = models.ForeignKey(StoredFile, on_delete=models.PROTECT, related_name="+")
    unpacked_bytes = models.PositiveBigIntegerField(default=0)
    packages = ArrayField(models.TextField(), default=list, help_text="Its exact packages, of which a lost file is made again.")

    class Meta:
        default_permissions = ()
        ordering = ["-architecture"]
        constraints = [models.UniqueConstraint(name="toolchain_archive_once", fields=["toolchain", "architecture"])]

    def __str__(self) -> str:
        return f"{self.toolchain_id} for {self.architecture}"

"""The app's step after a restore. Every command imports this, so keep it light."""

from config.shared.registry import AFTER_RESTORE
from judging.files.blobs import has_content
from judging.models import ToolchainArchive
lazy from contests.features.toolchains.building import repair


def repair_lost_archives() -> str:
    """A daily backup has no archives in it, and may have been copied without them."""
    archives = ToolchainArchive.objects.exclude(toolchain__ready_at=None).select_related("file", "toolchain")
    return "\n".join(repair(archive) for archive in archives if not has_content(archive.file))


AFTER_RESTORE.add(repair_lost_archives)

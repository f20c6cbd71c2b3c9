"""The calls by which an approved runner learns of the site's toolchains, and fetches their archives."""

from http import HTTPStatus

from django.http import HttpResponseBase
from drf_spectacular.utils import extend_schema, extend_schema_serializer
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response

from contests.features.toolchains.building import repair
from judging.api.base import ProtocolViewSet
from judging.api.fields import Sha256
from judging.api.files import DOWNLOAD, sent
from judging.errors import NotFound, Refusal
from judging.files.blobs import is_whole
from judging.files.presence import require_storage
from judging.models import Toolchain, ToolchainArchive
from judging.transactions import let_go


class ArchiveLost(Refusal, code="toolchain.lost", status=HTTPStatus.CONFLICT):
    """The server lacks this archive."""


class ToolchainArchiveSerializer(serializers.Serializer):
    """A toolchain's files for one architecture."""

    architecture = serializers.CharField()
    sha256 = Sha256(source="file.sha256")
    sizeBytes = serializers.IntegerField(source="file.size_bytes")
    unpackedBytes = serializers.IntegerField(source="unpacked_bytes")


class ReadyToolchainSerializer(serializers.Serializer):
    """A toolchain, with its version for each language."""

    key = serializers.CharField()
    versions = serializers.DictField(child=serializers.CharField())
    archives = ToolchainArchiveSerializer(many=True)


@extend_schema_serializer(many=False)
class ReadyToolchainListSerializer(serializers.Serializer):
    """All toolchains that are ready. One that is missing here has been deleted."""

    toolchains = ReadyToolchainSerializer(many=True)


class RunnerToolchainViewSet(ProtocolViewSet):
    """The compilers that the site distributes."""

    lookup_url_kwarg = "sha256"
    lookup_value_converter = "slug"

    @extend_schema(operation_id="listToolchains", responses=ReadyToolchainListSerializer)
    def list(self, request: Request) -> Response:
        """List the site's toolchains, the newest first."""
        ready = Toolchain.objects.ready().prefetch_related("archives__file")
        return Response(ReadyToolchainListSerializer({"toolchains": ready}).data)

    @extend_schema(operation_id="downloadToolchain", responses=DOWNLOAD | {409: None})
    def retrieve(self, request: Request, sha256: str) -> HttpResponseBase:
        """Send one of the listed archives."""
        of_ready = ToolchainArchive.objects.exclude(toolchain__ready_at=None)
        archive = of_ready.filter(file__sha256=sha256).select_related("file", "toolchain").first()
        if archive is None:
            raise NotFound
        require_storage()
        let_go()
        if not is_whole(archive.file):
            raise ArchiveLost(repair(archive))
        return sent(request, archive.file)

"""The operators' calls that add, list and delete toolchains."""

from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.contrib.admin.models import ADDITION, DELETION
from drf_spectacular.utils import extend_schema, extend_schema_serializer
from rest_framework import serializers
from rest_framework.parsers import MultiPartParser
from rest_framework.request import Request
from rest_framework.response import Response

from contests.features.toolchains import managing
from contests.features.toolchains.runners_api import ToolchainArchiveSerializer
from judging.api.base import PeopleViewSet
from judging.api.documents import Document
from judging.api.fields import Instant
from judging.api.parsers import PeoplesParser
from judging.api.permissions import IsOperatorOfSite
from judging.api.strict import StrictSerializer
from judging.errors import NotFound
from judging.models import Toolchain
from runners.models import Architecture


class NewToolchainSerializer(StrictSerializer):
    """With only a `language`, its usual toolchain. An archive needs `version`, and a multipart body."""

    language = serializers.CharField(max_length=64)
    packages = serializers.ListField(
        child=serializers.CharField(max_length=200),
        required=False,
        max_length=managing.MOST_PACKAGES,
        help_text="Of conda-forge, the compiler first.",
    )
    version = serializers.CharField(required=False, max_length=40)
    x86_64 = serializers.FileField(required=False)
    aarch64 = serializers.FileField(required=False)


class ToolchainDocument(Document):
    """A compiler that the site gives to its runners. `versions` and `libraries` are by language."""

    key = serializers.CharField()
    title = serializers.CharField()
    state = serializers.CharField(help_text="`building`, `ready` or `failed`.")
    progress = serializers.CharField()
    failure = serializers.CharField()
    packages = serializers.ListField(child=serializers.CharField())
    versions = serializers.DictField(child=serializers.CharField())
    libraries = serializers.DictField(child=serializers.ListField(child=serializers.CharField()))
    archives = ToolchainArchiveSerializer(many=True)
    createdAt = Instant(source="created_at")
    readyAt = Instant(source="ready_at")


@extend_schema_serializer(many=False)
class ToolchainList(Document):
    """All toolchains. There are too few for pages."""

    toolchains = ToolchainDocument(many=True)


class ToolchainViewSet(PeopleViewSet):
    """The compilers that the site gives to its runners."""

    permission_classes = [IsOperatorOfSite]
    serializer_class = NewToolchainSerializer
    parser_classes = [PeoplesParser, MultiPartParser]
    queryset = Toolchain.objects.prefetch_related("archives__file")
    lookup_url_kwarg = "toolchain"
    lookup_value_converter = "slug"
    pagination_class = None
    filter_backends = ()

    def check_permissions(self, request: Request) -> None:
        verb = {"create": "add", "destroy": "delete"}.get(self.action, "view")
        self.required_permission = f"judging.{verb}_toolchain"
        super().check_permissions(request)

    def contests_in(self, answer: Any) -> list[UUID]:
        return []

    @extend_schema(operation_id="toolchains_list", responses=ToolchainList)
    def list(self, request: Request) -> Response:
        """All of them, the newest first."""
        return Response(ToolchainList({"toolchains": self.get_queryset()}).data)

    @extend_schema(responses=ToolchainDocument)
    def retrieve(self, request: Request, toolchain: str) -> Response:
        """One of them, with the progress of its building."""
        found = self.get_queryset().filter(key=toolchain).first()
        if found is None:
            raise NotFound
        return Response(ToolchainDocument(found).data)

    @extend_schema(responses={202: ToolchainDocument})
    def create(self, request: Request) -> Response:
        """Begin to build a toolchain in the background."""
        said = self.validated(request.data)
        archives = {name: said.pop(name) for name in Architecture.values if name in said}
        toolchain = managing.add(**said, archives=archives)
        self.note(toolchain, "Added.", ADDITION)
        location = {"Location": f"/api/v1/toolchains/{toolchain.key}"}
        return Response(ToolchainDocument(toolchain).data, status=HTTPStatus.ACCEPTED, headers=location)

    @extend_schema(responses={204: None, 409: None})
    def destroy(self, request: Request, toolchain: str) -> Response:
        """Delete a toolchain that no contest uses."""
        self.note(managing.delete(toolchain), "Deleted.", DELETION)
        return Response(status=HTTPStatus.NO_CONTENT)

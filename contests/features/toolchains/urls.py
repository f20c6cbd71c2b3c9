"""The addresses of the toolchains' calls."""

from django.urls import include, path

from contests.features.toolchains.api import ToolchainViewSet
from contests.features.toolchains.runners_api import RunnerToolchainViewSet
from judging.api.base import Router

router = Router()
router.register("runner/toolchains", RunnerToolchainViewSet, basename="runner-toolchain")
router.register("toolchains", ToolchainViewSet, basename="toolchain")

urlpatterns = [path("api/v1/", include(router.urls))]

"""The addresses at which runners get and give second opinions."""

from django.urls import include, path

from contests.features.opinions.api import OpinionViewSet
from judging.api.base import Router

router = Router()
router.register("runner/opinions", OpinionViewSet, basename="runner-opinion")

urlpatterns = [path("api/v1/", include(router.urls))]

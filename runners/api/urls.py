"""The addresses of runners below /api/v1/, for operators."""

from judging.api.base import Router
from runners.api.pools import PoolViewSet
from runners.api.views import FleetViewSet, RunnerViewSet

router = Router()
router.register("runners", RunnerViewSet, basename="runner")
router.register("fleets", FleetViewSet, basename="fleet")
router.register("pools", PoolViewSet, basename="pool")

urlpatterns = router.urls

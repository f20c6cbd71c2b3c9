"""The addresses of runners below /api/v1/, for operators."""

from judging.api.base import Router
from runners.api.views import RunnerViewSet

router = Router()
router.register("runners", RunnerViewSet, basename="runner")

urlpatterns = router.urls

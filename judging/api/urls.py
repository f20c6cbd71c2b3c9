"""The addresses of judging below /api/v1/."""

from judging.api.base import Router
from judging.api.files import FileViewSet
from judging.api.health import HealthViewSet
from judging.api.identity import IdentityViewSet
from judging.api.jobs import JobViewSet
from judging.api.operators import AttemptViewSet, MaintenanceViewSet
from judging.api.queue import AlertViewSet, QueuedJobViewSet
from judging.api.registration import HandshakeViewSet, PresenceViewSet

router = Router()
# For runners. Django tries addresses in turn, so the most frequent are first.
router.register("runner/jobs", JobViewSet, basename="runner-job")
router.register("runner/files", FileViewSet, basename="runner-file")
router.register("runner", PresenceViewSet, basename="presence")
router.register("runner", HandshakeViewSet, basename="handshake")
router.register("health", HealthViewSet, basename="health")
# For people.
router.register("identity", IdentityViewSet, basename="identity")
router.register("submissions", AttemptViewSet, basename="attempt")
router.register("jobs", QueuedJobViewSet, basename="job")
router.register("alerts", AlertViewSet, basename="alert")
router.register("maintenance", MaintenanceViewSet, basename="maintenance")

urlpatterns = router.urls

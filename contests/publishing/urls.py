"""The addresses of final results and of the ceremony."""

from django.urls import include, path

from contests.publishing.admin import ceremony
from contests.publishing.api import PublicationViewSet
from contests.publishing.site import proof, results
from judging.api.base import Router

router = Router()
router.register("activities/<slug:slug>/publications", PublicationViewSet, basename="publication")

OF_A_CONTEST = [
    path("/results", results.page, name="results"),
    path("/results/results.json", proof.document, name="results_document"),
    path("/results/ledger.jsonl", proof.ledger, name="results_ledger"),
    path("/results/check.pyz", proof.checker_file, name="results_checker"),
]
OF_THE_JURY = [
    path("<slug:slug>/ceremony/", ceremony.page, name="jury_ceremony"),
    path("<slug:slug>/ceremony/reveal", ceremony.reveal, name="jury_ceremony_reveal"),
]

urlpatterns = [
    path("contests/<slug:slug>", include(OF_A_CONTEST)),
    path("admin/contest/", include(OF_THE_JURY)),
    path("api/v1/", include(router.urls)),
]

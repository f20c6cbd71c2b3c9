"""The addresses beside the channel itself, which is no HTTP: packages to pull, and jobs for operators."""

from django.urls import path, register_converter
from django.urls.converters import StringConverter

from judging.channel import jobs, oci


class Reference(StringConverter):
    """The name of a manifest or a blob: a digest, or for a manifest a tag."""

    regex = "[0-9A-Za-z_.:+-]+"


register_converter(Reference, "reference")
urlpatterns = [
    path("v0/projects/<str:named>/jobs/<str:job>", jobs.ProjectJobViewSet.as_view({"get": "retrieve"})),
    path("v2/", oci.api),
    path("v2/token", oci.token),
    path("v2/<str:problem>/manifests/<reference:reference>", oci.manifests),
    path("v2/<str:problem>/blobs/uploads/", oci.uploads),
    path("v2/<str:problem>/blobs/uploads/<str:upload>", oci.uploads),
    path("v2/<str:problem>/blobs/<reference:digest>", oci.blobs),
]

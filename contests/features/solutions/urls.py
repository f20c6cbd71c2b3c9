"""The address of a model solution."""

from django.urls import include, path

from contests.features.solutions import views

OF_A_CONTEST = [
    path("/problems/<slug:letter>/solution", views.page, name="model_solution"),
]

urlpatterns = [
    path("contests/<slug:slug>", include(OF_A_CONTEST)),
]

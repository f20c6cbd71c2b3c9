"""The addresses of practice for any account."""

from django.urls import path

from contests.features.practice import views

urlpatterns = [
    path("practice", views.listed, name="practice_problems"),
    path("contests/<slug:slug>/problems/<slug:letter>/practise", views.begin, name="begin_practice"),
]

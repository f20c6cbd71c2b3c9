"""The features of contests. Each is an app, and this list is all that the rest of Assize knows of them."""

FEATURES = [
    "contests.features.solutions",
    "contests.features.clarifications",
    "contests.features.comments",
    "contests.features.gradebook",
    "contests.features.runs",
    "contests.features.onsite",
    "contests.features.similarity",
    "contests.features.colleagues",
    "contests.features.writing",
    "contests.importing",
    "contests.features.practice",
    "contests.publishing",
    "contests.features.contest_api",
    "contests.features.shadow",
    "contests.features.webhooks",
    "contests.features.opinions",
    "contests.features.toolchains",
]
"""Panels at one place of a page stand in this order."""

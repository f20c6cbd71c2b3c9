"""Django's registration of the feature."""

from config.shared.apps import FeatureConfig


class ContestApiConfig(FeatureConfig):
    """The ICPC's Contest API, and the contest package that is made of its documents."""

    name = "contests.features.contest_api"
    is_lazy = True
    needs = ("contests.features.clarifications", "contests.importing", "contests.publishing")

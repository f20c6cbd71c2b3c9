"""Django's registration of the runners app."""

from config.shared.apps import OurConfig


class RunnersConfig(OurConfig):
    """The runners app."""

    name = "runners"
    is_lazy = True

"""A receiver that is told of all contests."""

import pytest

from tests.support.services.webhooks import receiving


@pytest.fixture
def receiver(cup, settings):
    settings.WEBHOOKS_ALLOW_PRIVATE = True
    with receiving() as receiver:
        receiver.register()
        yield receiver

"""Send a form again that has just been saved, as after a lost answer."""

from django.core.files.uploadedfile import SimpleUploadedFile

from judging.admin.sent_once import SAVED_ALREADY
from tests.support.pages.open_forms import posted
from tests.support.pages.reading import words


def send_again(client, address: str, values: dict[str, object]):
    """Check that it is turned away before its view runs, and return the answer."""
    for value in values.values():
        if isinstance(value, SimpleUploadedFile):
            value.seek(0)
    again = client.post(address, posted(values))
    assert again.status_code == 422, f"{address} was saved twice"
    assert SAVED_ALREADY in words(again), address
    return again

"""Let a question before a change fail its test, unless the test expects it.

Most tests post only a dialog's own fields, because they are about what the change does. Such a test passes `confirms=True` if the
change must ask, and the client then says yes. With `may_ask=True`, the test gets the first answer, whatever that is.
"""

from django.test import Client

from tests.support.pages.reading import texts

OWN_ANSWERS = {"form_token", "form_key", "confirm", "anyway"}
"""A post with one of these fields deals with the question itself."""

_post_once = Client.post


def post_and_confirm(client, path, data=None, *args, confirms=False, may_ask=False, **options):
    answer = _post_once(client, path, data, *args, **options)
    fields = data or {}
    if may_ask or not isinstance(fields, dict) or OWN_ANSWERS & fields.keys():
        return answer
    is_asked = hasattr(getattr(answer, "wsgi_request", None), "question")
    if not confirms:
        assert not is_asked, f"{path} asks an unexpected question: {texts(answer, '#effects li, #consequences p')}"
        return answer
    assert is_asked, f"{path} asks no question."
    for value in fields.values():
        for one in value if isinstance(value, list) else [value]:
            if hasattr(one, "seek"):
                one.seek(0)
    return _post_once(client, path, fields | {"anyway": "on"}, *args, **options)

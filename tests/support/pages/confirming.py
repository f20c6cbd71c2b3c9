"""Let the test client say yes to the question about a change's effects, as an operator would.

Most tests post only a dialog's own fields, because they are about what the change does.
A test of the question itself sends the whole form with `OpenForm`, or passes `confirms=False`.
"""

from django.test import Client

OWN_ANSWERS = {"form_token", "form_key", "confirm", "anyway", "seen"}
"""A post with one of these fields deals with the question itself."""

_post_once = Client.post


def post_and_confirm(client, path, data=None, *args, confirms=True, **options):
    answer = _post_once(client, path, data, *args, **options)
    is_asked = hasattr(getattr(answer, "wsgi_request", None), "question")
    fields = data or {}
    if not (confirms and is_asked and isinstance(fields, dict)) or OWN_ANSWERS & fields.keys():
        return answer
    for value in fields.values():
        for one in value if isinstance(value, list) else [value]:
            if hasattr(one, "seek"):
                one.seek(0)
    return _post_once(client, path, fields | {"anyway": "on"}, *args, **options)

"""Give the cookies of the site's own HTTPS other names than those of plain HTTP.

Browsers send a host's cookies to all of its ports. With the same names, a login over HTTPS would
replace one over HTTP, and whoever can change plain HTTP could put a session into the browser.
The application sees only Django's usual names.
"""

from django.conf import settings

from config.operations.server.wsgi_request import Message, Scope, Send

PREFIX = b"__Secure-"
"""A browser takes a cookie with such a name only over HTTPS."""


def with_usual_names(scope: Scope) -> Scope:
    """Return the request without the login of plain HTTP, and without the prefix on its own cookies."""
    others = [header for header in scope["headers"] if header[0] != b"cookie"]
    sent = b";".join(value for name, value in scope["headers"] if name == b"cookie")
    of_login = (settings.SESSION_COOKIE_NAME, settings.CSRF_COOKIE_NAME)
    plain, own = [], []
    for cookie in map(bytes.strip, sent.split(b";")):
        name = cookie.partition(b"=")[0].decode("latin-1").strip()
        if cookie.startswith(PREFIX):
            own.append(cookie.removeprefix(PREFIX))
        elif name not in of_login:
            plain.append(cookie)
    # Of two cookies with one name, Django takes the last.
    return {**scope, "headers": [*others, (b"cookie", b"; ".join(plain + own))]}


def with_own_names(send: Send) -> Send:
    """Return a `send` that adds the prefix and `Secure` to each cookie that an answer sets."""

    async def sending(message: Message) -> None:
        if message["type"] == "http.response.start":
            message = {**message, "headers": [_secured(*header) for header in message["headers"]]}
        await send(message)

    return sending


def _secured(name: bytes, value: bytes) -> tuple[bytes, bytes]:
    if name.lower() != b"set-cookie":
        return name, value
    return name, PREFIX + value.strip().replace(b"; Secure", b"") + b"; Secure"

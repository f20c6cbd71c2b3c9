"""Programs that call the API with a token."""

from itertools import count

from django.contrib.auth.models import User
from django.test import Client

from judging.api.tokens import add_token

_numbers = count(1)


def program_of(user: User, **terms) -> Client:
    """Return a client without cookies. Its `token` is the row."""
    token, secret = add_token(user, name=terms.pop("name", f"script {next(_numbers)}"), **terms)
    client = showing(secret)
    client.token = token
    return client


def showing(secret: str) -> Client:
    return Client(headers={"Authorization": f"Bearer {secret}"})


def post(client: Client, path: str, **members):
    return client.post(f"/api/v1/{path}", members, content_type="application/json")

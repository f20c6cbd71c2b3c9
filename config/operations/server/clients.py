"""Find the account or runner of a request before Django sees it, for the limits of long transfers."""

from django.conf import settings
from django.contrib.auth import get_user
from django.contrib.auth.models import User
from django.contrib.sessions.middleware import SessionMiddleware
from django.http import HttpRequest, HttpResponse

from config.db_backend.call import limited
from config.operations.server.transfers import Client
from config.operations.server.wsgi_request import Environ
from config.shared.accounts.login import account_of_session
from config.shared.registry import UPLOADERS
from config.wsgi import Request
from judging.api.authentication import api_token_of, bearer_text, shows_api_token, standing
from judging.channel.tokens import pull_of, push_of
from judging.errors import Unauthenticated
from judging.files.multipart import FRAME_BYTES
from judging.transactions import one_read
from runners.agent.rules.sizes import max_package_bytes
from runners.models import RunnerState

sessions = SessionMiddleware(lambda _: HttpResponse())


def client_of(environ: Environ) -> Client | None:
    """Return the runner or account that a request comes from; None without good credentials.

    Raises StorageBusy, StorageUnavailable.
    """
    request = Request(environ)
    with limited(settings.DATABASE_CALL_SECONDS), one_read():
        if request.path_info.startswith("/api/v1/runner/"):
            return _runner(request)
        if request.path_info.startswith("/v2/"):
            return _registry(bearer_text(request.META))
        for uploader in UPLOADERS:
            if request.path_info.startswith(uploader.prefixes):
                sender = uploader.identify(request)
                return Client(*sender, uploader.advice) if sender else None
        return _account(request)


def _registry(token: str) -> Client | None:
    """Return the runner that pulls, or the author who pushes a judge image."""
    if (pull := pull_of(token)) is not None:
        return Client(f"runner:{pull.runner}", 0)
    push = push_of(token)
    return Client(push.account, settings.LIMITS.image_bytes) if push else None


def _runner(request: HttpRequest) -> Client | None:
    who = standing(request).who
    if who is None or who.runner.state != RunnerState.APPROVED:
        return None
    return Client(f"runner:{who.runner.id}", settings.LIMITS.upload_bytes + FRAME_BYTES)


def _account(request: HttpRequest) -> Client | None:
    """Return the account of a token or cookie. Operators upload packages and judge images, everybody else programs."""
    is_of_api = request.path_info.startswith("/api/v1/") and shows_api_token(request.META)
    user = _of_token(request) if is_of_api else _of_session(request)
    if user is None:
        return None
    limits = settings.LIMITS
    most = max(limits.image_bytes, max_package_bytes()) if user.is_staff else limits.submission_bytes
    return Client(f"user:{user.pk}", most + FRAME_BYTES)


def _of_token(request: HttpRequest) -> User | None:
    """The view tells what is wrong with a token."""
    try:
        token = api_token_of(request)
    except Unauthenticated:
        return None
    return None if token.is_read_only else token.user


def _of_session(request: HttpRequest) -> User | None:
    if settings.SESSION_COOKIE_NAME not in request.COOKIES:
        return None
    sessions.process_request(request)
    user = get_user(request)
    if not isinstance(user, User) or not account_of_session(user, request).is_active:
        return None
    return user

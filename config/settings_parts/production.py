"""Name at once all that a production site lacks, and the switch for development."""

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.templatetags.static import static

from config.launcher.launch import COMMAND

COLLECT_STATIC = f"Run `{COMMAND} collectstatic`. Without it, every page fails."
USE_PROXY = "Put a proxy with HTTPS in front, and set ASSIZE_PROXIES. Pages redirect to HTTPS."
ADD_SECOND_FACTOR = f"Run `{COMMAND} operator_otp NAME` for each operator. The login needs a code."


def require(*, secret_key: str, hosts: list[str]) -> None:
    """Raise ImproperlyConfigured unless both are set."""
    steps = []
    if not secret_key:
        steps.append("Set ASSIZE_SECRET_KEY to at least 50 random characters.")
    if not hosts:
        steps.append("Set ASSIZE_HOSTS to the names this site is reached by, separated by commas.")
    if steps:
        raise ImproperlyConfigured(advice([*steps, COLLECT_STATIC, USE_PROXY, ADD_SECOND_FACTOR]))


def advice(steps: list[str]) -> str:
    lines = [
        "DATABASE_URL makes this a production site. For development, set ASSIZE_DEBUG=1.",
        "For production:",
        *(f"- {step}" for step in steps),
    ]
    return "\n".join(lines)


def missing_steps() -> list[str]:
    """Return what stands between `runserver` and the admin. For development that is nothing."""
    steps = []
    if lacks_static_files():
        steps.append(COLLECT_STATIC)
    if settings.SECURE_SSL_REDIRECT and not settings.PROXIES:
        steps.append(USE_PROXY)
    if steps and settings.OPERATOR_2FA:
        steps.append(ADD_SECOND_FACTOR)
    return steps


def lacks_static_files() -> bool:
    try:
        static("site/site.js")
    except ValueError:
        return True
    return False

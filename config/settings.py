"""Django's settings. Each variable is read once, beside its reason: here, or by the feature that owns it.

A *development* machine is one that says so (ASSIZE_DEBUG, ASSIZE_DEMO, a test run) or runs on the embedded database;
everything else is production, where nothing is guessed and everything is locked.
"""

import contextlib
import json
import math
import os
import re
import secrets
import warnings
from datetime import timedelta
from logging import getLevelNamesMapping
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.utils.csp import CSP
from psycopg import ProgrammingError
from psycopg.conninfo import conninfo_to_dict

from config.admin_site import theme
from config.features import FEATURES
from config.launcher import launch
from config.settings_parts import account_settings, logging, production
from config.shared.environment import channel_max_bytes, env, limits_from_environment, number, switch
from judging.rules.limits import Limits

BASE_DIR = launch.PROJECT
COMMAND = launch.COMMAND

# ASSIZE_ENV_FILE: a file of further variables, by default the checkout's .env. Commands and servers have read it by now.
launch.read_env_file()

# ASSIZE_DATA: database, files and the development secret; move it when the project's folder is read-only or on NFS.
DATA_DIR = launch.data_folder()

# ASSIZE_DEMO: the try-out with its published passwords and a banner on every page. ASSIZE_DEBUG: pages with tracebacks.
# ASSIZE_TESTING is set by tests/conftest.py alone.
DEMO = switch("ASSIZE_DEMO")
TESTING = switch("ASSIZE_TESTING")
DEBUG = switch("ASSIZE_DEBUG") and not TESTING

# DATABASE_URL: a real server, as libpq reads it. Without one manage.py runs the embedded server and says so here.
DATABASE_URL = env.str("DATABASE_URL", "")
EMBEDDED = not DATABASE_URL or switch("ASSIZE_EMBEDDED")
PRODUCTION = not (DEBUG or DEMO or TESTING or EMBEDDED)

# ASSIZE_OTHER_BACKUPS: the operator backs up in another way, so no alert asks for a backup.
OTHER_BACKUPS = switch("ASSIZE_OTHER_BACKUPS")
# `start` runs a real site on the embedded database, and only it sets this variable.
_IS_REAL_SITE = PRODUCTION or bool(env.str("ASSIZE_COLLECTS_STATIC", ""))
EXPECTS_BACKUPS = _IS_REAL_SITE and not OTHER_BACKUPS


def _development_secret() -> str:
    """The key of this machine, made at its first start: sessions outlive restarts and no key is ever published."""
    file = DATA_DIR / "secret"
    try:
        return file.read_text()
    except FileNotFoundError:
        DATA_DIR.mkdir(parents=True, exist_ok=True)
    draft = DATA_DIR / f"secret-{os.getpid()}"
    draft.touch(mode=0o600)
    draft.write_text(secrets.token_urlsafe(50))
    with contextlib.suppress(FileExistsError):
        os.link(draft, file)  # unlike a rename, a link fails if the file exists, so that all processes agree
    draft.unlink()
    return file.read_text()


# ASSIZE_SECRET_KEY signs sessions. Every web process needs the same one, so production must be given it. django-environ would take
# a key that begins with $ for the name of another variable.
SECRET_KEY = os.environ.get("ASSIZE_SECRET_KEY", "")
# ASSIZE_HOSTS: the names this site is reached by, comma-separated.
ALLOWED_HOSTS = env.list("ASSIZE_HOSTS", cast=str.strip, default=[])
if PRODUCTION:
    production.require(secret_key=SECRET_KEY, hosts=ALLOWED_HOSTS)
SECRET_KEY = SECRET_KEY or _development_secret()
ALLOWED_HOSTS = ALLOWED_HOSTS or ["*"]

# The apps, from the admin's look (which must precede the admin) to ours.
INSTALLED_APPS = [
    "unfold.apps.BasicAppConfig",
    "unfold.contrib.filters",
    "unfold.contrib.forms",
    "config.admin_site.apps.OperatorsConfig",
    "django.contrib.contenttypes",
    "django.contrib.sessions",
    "django.contrib.messages",
    "django.contrib.humanize",
    "django.contrib.postgres",
    "rest_framework",
    "drf_spectacular",
    "drf_spectacular_sidecar",
    "django_otp",
    "django_otp.plugins.otp_totp",
    "django_otp.plugins.otp_static",
    "django_structlog",
    # The first to have a command or a template gives it: contests' audit and prune know more than the queue's.
    *FEATURES,
    "contests",
    "judging",
    "runners",
    "config",
    "config.operations.backup",
    # After contests, whose createsuperuser and changepassword know when two logins are the same.
    "django.contrib.auth",
    # After config, whose runserver takes the place of this one's.
    "django.contrib.staticfiles",
]

# For the calls of runners, health checks and metrics (config/operations/handlers.py). The middleware for people would cost a claim
# a third of its time, and answer a stray cookie with another one.
RUNNER_MIDDLEWARE = ["judging.api.errors.ProblemDetails"]

MIDDLEWARE = [
    # Under /api/v1 the errors of other middleware become problem documents too.
    "judging.api.errors.ProblemDetails",
    "django.middleware.security.SecurityMiddleware",
    "whitenoise.middleware.WhiteNoiseMiddleware",
    "django_structlog.middlewares.RequestMiddleware",
    "config.shared.pages.caching.CachePolicy",
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.middleware.locale.LocaleMiddleware",
    "django.middleware.common.CommonMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "django_otp.middleware.OTPMiddleware",
    "config.shared.accounts.login.LoginPolicy",
    "django.contrib.messages.middleware.MessageMiddleware",
    "config.admin_site.site.MessagesForPages",
    "django.middleware.clickjacking.XFrameOptionsMiddleware",
    "django.middleware.csp.ContentSecurityPolicyMiddleware",
    "config.admin_site.site.AdminContentSecurity",
    "config.admin_site.time_zone.PersonsTimeZone",
    "config.shared.pages.refusals.RefusalPages",
]

ROOT_URLCONF = "config.urls"
WSGI_APPLICATION = "config.wsgi.application"
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"

TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "DIRS": [BASE_DIR / "templates"],
        "APP_DIRS": True,
        "OPTIONS": {
            "context_processors": [
                "django.template.context_processors.request",
                "django.contrib.auth.context_processors.auth",
                "django.contrib.messages.context_processors.messages",
                "config.shared.pages.blanks.blank_token",
            ],
        },
    },
]

# A slash more or less must never redirect: the runner protocol forbids redirects.
APPEND_SLASH = False

LANGUAGE_CODE = "en"
USE_I18N = True
LANGUAGES = [("en", "English"), ("es", "Español"), ("pt", "Português"), ("de", "Deutsch")]
LOCALE_PATHS = [BASE_DIR / "contests" / "locale"]
USE_TZ = True
TIME_ZONE = "UTC"


# ASSIZE_DB_CALL_MS: how long a program's call may wait for the database, for locks and answers together, before it is answered
# 503. An operator's page may wait so long for each lock.
# ASSIZE_DB_LOCK_MS and ASSIZE_DB_POOL_WAIT (seconds) limit the wait for a lock and for a connection; the default makes room for them.
_longest_wait_ms = max(5_000, number("ASSIZE_DB_LOCK_MS", 0) * 100 // 95, number("ASSIZE_DB_POOL_WAIT", 0) * 1000)
DATABASE_CALL_SECONDS = number("ASSIZE_DB_CALL_MS", _longest_wait_ms) / 1000
# ASSIZE_DB_STATEMENT_MS: how long any other statement may take. 0: without limit, as a long migration may need.
_statement_ms = number("ASSIZE_DB_STATEMENT_MS", 30_000)
# By then the server has answered, if only that the statement was ended. A server that has not is gone.
DATABASE_ANSWER_SECONDS = _statement_ms / 1000 + 5 if _statement_ms else math.inf
DATABASE_TIMEOUTS_MS = {
    "lock_timeout": number("ASSIZE_DB_LOCK_MS", int(DATABASE_CALL_SECONDS * 950)),
    "statement_timeout": _statement_ms,
    "idle_in_transaction_session_timeout": number("ASSIZE_DB_IDLE_MS", 30_000),
}


def _pool() -> dict[str, Any] | bool:
    """ASSIZE_DB_POOL_MIN and ASSIZE_DB_POOL_MAX: the connections of a process; a maximum of 0 turns the pool off.

    All processes together must stay below the server's max_connections. Tests have none: each of their threads owns
    its connection, and the test database could not be dropped under a pool.
    """
    most = number("ASSIZE_DB_POOL_MAX", 0 if TESTING else 16)
    if most == 0:
        return False
    least, wait = number("ASSIZE_DB_POOL_MIN", 2), number("ASSIZE_DB_POOL_WAIT", 0) or DATABASE_CALL_SECONDS
    # Each failed connection doubles the pool's pause before the next: after a long outage it would be away for as long
    # again. One that gave up begins anew with the next request.
    return {"min_size": min(least, most), "max_size": most, "num_workers": 1, "timeout": wait, "reconnect_timeout": 2}


def _session() -> str:
    """Return what the server is told for each session. A pooler in transaction mode takes no session options: there they belong
    on the role (ALTER ROLE … SET).

    A transaction that a stalled process left open is ended after ASSIZE_DB_IDLE_MS. A lock is given up a little before the whole call:
    then the server itself refuses, and the connection is kept.

    READ COMMITTED is required: after waiting for a row lock, a statement must see what was committed meanwhile.

    JIT is off, because it compiles a statement again for each run. That can take a hundred times as long as the run.
    """
    if switch("ASSIZE_DB_POOLER"):
        return ""
    timeouts = [f"-c {name}={value}" for name, value in DATABASE_TIMEOUTS_MS.items()]
    return " ".join([*timeouts, r"-c default_transaction_isolation=read\ committed", "-c jit=off"])


# What libpq does not do by itself: give up a machine that went silent instead of refusing. The kernel asks after two idle seconds,
# and takes five seconds without a word for the end.
_SILENCE: dict[str, Any] = {
    "connect_timeout": 2,
    "tcp_user_timeout": 5000,
    "keepalives_idle": 2,
    "keepalives_interval": 1,
    "keepalives_count": 3,
}


def _address(name: str, url: str) -> dict[str, Any]:
    """Return the members of the libpq URL in this variable, and what we add unless it says otherwise. Raises ImproperlyConfigured."""
    try:
        given = {name: value for name, value in conninfo_to_dict(url).items() if value is not None}
    except ProgrammingError as error:
        raise ImproperlyConfigured(f"{name} is no address of a PostgreSQL database: {str(error).strip()}.") from None
    # Of several servers only the primary can do our work; the others are its standbys.
    several = {"target_session_attrs": "read-write"} if "," in str(given.get("host", "")) else {}
    return _SILENCE | several | given


def _database(url: str) -> dict[str, Any]:
    """Return Django's description of a libpq URL; members that Django does not know go to libpq as they are."""
    given = _address("DATABASE_URL", url)
    return {
        "ENGINE": "config.db_backend",
        "NAME": given.pop("dbname", "assize"),
        "USER": given.pop("user", ""),
        "PASSWORD": given.pop("password", ""),
        "HOST": given.pop("host", ""),
        "PORT": str(given.pop("port", "")),
        # The pool keeps connections; a second life in Django's threads would hold them back from it.
        "CONN_MAX_AGE": 0,
        # The engine tests a connection before it is lent, and without a round trip: PostgreSQL may have restarted.
        "CONN_HEALTH_CHECKS": False,
        # ASSIZE_DB_POOLER: a pooler in transaction mode stands between, where a server-side cursor loses its session.
        "DISABLE_SERVER_SIDE_CURSORS": switch("ASSIZE_DB_POOLER"),
        "OPTIONS": {
            "pool": _pool(),
            "application_name": "assize",
            # What every call of a runner asks is parsed once a connection (config.shared.database); any number allows it, 5 is
            # psycopg's own. A pooler in transaction mode lends another server connection each time, which knows nothing of it.
            "prepare_threshold": None if switch("ASSIZE_DB_POOLER") else 5,
            "options": " ".join([_session(), str(given.pop("options", ""))]).strip(),
            **given,
        },
        # ASSIZE_TEST_DATABASE is chosen by tests/conftest.py, so that runs side by side do not share one.
        "TEST": {"NAME": env.str("ASSIZE_TEST_DATABASE", None)},
    }


# Without an address (a command that needs no database) the name of the missing variable is what an error will show.
DATABASES = {"default": _database(DATABASE_URL or "host=/DATABASE_URL-is-not-set dbname=assize")}

# DATABASE_LISTEN_URL: the server itself, for LISTEN, when DATABASE_URL leads to a pooler in transaction mode.
_listen = env.str("DATABASE_LISTEN_URL", "")
DATABASE_LISTEN = _address("DATABASE_LISTEN_URL", _listen) if _listen else {}

# Sessions store this path. The module is importable without the app.
AUTHENTICATION_BACKENDS = ["contests.login.NameAndPassword"]
AUTH_PASSWORD_VALIDATORS = [
    {"NAME": f"django.contrib.auth.password_validation.{name}"}
    for name in (
        "UserAttributeSimilarityValidator",
        "MinimumLengthValidator",
        "CommonPasswordValidator",
        "NumericPasswordValidator",
    )
]
# The first release kept passwords with PBKDF2. Each is hashed anew at its next login.
PASSWORD_HASHERS = ["config.shared.accounts.passwords.PasswordHasher", "django.contrib.auth.hashers.PBKDF2PasswordHasher"]

# A login leads here when its `next` is missing or names another site.
LOGIN_REDIRECT_URL = "admin:index"

# ASSIZE_OPERATOR_2FA: operators must show a second factor. Off where the password is published anyway.
OPERATOR_2FA = switch("ASSIZE_OPERATOR_2FA", default=PRODUCTION)
OTP_TOTP_ISSUER = "Assize"
OTP_ADMIN_HIDE_SENSITIVE_DATA = True
# ASSIZE_OPERATOR_SESSION_HOURS: an operator stays logged in for a shift, not for a fortnight.
OPERATOR_SESSION = timedelta(hours=number("ASSIZE_OPERATOR_SESSION_HOURS", 12))

# ASSIZE_PUBLISH_PROVED: final results are published only when an audit that was equal has seen the last judgement.
PUBLISH_PROVED = switch("ASSIZE_PUBLISH_PROVED", default=True)

# ASSIZE_PROXIES: how many reverse proxies add to X-Forwarded-For or write it anew (config.operations.server.client_address). Their
# X-Forwarded-Proto is believed too; with 0, it is ignored.
PROXIES = number("ASSIZE_PROXIES", 0)
if PROXIES:
    SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")

IN_MEMORY = "django.core.cache.backends.locmem.LocMemCache"
# What is counted about callers, by each process for itself: handshakes, and wrong passwords. Django's default of 300 entries
# would let three hundred addresses make it forget.
CACHES = {
    "default": {"BACKEND": IN_MEMORY, "OPTIONS": {"MAX_ENTRIES": 100_000}},
    # Apart, so that what `{% cache %}` keeps never pushes out a count of wrong passwords.
    "template_fragments": {"BACKEND": IN_MEMORY, "LOCATION": "fragments", "OPTIONS": {"MAX_ENTRIES": 10_000}},
}

LOGIN_URL = "login"
SESSION_ENGINE = "config.shared.accounts.sessions"
SESSION_COOKIE_SECURE = PRODUCTION
SESSION_COOKIE_SAMESITE = "Lax"
CSRF_COOKIE_SECURE = PRODUCTION
CSRF_COOKIE_SAMESITE = "Lax"
CSRF_FAILURE_VIEW = "config.shared.pages.refusals.outdated"
# ASSIZE_ORIGINS: where forms may come from when a proxy hides the real scheme or port, such as https://judge.example.
CSRF_TRUSTED_ORIGINS = env.list("ASSIZE_ORIGINS", cast=str.strip, default=[])
X_FRAME_OPTIONS = "DENY"
# No page loads, embeds or sends anything elsewhere, or is shown inside another site's page.
SECURE_CSP = {
    "default-src": [CSP.SELF],
    "object-src": [CSP.NONE],
    "base-uri": [CSP.NONE],
    "form-action": [CSP.SELF],
    "frame-ancestors": [CSP.NONE],
}
SECURE_REFERRER_POLICY = "same-origin"
# ASSIZE_SSL_REDIRECT: pages go to https; programs are never redirected, a proxy refuses them http.
SECURE_SSL_REDIRECT = switch("ASSIZE_SSL_REDIRECT", default=PRODUCTION)
SECURE_REDIRECT_EXEMPT = [r"^api/", r"^v0/", r"^v2/"]
# Only `start --lan` sets this variable: the port on which the site also speaks HTTPS, with its own certificate.
HTTPS_PORT = number("ASSIZE_OWN_HTTPS_PORT", 0)
# ASSIZE_HSTS_SECONDS: how long a browser insists on https. 0 while trying out, since it cannot be taken back.
SECURE_HSTS_SECONDS = number("ASSIZE_HSTS_SECONDS", 31_536_000 if PRODUCTION else 0)
# This site cannot know if the domain's other hosts speak https too, so it does not promise it for them.
SILENCED_SYSTEM_CHECKS = ["security.W005", "security.W021"]


def _file_storage() -> dict[str, Any]:
    """ASSIZE_S3_*: keep files in a bucket instead of the data folder. Without keys, boto would search the network for some."""
    options = {"URL": "endpoint_url", "BUCKET": "bucket_name", "ACCESS_KEY": "access_key", "SECRET_KEY": "secret_key"}
    given = {option: os.environ.get(f"ASSIZE_S3_{name}", "").strip() for name, option in options.items()}
    # The demo and the tests delete files that their own database does not name.
    if DEMO or TESTING or not any(given.values()):
        return {"BACKEND": "django.core.files.storage.FileSystemStorage", "OPTIONS": {"location": DATA_DIR / "files"}}
    if missing := [f"ASSIZE_S3_{name}" for name, option in options.items() if not given[option]]:
        raise ImproperlyConfigured(f"To keep files in S3, also set {', '.join(missing)}.")
    if not given["endpoint_url"].startswith(("http://", "https://")):
        raise ImproperlyConfigured("ASSIZE_S3_URL must begin with https:// or http://.")
    given["region_name"] = env.str("ASSIZE_S3_REGION", "") or "us-east-1"
    return {"BACKEND": "judging.files.s3.BucketStorage", "OPTIONS": given | {"session_profile": None, "security_token": None}}


STATIC_URL = "static/"
# Names by content need a collectstatic. An installation runs it, and so does `start`, which sets ASSIZE_COLLECTS_STATIC.
# Elsewhere files are served from where they lie.
if PRODUCTION:
    STATIC_ROOT = (BASE_DIR if launch.IN_CHECKOUT else DATA_DIR) / "staticfiles"
    _static = "whitenoise.storage.CompressedManifestStaticFilesStorage"
elif switch("ASSIZE_COLLECTS_STATIC"):
    # `start` empties this folder. The data folder can be any of the user's, so a usual name such as "static" would be unsafe.
    STATIC_ROOT = DATA_DIR / "collected-static"
    _static = "config.operations.standalone.static_files.Storage"
else:
    _static = ""
STORAGES: dict[str, Any] = {
    "default": _file_storage(),
    "staticfiles": {"BACKEND": _static or "django.contrib.staticfiles.storage.StaticFilesStorage"},
}
# Bodies that arrive wait here until they are whole. The system's own folder for such files is often in memory.
FILE_UPLOAD_TEMP_DIR = DATA_DIR
if not PRODUCTION and not DATA_DIR.is_dir():
    SILENCED_SYSTEM_CHECKS += ["files.E001"]  # `check` needs no site, and makes no folder
WHITENOISE_USE_FINDERS = not _static
WHITENOISE_AUTOREFRESH = not _static

# ASSIZE_HANDSHAKES_A_MINUTE: calls of each kind that need no credentials, from one address: registrations of runners, their
# challenges and tokens, and logins that cost a look at a password. A hall of runners that come back together after a power
# cut may share an address, and so may all its contestants; what this stops is a loop.
HANDSHAKES_A_MINUTE = number("ASSIZE_HANDSHAKES_A_MINUTE", 1000)
_handshakes = None if TESTING else f"{HANDSHAKES_A_MINUTE}/min"
# Closed unless a view opens itself; the runner surface and the human one each name their own authentication.
REST_FRAMEWORK: dict[str, Any] = {
    "DEFAULT_AUTHENTICATION_CLASSES": [],
    "DEFAULT_PERMISSION_CLASSES": ["rest_framework.permissions.IsAuthenticated"],
    "DEFAULT_RENDERER_CLASSES": ["rest_framework.renderers.JSONRenderer"],
    "DEFAULT_PARSER_CLASSES": ["rest_framework.parsers.JSONParser"],
    "DEFAULT_SCHEMA_CLASS": "judging.api.schema.Schema",
    "EXCEPTION_HANDLER": "judging.api.errors.answer",
    "DEFAULT_THROTTLE_RATES": dict.fromkeys(("register", "challenge", "token"), _handshakes),
    "TEST_REQUEST_DEFAULT_FORMAT": "json",
    # Throttles count by the client's address, which is REMOTE_ADDR by now.
    "NUM_PROXIES": 0,
}
SPECTACULAR_SETTINGS: dict[str, Any] = {
    "TITLE": "Assize",
    "VERSION": "1",
    "DESCRIPTION": "What runners and other programs say to Assize. Every error is a problem document (RFC 9457) with a stable `code`.",
    "SERVE_INCLUDE_SCHEMA": False,
    "COMPONENT_SPLIT_REQUEST": True,
    # A member that a method gives may be absent.
    "COMPONENT_NO_READ_ONLY_REQUIRED": True,
    # From the sidecar, not from a CDN: contest halls have no internet.
    "SWAGGER_UI_DIST": "SIDECAR",
    "SWAGGER_UI_FAVICON_HREF": "SIDECAR",
    "REDOC_DIST": "SIDECAR",
    "ENUM_NAME_OVERRIDES": {"Works": ["ok"]},
}

UNFOLD: dict[str, Any] = theme.UNFOLD

# ASSIZE_LOG_LEVEL: a level's name.
LOGGING_CONFIG = "logging.config.dictConfig"
_level = env.str("ASSIZE_LOG_LEVEL", "INFO" if PRODUCTION or DEMO else "WARNING")
if _level not in getLevelNamesMapping():
    raise ImproperlyConfigured(f"ASSIZE_LOG_LEVEL must be one of {', '.join(getLevelNamesMapping())}; not {_level!r}.")
LOGGING = logging.configure(level=_level, machine_readable=PRODUCTION)
# Successful requests are not logged: runners send thousands a minute.
DJANGO_STRUCTLOG_STATUS_START_LOG_LEVEL = 10
DJANGO_STRUCTLOG_STATUS_2XX_LOG_LEVEL = 10
DJANGO_STRUCTLOG_STATUS_4XX_LOG_LEVEL = 20
# Reading the user for a log line would cost the session's query.
DJANGO_STRUCTLOG_USER_ID_FIELD = None
# The address it logs is REMOTE_ADDR too. It would look for one in a dozen headers that the client can write.
IPWARE_META_PRECEDENCE_ORDER = ("REMOTE_ADDR",)


# ASSIZE_JSON_BODY_BYTES: the longest JSON body a program may send; a report carries a document of 256 KiB, often escaped.
JSON_BODY_BYTES = number("ASSIZE_JSON_BODY_BYTES", 4 * 1024 * 1024)


# How long a page waits for a statement's conversion before it says that one is under way.
STATEMENT_WAIT_SECONDS = 300 if TESTING else 2
# A server starts its worker for background tasks after this time, or at its first task. Most servers of tests never need one.
WORKER_DELAY_SECONDS = None if TESTING else 3
# ASSIZE_OWN_WORKER: off where `assize work` runs in another container, so that no task can use up the server's memory.
OWN_WORKER = switch("ASSIZE_OWN_WORKER", default=True)
# ASSIZE_TICKER_SECONDS: how often each server process sweeps for expired leases; 0 leaves it to cron alone.
TICKER_SECONDS = number("ASSIZE_TICKER_SECONDS", 5)
# ASSIZE_FOR_RUNNERS: the proxy sends this server only the runners' calls, so it reads no scoreboards at its start.
FOR_RUNNERS = switch("ASSIZE_FOR_RUNNERS")
# ASSIZE_THREADS_<NAME>: the threads of a server process, each holding at most one connection while it works. None of them
# ever waits for a client. Submissions get as many again as `pages`. While all of ASSIZE_DB_POOL_MAX are in use, a thread waits.
SERVER_THREADS = {
    name: number(f"ASSIZE_THREADS_{name.upper()}", default)
    for name, default in {"calls": 7, "again": 3, "files": 4, "pages": 3, "logins": 2}.items()
}

# ASSIZE_CHANNEL_KEY_PREFIX: what keys of the runner channel begin with. Existing clients insist on this one.
CHANNEL_KEY_PREFIX = env.str("ASSIZE_CHANNEL_KEY_PREFIX", "bencher_runner_")
# ASSIZE_CHANNEL_MAX_BYTES: the longest message there, and so the most output a run can deliver. Long ones wait on the disk.
CHANNEL_MAX_BYTES = channel_max_bytes()
# ASSIZE_METRICS_TOKEN: the bearer token for /metrics, which is off without one.
METRICS_TOKEN = os.environ.get("ASSIZE_METRICS_TOKEN", "").strip()
# ASSIZE_ALERT_URLS: where alerts go, as addresses of Apprise. An address can hold commas, so only one before a scheme separates.
_alert_urls = os.environ.get("ASSIZE_ALERT_URLS", "").strip(", \t\r\n")
ALERT_URLS = re.split(r"[\s,]+(?=[A-Za-z][A-Za-z0-9+.-]*://)", _alert_urls) if _alert_urls else []
# ASSIZE_PING_URL: an address that the site calls each minute while it can judge, for a service that notices when it stops.
PING_URL = os.environ.get("ASSIZE_PING_URL", "").strip()
if PING_URL and not PING_URL.startswith(("http://", "https://")):
    raise ImproperlyConfigured("ASSIZE_PING_URL must begin with https:// or http://.")
# ASSIZE_SECOND_OPINIONS: idle runners judge again what others have judged.
SECOND_OPINIONS = switch("ASSIZE_SECOND_OPINIONS", default=True)
# ASSIZE_WEBHOOKS_ALLOW_PRIVATE: webhooks can lead to this machine and to private networks.
WEBHOOKS_ALLOW_PRIVATE = switch("ASSIZE_WEBHOOKS_ALLOW_PRIVATE")
# ASSIZE_PUBLIC_URL: how runners and teams reach this server, such as https://judge.example; else what each request says.
PUBLIC_URL = env.str("ASSIZE_PUBLIC_URL", "").rstrip("/")
# Trust forms from that address, also behind a proxy.
# A browser names it in lower case, and without the usual port.
# With an own HTTPS there is no proxy, and a page of plain HTTP must not act with an operator's session.
_origin = re.match(r"(https?)://[^/?#]+", PUBLIC_URL.lower())
if _origin and not HTTPS_PORT:
    CSRF_TRUSTED_ORIGINS.append(_origin[0].removesuffix(":443" if _origin[1] == "https" else ":80"))

# ASSIZE_MAIL_URL and ASSIZE_MAIL_FROM: the server and the sender of links that reset a password.
_mail = account_settings.mail_server()
globals().update(_mail)
SENDS_MAIL = bool(_mail)
PASSWORD_RESET_TIMEOUT = 3600
# ASSIZE_OPENID_ISSUER, ASSIZE_OPENID_CLIENT_ID, ASSIZE_OPENID_CLIENT_SECRET, and ASSIZE_OPENID_NAME for the login's button.
OPENID = account_settings.openid_provider()


def _releases() -> dict[str, dict[str, str]]:
    """ASSIZE_RUNNER_RELEASES: the runner program each architecture should run, as JSON; those who run another are offered it.

    {"x86_64": {"version": "1.2.3", "url": "https://…", "checksum": "SHA-256 in hex"}}
    """
    try:
        given = json.loads(env.str("ASSIZE_RUNNER_RELEASES", "") or "{}")
        return {str(arch): {name: str(release[name]) for name in ("version", "url", "checksum")} for arch, release in given.items()}
    except (ValueError, TypeError, KeyError, AttributeError) as error:
        raise ImproperlyConfigured(f"ASSIZE_RUNNER_RELEASES cannot be read: {error!r}") from error


RUNNER_RELEASES = _releases()


def _limits() -> Limits:
    """The judging core's numbers, each from ASSIZE_<NAME>, or ASSIZE_<NAME>_SECONDS for a length
    of time: ASSIZE_LEASE_MIN_SECONDS, ASSIZE_UPLOAD_BYTES. The defaults are the published ones; a contest needs none."""
    given = limits_from_environment(Limits)
    columns = {"tag_length": Limits().tag_length, "verdict_length": Limits().verdict_length, "deliveries": 2**15 - 1}
    for name, most in columns.items():
        if given[name] > most:
            warnings.warn(f"ASSIZE_{name.upper()} is taken as {most}: the database holds no more.", stacklevel=1)
            given[name] = most
    if given["deliveries"] == 0:
        warnings.warn("ASSIZE_DELIVERIES is ignored: a job needs at least one lease.", stacklevel=1)
        del given["deliveries"]
    return Limits(**given)


LIMITS = _limits()
if not timedelta(seconds=1) <= LIMITS.heartbeat <= timedelta(seconds=900):
    raise ImproperlyConfigured("ASSIZE_HEARTBEAT_SECONDS must be 1 to 900.")

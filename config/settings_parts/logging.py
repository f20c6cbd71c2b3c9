"""How the site logs: structlog over the standard library's logging, one line an event on standard error."""

import re
from collections.abc import Mapping
from typing import Any

import structlog

RESET_TOKEN = re.compile(r"(/account/reset/[^/]+/|/invitation/)[^/?]+")


def _without_reset_token(_logger: object, _method: str, event: dict[str, Any]) -> dict[str, Any]:
    """The address of a mailed link or an invitation opens an account until the link is used."""
    if isinstance(request := event.get("request"), str):
        event["request"] = RESET_TOKEN.sub(r"\1...", request)
    return event


# In this order: what was bound to the request, then when and how grave.
ENRICH: list[Any] = [
    structlog.contextvars.merge_contextvars,
    _without_reset_token,
    structlog.stdlib.add_logger_name,
    structlog.stdlib.add_log_level,
    structlog.processors.TimeStamper(fmt="iso", utc=True),
    structlog.processors.StackInfoRenderer(),
]


def configure(*, level: str, machine_readable: bool) -> Mapping[str, Any]:
    """Set structlog up and return Django's LOGGING: JSON for collectors, or aligned text for people."""
    structlog.configure(
        processors=[
            structlog.stdlib.filter_by_level,
            *ENRICH,
            structlog.stdlib.ProcessorFormatter.wrap_for_formatter,
        ],
        logger_factory=structlog.stdlib.LoggerFactory(),
        wrapper_class=structlog.stdlib.BoundLogger,
        cache_logger_on_first_use=True,
    )
    library_level = "WARNING" if level == "INFO" else level
    # At a terminal, runserver prints a line for each request, as in any Django project.
    runserver: dict[str, Any] = {"handlers": ["requests"], "propagate": False, "level": "INFO"}
    if machine_readable:
        runserver = {"handlers": [], "propagate": True, "level": level}
    return {
        "version": 1,
        "disable_existing_loggers": False,
        "formatters": {
            "line": _formatter(machine_readable=machine_readable),
            "request": {"()": "django.utils.log.ServerFormatter", "format": "[%(server_time)s] %(message)s"},
        },
        "handlers": {
            "stderr": {"class": "logging.StreamHandler", "formatter": "line"},
            "requests": {"class": "logging.StreamHandler", "formatter": "request"},
        },
        "root": {"handlers": ["stderr"], "level": level},
        "loggers": {
            # Django's own handlers would print everything a second time.
            "django": {"handlers": [], "propagate": True, "level": level},
            "django.server": runserver,
            # A waiting runner's 4xx is its own business, already logged with its code.
            "django.request": {"level": "ERROR"},
            # It reports its own setup and each deferred task, which cron would mail.
            "procrastinate": {"level": library_level},
            # Its warnings quote topics and paths, which are secrets. We log `alert_not_sent` instead.
            "apprise": {"level": "CRITICAL"},
        },
    }


def _formatter(*, machine_readable: bool) -> Mapping[str, Any]:
    renderers: list[Any]
    if machine_readable:
        renderers = [structlog.processors.format_exc_info, structlog.processors.JSONRenderer()]
    else:
        # Plain tracebacks: the renderer's own would print the locals too, bearer tokens among them.
        renderers = [structlog.dev.ConsoleRenderer(colors=False, exception_formatter=structlog.dev.plain_traceback)]
    return {
        "()": structlog.stdlib.ProcessorFormatter,
        "foreign_pre_chain": [*ENRICH, structlog.stdlib.ExtraAdder()],
        "processors": [structlog.stdlib.ProcessorFormatter.remove_processors_meta, *renderers],
    }

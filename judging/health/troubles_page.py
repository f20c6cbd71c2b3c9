"""Find the section of docs/operate/troubles.md that explains an alert."""

PAGE = "operate/troubles.html"
KINDS_BY_SECTION = {
    "submissions-wait": ("contest", "languages", "stuck", "slow", "holding"),
    "a-runner-takes-no-work": ("pending", "silent", "unwell", "compiler", "shortage", "shared-key", "fleet"),
    "judging-is-paused": ("paused", "maintenance", "external_off"),
    "a-problem-cannot-be-judged-or-run": ("no_limit", "no_tests", "trouble", "package"),
    "jobs-fail": ("failing", "problem", "overtime", "late", "given-up"),
    "verdicts-are-wrong-or-vary": ("verdicts", "unequal"),
    "the-server-is-in-trouble": ("server", "database", "disk", "storage", "worker", "backup"),
    "the-reaper-has-stopped": ("reaper", "overdue"),
    "the-audit-warns": ("audit",),
    "alerts-do-not-arrive": ("receiver",),
    "a-webhook-fails": ("webhook-unsent", "webhook-failing", "webhook-missed", "webhook-paused"),
}


def section_for(kind: str) -> str:
    """Return an address relative to the manual. A feature's own kind gets the whole page."""
    for section, kinds in KINDS_BY_SECTION.items():
        if kind in kinds:
            return f"{PAGE}#{section}"
    return PAGE

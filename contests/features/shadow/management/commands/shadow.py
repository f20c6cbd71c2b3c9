"""`manage.py shadow SLUG SOURCE`: follow another contest system and judge its submissions again."""

import getpass
import os
import sys
from argparse import ArgumentParser
from contextlib import suppress
from pathlib import Path
from typing import Any

import httpx
from django.core.management.base import BaseCommand, CommandError
from django.urls import reverse

from contests.features.shadow import follow, recorded
from contests.features.shadow.errors import CannotFollow
from contests.features.shadow.live import LivePrimary
from contests.features.shadow.mirror import left_out, warnings_of
from contests.models import Activity, Shadow
from judging.text import many
from runners.agent.client import tls
from runners.agent.client.proxies import route_to
from runners.agent.errors import Unavailable
from runners.agent.rules.language_table import find_language

PASSWORD_VARIABLE = "ASSIZE_PRIMARY_PASSWORD"


class Command(BaseCommand):
    """Can be stopped at any moment. Started again, it goes on where it was."""

    help = "Follow another contest system, the primary. The contest here needs its problems, and gets its times, teams and submissions."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("slug", help="the short name of the contest here")
        either = parser.add_mutually_exclusive_group(required=True)
        either.add_argument("source", nargs="?", help="an address that ends in /contests/ID, a contest package or a saved event feed")
        either.add_argument("--stop", action="store_true", help="stop shadowing, so that teams can submit here")
        parser.add_argument("--user", help=f"the login at the primary; its password is in {PASSWORD_VARIABLE}, or is asked for")
        parser.add_argument("--language", action="append", default=[], metavar="THEIRS=OURS", help="map a language, such as cxx=cpp20")
        parser.add_argument("--once", action="store_true", help="read what the primary has now, then end")

    def handle(self, *, slug: str, source: str, stop: bool, user: str | None, language: list[str], once: bool, **_: Any) -> None:
        contest = Activity.objects.filter(slug=slug).first()
        if contest is None:
            raise CommandError(f"There is no contest {slug!r}. Make it first, and give it the primary's problems.")
        if stop:
            Shadow.objects.filter(activity=contest).update(is_active=False)
            self.stdout.write(f"{contest.title} follows no primary now.")
            return
        try:
            with suppress(KeyboardInterrupt):
                self._follow(contest, source, dict(map(_language, language)), user=user, once=once)
        except CannotFollow as error:
            raise CommandError(str(error)) from error
        finally:
            Shadow.objects.filter(activity=contest, heard_at=None).delete()  # a wrong address must not keep teams out
        self._summarize(contest)

    def _follow(self, contest: Activity, source: str, languages: dict[str, str], *, user: str | None, once: bool) -> None:
        if source.lower().startswith(("http://", "https://")):
            login = (user, _password()) if user else None
            with httpx.Client(auth=login, verify=tls.context(), proxy=_proxy_for(source), trust_env=False) as client:
                primary = LivePrimary(source, client)
                shadow = follow.begin(contest, primary.address, languages)
                self.stdout.write(f"Following {primary.address}. The jury's page is Shadow.")
                follow.LiveFollower(shadow, primary, self.stderr.write, once=once).run()
        else:
            with recorded.opened(Path(source)) as package:
                events = package.events()
                follow.replay(follow.begin(contest, Path(source).resolve().name, languages), events, package.files_of)

    def _summarize(self, contest: Activity) -> None:
        if shadow := Shadow.objects.filter(activity=contest).first():
            for warning in filter(None, [*warnings_of(shadow), left_out(shadow)]):
                self.stderr.write(warning)
            theirs = shadow.mirror.filter(type="submissions", data__isnull=False)
            taken = f"{theirs.exclude(submission=None).count()} of {many(theirs.count(), 'submission')} taken"
            self.stdout.write(f"{taken}. The differences are at {reverse('jury_shadow', args=[contest.slug])}")


def _language(pair: str) -> tuple[str, str]:
    theirs, _, ours = pair.rpartition("=")
    if not theirs or not find_language(ours):
        raise CommandError(f"--language {pair}: give the primary's id and one of our languages, such as cxx=cpp20.")
    return theirs, ours


def _proxy_for(source: str) -> str | None:
    try:
        return route_to(source).proxy
    except httpx.InvalidURL:
        return None  # LivePrimary refuses the address
    except Unavailable as error:
        raise CommandError(f"Cannot reach the primary: {error.reason}. Remedy: {error.remedy}.") from error


def _password() -> str:
    if password := os.environ.get(PASSWORD_VARIABLE):
        return password
    if not sys.stdin.isatty():
        raise CommandError(f"Put the primary's password into {PASSWORD_VARIABLE}.")
    return getpass.getpass("The primary's password: ")

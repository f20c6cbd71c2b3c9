"""`manage.py token`: make, list or revoke an account's API tokens."""

from typing import Any

from django.contrib.auth.models import User
from django.core.management.base import BaseCommand, CommandError, CommandParser
from django.db import connection

from config.shared.contests import contests
from judging.api import tokens
from judging.errors import Refusal
from judging.models.tokens import revoke_tokens


class Command(BaseCommand):
    """Asks for no password: a person who can run this could read the database anyway."""

    help = "Make, list or revoke an account's API tokens. The last line of `add` is the token."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("action", choices=["add", "list", "revoke"], help="what to do")
        parser.add_argument("login", metavar="LOGIN", help="the account that the token acts for")
        parser.add_argument("--name", help="with add and revoke: the token's name")
        parser.add_argument(
            "--days",
            type=int,
            metavar="N",
            help=f"with add: until it expires (default: {tokens.USUAL_DAYS})",
        )
        parser.add_argument("--read-only", action="store_true", help="with add: it changes nothing")
        parser.add_argument("--contest", metavar="SLUG", help="with add: it opens only this contest")

    def handle(self, **options: Any) -> None:
        # A database that cannot be reached is then explained in a sentence.
        connection.ensure_connection()
        action = options["action"]
        account = contests().account_named(options["login"])
        if account is None:
            raise CommandError(f"There is no account called {options['login']}.")
        if (options["name"] is None) != (action == "list"):
            raise CommandError("`token add` and `token revoke` need --name. `token list` takes none.")
        has_terms = options["read_only"] or {options["days"], options["contest"]} != {None}
        if has_terms and action != "add":
            raise CommandError("--days, --read-only and --contest belong to `token add`.")

        if action == "add":
            self._add(account, options)
        elif action == "revoke":
            self._revoke(account, options["name"])
        else:
            self._list(account)

    def _add(self, account: User, options: dict[str, Any]) -> None:
        contest = None
        if options["contest"] is not None:
            contest = contests().contest_ids().get(options["contest"])
            if contest is None:
                raise CommandError(f"There is no contest with the address {options['contest']}.")
        try:
            token, secret = tokens.add_token(
                account,
                name=options["name"],
                days=tokens.USUAL_DAYS if options["days"] is None else options["days"],
                is_read_only=options["read_only"],
                contest=contest,
                has_second_factor=True,
            )
        except Refusal as refusal:
            raise CommandError(refusal.detail) from refusal
        self.stdout.write(f"This token expires on {token.expires_at:%Y-%m-%d}. It is not shown again.")
        self.stdout.write(secret)

    def _revoke(self, account: User, name: str) -> None:
        if not revoke_tokens(user=account.pk, name=name):
            raise CommandError(f"{account.username} has no token called {name} to revoke.")
        self.stdout.write(f"The token {name} no longer works.")

    def _list(self, account: User) -> None:
        slugs = {id_: slug for slug, id_ in contests().contest_ids().items()}
        listed = tokens.listed_tokens_of(account)
        for token, ended in listed:
            facts = [ended or f"expires {token.expires_at:%Y-%m-%d}"]
            if token.is_read_only:
                facts.append("read-only")
            if token.contest:
                facts.append(f"only {slugs.get(token.contest, 'a deleted contest')}")
            used_at = token.last_used_at
            facts.append(f"last used {used_at:%Y-%m-%d %H:%M} UTC" if used_at else "never used")
            self.stdout.write(f"{token.name}: {', '.join(facts)}")
        if not listed:
            self.stdout.write(f"{account.username} has no token.")

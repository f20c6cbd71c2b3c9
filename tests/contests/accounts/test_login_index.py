"""The database's index of logins follows the rule, and new spellings cannot slip in beside it."""

import importlib
import os
import random
import sys
import unicodedata
from concurrent.futures import ThreadPoolExecutor
from threading import Barrier
from uuid import uuid4

import psycopg
import pytest
from django.contrib.auth.models import User
from django.db import IntegrityError, connection
from django.test.utils import CaptureQueriesContext

from contests.accounts import logins, registration
from contests.errors import RosterMoved
from contests.importing import participant_import
from judging.transactions import one_transaction
from tests.factories import ActivityFactory, UserFactory
from tests.support.pages.reading import words

pytestmark = pytest.mark.django_db


def test_the_index_folds_as_the_rule_does():
    letters = [letter for letter in map(chr, range(sys.maxunicode + 1)) if letter.swapcase() != letter or letter.casefold() != letter]
    # Python and PostgreSQL may know different versions of Unicode. Both know the forms of this one.
    old = [letter for letter in map(chr, range(32, 0x20000)) if unicodedata.ucd_3_2_0.decomposition(letter)]
    tricky = "iI\u0130\u0131\u0307\u0323\u0345\u0301sSß\u1e9e\u03a3\u03c2\u1fbc\ufb01\uff29 "
    draw = random.Random(1)
    texts = [*letters, *old, *("".join(draw.choices(tricky, k=5)) for _ in range(3000))]

    with connection.cursor() as cursor:
        cursor.execute("SELECT text, login_key(text) FROM unnest(%s::text[]) text", [texts])
        assert [text for text, key in cursor.fetchall() if key != logins.key_of(text)] == []


@pytest.mark.quick
def test_a_login_is_one_lookup_in_indexes():
    account = UserFactory(username="Ёжик")
    with CaptureQueriesContext(connection) as queries:
        assert logins.account_named("ёжик") == account

    [query] = queries
    with connection.cursor() as cursor:
        cursor.execute("SET LOCAL enable_seqscan = off")  # the table is tiny
        cursor.execute(f"EXPLAIN {query['sql']}")
        plan = str(cursor.fetchall())
    assert "account_by_login_key" in plan
    assert "Seq Scan" not in plan


@pytest.mark.parametrize("encoding", ["SQL_ASCII", "LATIN1"])
def test_a_database_of_another_encoding_can_have_the_index(encoding):
    migration = importlib.import_module("contests.migrations.0013_login_key")
    name = f"{os.environ['ASSIZE_TEST_DATABASE']}_{uuid4().hex[:8]}"
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
        server.execute(f"CREATE DATABASE \"{name}\" TEMPLATE template0 ENCODING '{encoding}' LOCALE 'C'")
        try:
            with psycopg.connect(os.environ["DATABASE_URL"], dbname=name, client_encoding="UTF8") as inside:
                migration.create_function(None, inside)
                assert inside.execute("SELECT login_key('Jürgen')").fetchone() == ("jürgen",)
        finally:
            server.execute(f'DROP DATABASE "{name}" WITH (FORCE)')


@pytest.mark.django_db(transaction=True)
def test_of_several_spellings_that_are_saved_at_once_one_gets_an_account():
    spellings = ["anna", "Anna", "ANNA", "aNNa"]
    together = Barrier(len(spellings))

    def register(login):
        try:
            with one_transaction():
                account = UserFactory(username=login)
                together.wait(60)
                logins.claim([account])
        except IntegrityError:
            return False
        finally:
            connection.close()
        return True

    with ThreadPoolExecutor(len(spellings)) as pool:
        assert sum(pool.map(register, spellings)) == User.objects.count() == 1


@pytest.mark.quick
def test_a_registration_is_refused_if_another_spelling_is_taken_after_the_form_was_checked(client, monkeypatch):
    registration.set_mode("open")
    monkeypatch.setattr(logins, "refuse_taken", lambda login: UserFactory(username="Anna"))

    answer = client.post("/register", {"name": "Anna", "username": "anna", "password1": "seven herons", "password2": "seven herons"})

    assert "already exists" in words(answer)
    assert User.objects.get().username == "Anna"


@pytest.mark.quick
def test_a_list_of_teams_is_refused_if_another_spelling_is_taken_while_its_passwords_are_hashed(monkeypatch):
    find = participant_import.accounts_of

    def taken_meanwhile(lines, *, only):
        found = find(lines, only=only)
        UserFactory(username="Anna")
        return found

    monkeypatch.setattr(participant_import, "accounts_of", taken_meanwhile)

    with pytest.raises(RosterMoved):
        participant_import.take_in(ActivityFactory().id, participant_import.read("anna,Otters"))

"""An index that finds a login in any spelling. Its function repeats `key_of` in contests/accounts/logins.py.

The function is not in contests/sql/, because `migrate` replaces those, and an index needs one that never changes.
"""

import sys
import unicodedata

from django.db import migrations

# PostgreSQL's own lower() follows the database's locale, and under "C" it knows only ASCII. The letters are therefore a part of the
# function, written as bytes so that a database of any encoding can store it. Only UTF-8 can be normalized.
FUNCTION = """
CREATE FUNCTION login_key(login text) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
    folded text;
BEGIN
    IF octet_length(login) = length(login) OR getdatabaseencoding() <> 'UTF8' THEN
        RETURN btrim(lower(login COLLATE "C"));
    END IF;
    folded := translate(normalize(login, NFKD), {letters}, {folded});
    folded := replace(replace(folded, chr(223), 'ss'), chr(7838), 'ss');  -- the small and the capital sharp s
    folded := replace(replace(folded, chr(305), 'i'), 'i' || chr(775), 'i');  -- the dotless and the dotted i
    RETURN btrim(normalize(folded, NFC));
END
$$
"""


def as_sql(letters):
    return f"convert_from(decode('{''.join(letters).encode().hex()}', 'hex'), 'UTF8')"


def create_function(apps, schema_editor):
    cased = [letter for letter in map(chr, range(sys.maxunicode + 1)) if letter.casefold() != letter]
    # After NFKD, only the sharp s folds to two letters.
    letters = [letter for letter in cased if unicodedata.is_normalized("NFKD", letter) and len(letter.casefold()) == 1]
    schema_editor.execute(FUNCTION.format(letters=as_sql(letters), folded=as_sql(map(str.casefold, letters))))


def drop_function(apps, schema_editor):
    schema_editor.execute("DROP FUNCTION login_key")


class Migration(migrations.Migration):
    dependencies = [
        ("auth", "0012_alter_user_first_name_max_length"),
        ("contests", "0012_categories_and_verdicts"),
    ]

    operations = [
        migrations.RunPython(create_function, drop_function),
        migrations.RunSQL("CREATE INDEX account_by_login_key ON auth_user (login_key(username))", "DROP INDEX account_by_login_key"),
    ]

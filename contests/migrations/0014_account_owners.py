"""The organization that made each account. Earlier releases did not store it, so it is inferred from the account's first contest."""

import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models

# An import or a shadow makes an account together with its first team. That team, or its whole contest, may have been deleted since,
# so the ledger's records of deleted rows count too. Another organization could otherwise get the account by having added it later.
#
# No organization made an operator, an OpenID account, one that an administrator added under Users, or one that is older than its
# first team. The minute allows for a server's clock that is behind the database's. A registered account gets less: a teacher can add it
# within a minute. In doubt an account has no owner, and an administrator can give it one.
INFER_OWNERS = """
WITH deleted AS (
    SELECT data->>'table' AS kind, data->'was' AS was FROM judging_ledgerrecord
    WHERE type = 'changed' AND data->>'table' IN ('activity', 'participant') AND data->'now' = 'null'::jsonb
), contests AS (
    SELECT id, organization_id FROM contests_activity
    UNION ALL
    SELECT (was->>'id')::uuid, (was->>'organization_id')::uuid FROM deleted WHERE kind = 'activity'
), teams AS (
    SELECT user_id, activity_id, joined_at FROM contests_participant
    UNION ALL
    SELECT (was->>'user_id')::integer, (was->>'activity_id')::uuid, (was->>'joined_at')::timestamptz FROM deleted WHERE kind = 'participant'
), first_teams AS (
    SELECT DISTINCT ON (t.user_id) t.user_id, t.joined_at, c.organization_id
    FROM teams t LEFT JOIN contests c ON c.id = t.activity_id
    ORDER BY t.user_id, t.joined_at
), added_under_users AS (
    SELECT l.object_id FROM django_admin_log l JOIN django_content_type k ON k.id = l.content_type_id
    WHERE k.app_label = 'auth' AND k.model = 'user' AND l.action_flag = 1
)
INSERT INTO contests_accountowner (user_id, organization_id)
SELECT u.id, o.id
FROM auth_user u
JOIN first_teams f ON f.user_id = u.id
JOIN contests_organization o ON o.id = f.organization_id
LEFT JOIN contests_registration r ON r.user_id = u.id
WHERE NOT u.is_staff AND NOT u.is_superuser
    AND NOT EXISTS (SELECT FROM added_under_users a WHERE a.object_id = u.id::text)
    AND coalesce(r.subject, '') = ''
    AND f.joined_at < u.date_joined + CASE WHEN r.user_id IS NULL THEN interval '1 minute' ELSE interval '5 seconds' END
"""


class Migration(migrations.Migration):
    dependencies = [
        ("admin", "0003_logentry_add_action_flag_choices"),
        ("contests", "0013_login_key"),
    ]

    operations = [
        migrations.CreateModel(
            name="AccountOwner",
            fields=[
                (
                    "user",
                    models.OneToOneField(
                        on_delete=django.db.models.deletion.CASCADE,
                        primary_key=True,
                        related_name="owner",
                        serialize=False,
                        to=settings.AUTH_USER_MODEL,
                    ),
                ),
                (
                    "organization",
                    models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="+", to="contests.organization"),
                ),
            ],
            options={"default_permissions": ()},
        ),
        migrations.RunSQL(INFER_OWNERS, migrations.RunSQL.noop),
    ]

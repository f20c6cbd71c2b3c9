"""Store each reserved runner as a loan. One that has left the reserved pool stays where it is."""

from django.db import migrations

TO_LOANS = """
INSERT INTO runners_loan (runner_id, pool, pools_before)
SELECT u.id, r.pool, coalesce(nullif(k.tags_before, '{}'), '{default}')
FROM contests_reservedrunner k
JOIN contests_reservation r ON r.id = k.reservation_id
JOIN runners_runner u ON u.id = k.runner
WHERE r.pool = ANY (u.tags)
ON CONFLICT (runner_id, pool) DO UPDATE SET pools_before = excluded.pools_before
"""
FROM_LOANS = """
WITH reserved AS (DELETE FROM runners_loan WHERE pools_before IS NOT NULL RETURNING *)
INSERT INTO contests_reservedrunner (reservation_id, runner, tags_before)
SELECT r.id, l.runner_id, l.pools_before FROM reserved l JOIN contests_reservation r USING (pool)
ON CONFLICT DO NOTHING
"""


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0069_confinement_and_twins"),
        ("runners", "0016_reserved_loans"),
    ]

    operations = [
        migrations.RunSQL(TO_LOANS, FROM_LOANS),
        migrations.DeleteModel(name="ReservedRunner"),
    ]

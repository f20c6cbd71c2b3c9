"""Make each contest the event of its lanes, so that the jobs that wait already take turns too."""

from django.db import migrations

OF_PROBLEMS = """
UPDATE judging_lane l SET event = r.activity_id
FROM contests_assignment a JOIN contests_round r ON r.id = a.round_id
WHERE a.lane_id = l.id
"""
# A run that is waiting keeps its lower priority, because the ledger has recorded that.
OF_RUNS = """
UPDATE judging_lane l SET event = judged_in.event, priority = judged_in.priority
FROM contests_runlane r
    JOIN contests_assignment a ON a.id = r.assignment_id
    JOIN judging_lane judged_in ON judged_in.id = a.lane_id
WHERE r.lane_id = l.id
"""
OF_WAITING_JOBS = """
UPDATE judging_thread t SET head_turn = CASE
    WHEN l.problem_type = 'run@1' THEN uuid 'ffffffff-ffff-ffff-ffff-ffffffffffff'
    ELSE l.event END
FROM judging_lane l
WHERE l.id = t.lane_id AND t.claimable
"""


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0070_reserved_loans"),
        ("judging", "0041_events_take_turns"),
    ]

    operations = [
        migrations.RunSQL([OF_PROBLEMS, OF_RUNS, OF_WAITING_JOBS], migrations.RunSQL.noop),
    ]

"""Operations on runners, fleets and pools. They decide who may claim, and take jobs back when that changes.

- A fleet, which is a group of runners that are approved together: start in `fleets.py`,
  `members.py`. Each fleet is stored as one extra row in the table of runners. That row records
  what the fleet's members can judge. `pick.sql` treats a member like any runner.
"""

"""Operations on runners, fleets and pools. They decide who may claim, and take jobs back when that changes."""

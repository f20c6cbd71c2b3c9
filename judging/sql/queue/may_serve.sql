-- Return true if a claim of this runner may take jobs from this lane. may_take.sql then checks each job.
--
-- This is a single expression, so that PostgreSQL inlines it into the claim's queries.
CREATE OR REPLACE FUNCTION judge_may_serve(p_runner runners_runner, p_lane judging_lane)
RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT p_lane.paused_at IS NULL
    AND judge_matches(
        p_lane.problem_type, p_lane.external, p_lane.pools,
        p_runner.problem_types, p_runner.external, p_runner.tags)
$$;

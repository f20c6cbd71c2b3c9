-- Return true if a claim of this runner may take a job with these needs (needs.sql), from a lane that it serves.
--
-- If you add a condition here, also add it to runners_for.sql. That function asks the same of all runners at once, for
-- the pages that say why a job waits, and for fallbacks. If the condition reads a new column of the runner, add the
-- column to set_kind.sql. tests/judging/queue/test_who_can_take.py checks that they all agree.
--
-- This is a single expression, so that PostgreSQL inlines it into the claim's queries.
CREATE OR REPLACE FUNCTION judge_may_take(p_runner runners_runner, p_lane judging_lane, p_needs text)
RETURNS boolean LANGUAGE sql STABLE AS $$
SELECT NOT judge_is_held(p_lane.hold, p_needs)
    AND NOT judge_withdrawn(p_needs, p_runner.withdrawn)
    AND NOT (p_runner.lacks_sandbox AND judge_needs_sandbox(p_needs, p_lane.is_trial))
    -- The room is NULL if the runner has not declared its memory.
    AND (p_runner.room_mib < judge_least_room(p_lane.id, p_needs)) IS NOT TRUE
    AND judge_fits(
        p_needs, p_lane.config,
        p_runner.product, p_runner.features, p_runner.languages, p_runner.missing_languages) = 'yes'
$$;

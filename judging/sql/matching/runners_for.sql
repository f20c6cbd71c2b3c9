-- The runners that match a lane (matches.sql), approved or not yet, and whether each has these needs (fits.sql).
-- Those with too little memory (least_room.sql) are left out. With p_any_pool, those that a retag would make match count too.
--
-- `fits` is 'no sandbox' for a runner that lacks one and would need it (needs_sandbox.sql).
-- It is 'unwell' for a runner that will fit again when it is upgraded, or when its machine or its compiler is repaired.
-- `can_start` is true for a fleet that is trusted to start a member when there is work. `Runner.can_start` repeats it.
--
-- One SELECT, so that PostgreSQL can put it into the query that calls it, and stop at the first runner that will do.
CREATE OR REPLACE FUNCTION judge_runners_for(p_lane uuid, p_needs text, p_any_pool boolean DEFAULT false)
RETURNS TABLE (id uuid, approved boolean, paused boolean, product text, seen_at timestamptz, fits text, can_start boolean)
LANGUAGE sql STABLE AS $$
SELECT u.id, u.state = 'approved', u.paused_at IS NOT NULL, u.product::text, u.last_seen_at,
    CASE WHEN u.lacks_sandbox AND judge_needs_sandbox(p_needs, l.is_trial) THEN 'no sandbox'
        WHEN (judge_is_unwell(u.fault, u.product, u.version, u.max_members) OR judge_withdrawn(p_needs, u.withdrawn))
            AND judge_fits(p_needs, l.config, u.product, u.features, u.languages, u.missing_languages) = 'yes'
        THEN 'unwell'
        ELSE judge_fits(p_needs, l.config, u.product, u.features, u.languages, u.missing_languages) END,
    u.max_members IS NOT NULL AND coalesce(u.member_due_at > (SELECT judge_now()), true)
FROM judging_lane l JOIN runners_runner u ON u.state <> 'revoked'
    AND judge_matches(l.problem_type, l.external, l.pools, u.problem_types, u.external, u.tags, p_any_pool)
WHERE l.id = p_lane AND (u.room_mib < (SELECT judge_least_room(p_lane, p_needs))) IS NOT TRUE
$$;

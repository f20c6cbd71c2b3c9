-- One runner of each kind (set_kind.sql) in a state: the one with the most memory.
--
-- It steps through the index from kind to kind. DISTINCT would read every runner.
CREATE OR REPLACE FUNCTION judge_kinds(p_state text DEFAULT 'approved') RETURNS TABLE (id uuid, kind uuid, fleet_id uuid)
LANGUAGE sql STABLE AS $$
WITH RECURSIVE kinds AS (
    (SELECT u.id, u.kind, u.fleet_id FROM runners_runner u WHERE u.state = p_state
        ORDER BY u.kind DESC, u.room_mib DESC LIMIT 1)
    UNION ALL
    SELECT next.* FROM kinds k, LATERAL (
        SELECT u.id, u.kind, u.fleet_id FROM runners_runner u WHERE u.state = p_state AND u.kind < k.kind
        ORDER BY u.kind DESC, u.room_mib DESC LIMIT 1) next)
SELECT * FROM kinds
$$;

-- The answer of runners_for.sql for each of those. Others of its kind can have too little memory (least_room.sql).
CREATE OR REPLACE FUNCTION judge_kinds_for(p_lane uuid, p_needs text, p_state text DEFAULT 'approved', p_any_pool boolean DEFAULT false)
RETURNS TABLE (id uuid, kind uuid, paused boolean, fits text, can_start boolean) LANGUAGE sql STABLE AS $$
SELECT k.id, k.kind, u.* FROM judge_kinds(p_state) k, LATERAL (
    SELECT m.paused, m.fits, m.can_start FROM judge_runners_for(p_lane, p_needs, p_any_pool) m WHERE m.id = k.id OFFSET 0) u
$$;

-- Whether an approved runner of this kind with at least so many MiB answers (answers.sql).
CREATE OR REPLACE FUNCTION judge_kind_answers(p_kind uuid, p_room integer, p_silent interval, p_connected interval)
RETURNS boolean LANGUAGE plpgsql STABLE AS $$
DECLARE
    silent_before timestamptz := judge_now() - p_silent;
    gone_before timestamptz := judge_now() - p_connected;
BEGIN
    PERFORM FROM runners_runner u WHERE u.state = 'approved' AND u.kind = p_kind AND (u.room_mib < p_room) IS NOT TRUE
        -- This only saves a call for each of thousands that are surely silent.
        AND CASE WHEN u.last_seen_at >= silent_before OR u.product <> 'assize-agent' AND (u.last_seen_at >= gone_before
                OR u.id IN (SELECT j.runner_id FROM judging_job j WHERE j.state = 'running'))
            THEN judge_answers(u.id, u.product, u.last_seen_at, p_silent, p_connected) END
        LIMIT 1;
    RETURN FOUND;
END
$$;

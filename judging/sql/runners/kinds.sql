-- Return one runner of each kind (set_kind.sql) in a given state, namely the one with the most
-- memory.
--
-- This steps through the index from kind to kind. DISTINCT would read every runner.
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

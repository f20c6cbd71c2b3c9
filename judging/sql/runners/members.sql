-- Count the members of a fleet that answer (answers.sql), up to p_most. NULL counts all.
--
-- A member that is unwell, or was paused by itself, does not count. The fleet must start another in
-- its place.
CREATE OR REPLACE FUNCTION judge_members(p_fleet uuid, p_silent interval, p_connected interval, p_most integer DEFAULT NULL)
RETURNS integer LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT count(*) FROM (
        SELECT FROM runners_runner m WHERE m.fleet_id = p_fleet AND m.state = 'approved'
            AND NOT m.paused_alone AND NOT judge_is_unwell(m.fault, m.product, m.version, m.max_members)
            AND judge_answers(m.id, m.product, m.last_seen_at, p_silent, p_connected) LIMIT p_most) answering);
END
$$;

-- The runners that serve the fallback of one of a lane's pools, and none of its pools. The other columns are those of runners_for.sql.
--
-- `fits` is 'no sandbox' also in a trial run. Nobody chose it for this work, so it never helps.
-- One with less memory than the job asks for is left out even if no runner of the pool has more: it would only fail.
--
-- One SELECT, as runners_for.sql is.
CREATE OR REPLACE FUNCTION judge_helpers_for(p_lane uuid, p_needs text)
RETURNS TABLE (id uuid, pool text, approved boolean, paused boolean, fits text, can_start boolean) LANGUAGE sql STABLE AS $$
SELECT m.id, f.name::text, m.approved, m.paused,
    CASE WHEN m.fits = 'yes' AND u.lacks_sandbox THEN 'no sandbox' ELSE m.fits END,
    m.can_start
FROM judging_lane l
JOIN runners_pool p ON p.name = ANY (l.pools)
JOIN runners_pool f ON f.id = p.fallback_id
JOIN runners_runner u ON judge_shares_pool(ARRAY[f.name], u.tags) AND NOT judge_shares_pool(l.pools, u.tags)
JOIN judge_runners_for(p_lane, p_needs, p_any_pool => true) m ON m.id = u.id
WHERE l.id = p_lane AND (u.room_mib < judge_wanted_room(p_needs)) IS NOT TRUE
$$;

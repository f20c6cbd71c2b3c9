-- The runners that could take this job: the one answer for every rule that leaves a job to another runner.
--
-- A runner of the job's own pools counts if it fits, is not paused, and was seen within p_connected.
-- A runner of a fallback (spares_for.sql) counts while it has tries left, also in the job's first minute.
--
-- One SELECT, so that a caller's EXISTS stops at the first runner that will do.
CREATE OR REPLACE FUNCTION judge_takers(p_job uuid, p_silent interval, p_connected interval)
RETURNS TABLE (id uuid, is_fallback boolean) LANGUAGE sql STABLE AS $$
SELECT u.id, false
FROM judging_job j, judge_runners_for(j.lane_id, judge_needs(j.id)) u
WHERE j.id = p_job AND u.approved AND NOT u.paused AND u.fits = 'yes'
    AND judge_is_recent(u.seen_at, p_connected, (SELECT judge_now()))
UNION ALL
SELECT s.id, true
FROM judging_job j JOIN judging_lane l ON l.id = j.lane_id, judge_spares_for(j.lane_id, judge_needs(j.id), p_silent, p_connected) s
WHERE j.id = p_job AND judge_kept_from_fallback(l.problem_type, j.priority, j.cap) = ''
    AND s.id <> ALL (judge_out_of_tries(p_job))
$$;

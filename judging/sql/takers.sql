-- The runners that could take this job: the one answer for every rule that leaves a job to another runner.
--
-- A runner of the job's own pools counts if it fits, is not paused, and was seen within p_connected.
-- A runner of a fallback counts also in the job's first minute, but only while it answers (answers.sql), is not held back, and has
-- tries left. fallbacks_for.sql asks the same of each kind of runner, for the pages.
--
-- One SELECT, so that a caller's EXISTS stops at the first runner that will do.
CREATE OR REPLACE FUNCTION judge_takers(p_job uuid, p_silent interval, p_connected interval)
RETURNS TABLE (id uuid, is_fallback boolean) LANGUAGE sql STABLE AS $$
SELECT u.id, false
FROM judging_job j, judge_runners_for(j.lane_id, (SELECT judge_needs(p_job))) u
WHERE j.id = p_job AND u.approved AND NOT u.paused AND u.fits IN ('yes', 'unread')
    AND judge_is_recent(u.seen_at, p_connected, (SELECT judge_now()))
UNION ALL
SELECT h.id, true
FROM judging_job j JOIN judging_lane l ON l.id = j.lane_id,
    LATERAL (SELECT m.id, u.product, u.last_seen_at
        FROM judge_helpers_for(j.lane_id, (SELECT judge_needs(p_job))) m JOIN runners_runner u ON u.id = m.id
        WHERE m.approved AND NOT m.paused AND m.fits IN ('yes', 'unread') AND u.max_members IS NULL OFFSET 0) h
WHERE j.id = p_job AND judge_kept_from_fallback(l.problem_type, j.priority, j.cap) = ''
    AND h.id <> ALL (judge_out_of_tries(p_job))
    -- The costly question comes last.
    AND CASE WHEN judge_answers(h.id, h.product, h.last_seen_at, p_silent, p_connected)
        THEN j.version_id::text <> ALL (judge_held_back(h.id)) END
$$;

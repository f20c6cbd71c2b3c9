-- Return texts that change with these teams' submissions. `SubmissionMarkers`
-- (contests/site/live/change_markers.py) describes the columns after `team_id`.
--
-- To plan this takes ten times as long as to run it. While the tables grow, PostgreSQL would plan
-- each call anew, because the kept plan looks costlier than the plans of earlier calls.
CREATE OR REPLACE FUNCTION contest_submission_markers(p_teams uuid[])
RETURNS TABLE (
    team_id uuid, part text, late_lane uuid, is_waiting boolean,
    identities text, states text, results text, progress text
) LANGUAGE plpgsql STABLE ROWS 20
SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    RETURN QUERY
    SELECT team.id, sent.* FROM unnest(p_teams) team (id), LATERAL (
        SELECT s.part_id::text,
            CASE WHEN s.kind IN ('practice', 'too_late') THEN s.lane_id END,
            bool_or(s.state IN ('queued', 'running')),
            string_agg(concat_ws('/', s.id, s.kind), ',' ORDER BY s.id),
            string_agg(concat_ws('/', s.state, s.attempt), ',' ORDER BY s.id),
            string_agg(concat_ws('/', s.verdict, s.score, s.voided, s.manual_verdict_id), ','
                ORDER BY s.id),
            string_agg(CASE WHEN s.state = 'running' THEN (
                SELECT d.tests_done::text FROM judging_delivery d
                WHERE d.job_id = s.job_id AND d.ended_at IS NULL LIMIT 1) END, ','
                ORDER BY s.id)
        FROM contests_contestsubmission s WHERE s.team_id = team.id AND s.kind <> 'deleted'
        GROUP BY 1, 2) sent;
END
$$;

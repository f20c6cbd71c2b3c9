-- Return these teams' submissions that count, in these lanes, for a ranking
-- (contests/scoreboard/submissions.py). `subtasks` is NULL unless p_subtasks asks for it.
--
-- submission_markers.sql says why the plan is kept.
CREATE OR REPLACE FUNCTION contest_counting_submissions(p_teams uuid[], p_lanes uuid[], p_subtasks boolean)
RETURNS TABLE (
    id text, team text, lane text, created_at timestamptz, late boolean,
    verdict text, score double precision, max_score double precision, by_hand boolean,
    subtasks double precision[], version text, own_verdict text, measure text
) LANGUAGE plpgsql STABLE
SET enable_seqscan = off SET jit = off SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    -- OFFSET 0 makes PostgreSQL begin with the teams. Its statistics may say that a young contest's
    -- lanes are nearly empty.
    RETURN QUERY
    SELECT s.id::text, t.id::text, s.lane_id::text, s.created_at, s.late,
        s.verdict, s.score, s.max_score, s.by_hand,
        s.subtasks, s.version_id::text, CASE WHEN s.by_own_judge THEN s.verdict END, s.measure
    FROM unnest(p_teams) t (id), LATERAL (
        SELECT c.id, c.lane_id, c.created_at, c.late, c.verdict, c.score, c.max_score, c.by_hand,
            c.by_own_judge, c.measure, c.version_id,
            CASE WHEN p_subtasks THEN c.subtasks END AS subtasks
        FROM contests_contestsubmission c WHERE c.team_id = t.id AND c.kind = 'counting' OFFSET 0) s
    WHERE s.lane_id = ANY (p_lanes)
    ORDER BY s.created_at, s.id;
END
$$;

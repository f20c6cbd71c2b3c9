-- Set `is_trial` of a contest's lanes, and of those of its runs.
CREATE OR REPLACE FUNCTION contest_mark_lanes_of(p_contest uuid, p_is_trial boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    problems uuid[] := ARRAY(
        SELECT a.id FROM contests_assignment a JOIN contests_round r ON r.id = a.round_id WHERE r.activity_id = p_contest);
BEGIN
    UPDATE judging_lane SET is_trial = p_is_trial WHERE id IN (SELECT lane_id FROM contests_assignment WHERE id = ANY (problems));
    -- A statement of its own, because the first may have waited for a team's first run to make its lane.
    UPDATE judging_lane SET is_trial = p_is_trial WHERE id IN (SELECT lane_id FROM contests_runlane WHERE assignment_id = ANY (problems));
END
$$;

-- Return the turn in which a lane's jobs are taken: the id of its event, or the turn of runs.
--
-- The runs of all events share one turn. Its id is the highest, so it ends each round.
-- RUNS_TURN in judging/models/submissions.py is the same value.
CREATE OR REPLACE FUNCTION judge_turn_of(p_problem_type text, p_event uuid)
RETURNS uuid LANGUAGE sql IMMUTABLE AS $$
SELECT CASE
    WHEN p_problem_type = 'run@1' THEN uuid 'ffffffff-ffff-ffff-ffff-ffffffffffff'
    ELSE p_event END
$$;

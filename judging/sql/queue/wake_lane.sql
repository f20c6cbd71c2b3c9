-- Mark a lane as active, because one of its jobs has become claimable.
--
-- This never waits for a transaction that has changed the lane's row, because a team's submission
-- would wait that long too. The lane then stays idle until the reaper's next run
-- (judging/queue/lanes/idle.py). Meanwhile, claims still find its jobs if they are among the first
-- in the queue.
CREATE OR REPLACE FUNCTION judge_wake_lane(p_lane uuid) RETURNS void LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- The reaper needs FOR UPDATE to clear `active`. This lock stops it from overlooking our new
    -- work.
    PERFORM FROM judging_lane l WHERE l.id = p_lane FOR KEY SHARE;
    PERFORM FROM judging_lane l WHERE l.id = p_lane AND NOT l.active FOR NO KEY UPDATE SKIP LOCKED;
    IF FOUND THEN
        UPDATE judging_lane l SET active = true WHERE l.id = p_lane;
    END IF;
END
$$;

-- Mark a lane as active, because work has become claimable in it.
--
-- It never waits for a change that has written the lane's row, since that would hold a sender for the whole change. The lane then
-- stays idle until the next sweep (judging/queue/lanes/idle.py). Meanwhile a claim still finds its work among the oldest threads.
CREATE OR REPLACE FUNCTION judge_wake_lane(p_lane uuid) RETURNS void LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- The sweep takes FOR UPDATE before it clears `active`, so it cannot overlook what has just become claimable.
    PERFORM FROM judging_lane l WHERE l.id = p_lane FOR KEY SHARE;
    PERFORM FROM judging_lane l WHERE l.id = p_lane AND NOT l.active FOR NO KEY UPDATE SKIP LOCKED;
    IF FOUND THEN
        UPDATE judging_lane l SET active = true WHERE l.id = p_lane;
    END IF;
END
$$;

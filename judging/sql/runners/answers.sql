-- Return true if a runner still answers. `is_silent` in runners/silence.py has the same times, and
-- a test compares them.
--
-- p_silent and p_connected are the limits `silent_after` and `connected_within`.
CREATE OR REPLACE FUNCTION judge_answers(p_runner uuid, p_product text, p_seen timestamptz, p_silent interval, p_connected interval)
RETURNS boolean LANGUAGE plpgsql STABLE AS $$
DECLARE
    usual interval := p_silent;
    granted integer;
    moment timestamptz := judge_now();
BEGIN
    IF p_product <> 'assize-agent' THEN
        SELECT max(j.granted) INTO granted FROM judging_job j WHERE j.runner_id = p_runner AND j.state = 'running';
        usual := CASE WHEN granted IS NULL THEN p_connected ELSE greatest(p_silent, make_interval(secs => granted / 2.0)) END;
    END IF;
    IF judge_is_recent(p_seen, usual, moment) IS NOT TRUE THEN
        RETURN false;
    END IF;
    RETURN NOT EXISTS (SELECT 1 FROM judging_delivery d
        WHERE d.runner_id = p_runner AND d.failure = 'the lease ran out' AND d.ended_at > p_seen
            AND judge_is_recent(d.ended_at, usual, moment));
END
$$;

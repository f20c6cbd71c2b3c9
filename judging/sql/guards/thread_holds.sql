-- Check the rules that every row of the thread table must keep. job_holds.sql explains why this is
-- one function.
CREATE OR REPLACE FUNCTION judge_thread_holds(r judging_thread) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SET search_path FROM CURRENT AS $$
DECLARE
    broken text := CASE
        WHEN (r.claimable = (r.head IS NOT NULL AND r.running IS NULL)) IS NOT TRUE THEN 'thread_claimable_is_free_head'
        WHEN (num_nulls(r.head, r.head_priority, r.head_created_at, r.head_place) IN (0, 4) AND coalesce(r.head_priority, 0) >= 0) IS NOT TRUE
            THEN 'thread_head_whole'
    END;
BEGIN
    IF broken IS NOT NULL THEN
        RAISE EXCEPTION 'row % of judging_thread breaks %', r.id, broken
            USING ERRCODE = 'check_violation', TABLE = 'judging_thread', CONSTRAINT = broken;
    END IF;
    RETURN true;
END
$$;

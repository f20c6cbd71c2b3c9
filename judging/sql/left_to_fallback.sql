-- The waiting jobs that a runner leaves to a fallback, while it is held back from these versions (held_back.sql).
--
-- has_stand_in.sql answers for a pool's own runners, which can take all jobs with the same needs. A fallback can take only some.
CREATE OR REPLACE FUNCTION judge_left_to_fallback(p_versions text[], p_silent interval, p_connected interval) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    heap record;
    job record;
    is_taken boolean;
    is_new_job_taken boolean;
    jobs uuid[] := '{}';
BEGIN
    FOR heap IN
        SELECT l.id, l.problem_type, w.needs FROM judging_lane l, judge_waiting_needs(l.id) w
        WHERE l.active AND l.pools && ARRAY(SELECT p.name FROM runners_pool p WHERE p.fallback_id IS NOT NULL)
            AND split_part(w.needs, ' ', 1) = ANY (p_versions)
    LOOP
        is_new_job_taken := NULL;
        -- BETWEEN, as in claim.sql.
        FOR job IN
            SELECT j.id, j.fence FROM judging_thread t,
                LATERAL (SELECT o.id, o.fence, o.cap FROM judging_job o WHERE o.id = t.head OFFSET 0) j
            WHERE t.lane_id = heap.id AND t.claimable AND t.head_needs BETWEEN heap.needs AND heap.needs AND t.head_priority <= 2
                AND judge_kept_from_fallback(heap.problem_type, t.head_priority, j.cap) = ''
        LOOP
            -- All jobs that never had a lease have the same answer, so it is asked once.
            is_taken := CASE WHEN job.fence = 0 THEN is_new_job_taken END;
            IF is_taken IS NULL THEN
                is_taken := EXISTS (SELECT FROM judge_takers(job.id, p_silent, p_connected) u WHERE u.is_fallback);
            END IF;
            IF job.fence = 0 THEN
                is_new_job_taken := is_taken;
            END IF;
            IF is_taken THEN
                jobs := jobs || job.id;
            END IF;
        END LOOP;
    END LOOP;
    RETURN jobs;
END
$$;

-- Return the reasons why no runner can claim a waiting job (obstacles.sql). If it has none, return
-- those of the job ahead of it in its thread.
CREATE OR REPLACE FUNCTION judge_obstacles_of(p_job uuid, p_silent interval, p_connected interval)
RETURNS text[] LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    job record;
    causes text[];
BEGIN
    SELECT j.lane_id, t.head INTO job FROM judging_job j JOIN judging_thread t ON t.id = j.thread_id WHERE j.id = p_job;
    causes := judge_obstacles(job.lane_id, judge_needs(p_job), p_silent, p_connected);
    IF causes = '{}' AND job.head <> p_job THEN
        RETURN judge_obstacles(job.lane_id, judge_needs(job.head), p_silent, p_connected);
    END IF;
    RETURN causes;
END
$$;

-- Return the waiting jobs that this runner has failed at and that other runners should get before it tries again.
--
-- Another runner counts if it could take the job (takers.sql) and has failed at it less often. It has ten minutes to take the
-- job, which keeps its place in the queue. After that this runner may try again: a job never waits for runners that only seem to work.
--
-- A failure with a time in the future counts, unlike in is_recent.sql. After the clock was set back, even a new failure at an
-- older job has such a time, because the ledger's times cannot go back.
CREATE OR REPLACE FUNCTION judge_others_first(p_runner uuid, p_silent interval, p_connected interval) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    moment timestamptz := judge_now();
BEGIN
    RETURN (
        SELECT coalesce(array_agg(j.id), '{}')
        FROM (SELECT d.job_id, count(*) AS times, bool_or(d.is_fallback) AS is_fallback FROM judging_delivery d
                WHERE d.runner_id = p_runner AND d.failure <> '' AND d.ended_at > moment - interval '10 minutes'
                GROUP BY d.job_id) mine
        JOIN judging_job j ON j.id = mine.job_id AND j.state = 'queued'
        WHERE EXISTS (SELECT 1 FROM judge_takers(j.id, p_silent, p_connected) u
            WHERE u.id <> p_runner
                AND mine.times > (SELECT count(*) FROM judging_delivery o WHERE o.job_id = j.id AND o.runner_id = u.id
                    AND o.failure <> '' AND o.ended_at > moment - interval '10 minutes')
                -- A runner of the pool that is held back leaves the job to the fallback. Both must not wait for each other.
                AND NOT (mine.is_fallback AND j.version_id::text = ANY (judge_held_back(u.id)))));
END
$$;

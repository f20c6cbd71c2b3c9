-- Return the waiting jobs that this runner has failed at and that other runners should get before it tries again.
--
-- Another runner counts if it may judge the job, is not paused, was seen within p_seen and has failed at the job less often. It
-- has ten minutes to take the job, which keeps its place in the queue. After that this runner may try again: a job never waits for
-- runners that only seem to work.
CREATE OR REPLACE FUNCTION judge_others_first(p_runner uuid, p_seen interval) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    moment timestamptz := judge_now();
BEGIN
    RETURN (
        SELECT coalesce(array_agg(j.id), '{}')
        FROM (SELECT d.job_id, count(*) AS times FROM judging_delivery d
                WHERE d.runner_id = p_runner AND d.failure <> '' AND d.ended_at > moment - interval '10 minutes' GROUP BY d.job_id) mine
        JOIN judging_job j ON j.id = mine.job_id AND j.state = 'queued'
        WHERE EXISTS (SELECT 1 FROM judge_runners_for(j.lane_id, judge_needs(j.id)) u
            WHERE u.approved AND NOT u.paused AND u.seen_at > moment - p_seen AND u.id <> p_runner AND u.fits IN ('yes', 'unread')
                AND mine.times > (SELECT count(*) FROM judging_delivery o WHERE o.job_id = j.id AND o.runner_id = u.id
                    AND o.failure <> '' AND o.ended_at > moment - interval '10 minutes')));
END
$$;

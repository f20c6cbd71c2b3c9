-- Return the attempt that counts for a submission. Pages, rejudgings and publications all show this
-- one.
--
-- The newest attempt with a verdict counts. So a rejudge changes nothing while it waits, or if it
-- fails, is cancelled or is voided. An attempt whose result a rejudging keeps on hold is skipped.
--
-- If no attempt has a verdict, the answer is the newest one that was neither cancelled nor
-- replaced, or else simply the newest. Its `verdict` and scores are then NULL.
--
-- If `prune` has removed a job's row, the ledger says how that job ended.
--
-- This is a single SELECT, so that PostgreSQL inlines it.
CREATE OR REPLACE FUNCTION judge_counting(p_submission uuid)
RETURNS TABLE (job uuid, number integer, state text, voided boolean, verdict text, score double precision, max_score double precision)
LANGUAGE sql STABLE AS $$
SELECT a.job, a.number, a.state, a.voided, r.verdict::text, r.score, r.max_score
FROM (
    SELECT j.id, j.attempt, j.state::text, j.voided_at IS NOT NULL
    FROM judging_job j WHERE j.submission_id = p_submission
    UNION ALL
    SELECT o.job, (o.data->>'attempt')::integer,
        CASE WHEN e.type = 'baseline' THEN e.data->>'state'
            WHEN e.type = 'voided' OR e.type = 'reported' AND (e.data->>'judged')::boolean THEN 'completed'
            WHEN e.type IN ('cancelled', 'delete_marked') THEN 'cancelled'
            WHEN e.type IN ('superseded', 'displaced') THEN 'superseded'
            ELSE 'failed' END,
        e.type = 'voided' OR e.data->>'voided_at' IS NOT NULL
    FROM judging_submission s
        JOIN judging_ledgerrecord o ON o.thread = s.thread_id AND o.type IN ('submitted', 'baseline') AND o.data->>'submission' = s.id::text
        CROSS JOIN LATERAL (
            SELECT l.type, l.data FROM judging_ledgerrecord l
            WHERE l.job = o.job AND l.type IN ('baseline', 'reported', 'voided', 'failed', 'expired', 'released', 'requeued',
                'cancelled', 'delete_marked', 'superseded', 'displaced')
            ORDER BY l.n DESC LIMIT 1) e
    WHERE s.id = p_submission AND s.attempts > (SELECT count(*) FROM judging_job j WHERE j.submission_id = p_submission)
        AND NOT EXISTS (SELECT FROM judging_job j WHERE j.id = o.job)
    ) a (job, number, state, voided)
    LEFT JOIN judging_result r ON r.job_id = a.job AND a.state = 'completed' AND NOT a.voided
WHERE NOT EXISTS (SELECT FROM judging_rejudgingitem i WHERE i.job = a.job AND i.aside)
ORDER BY r.verdict IS NULL, a.state IN ('cancelled', 'superseded'), a.number DESC
LIMIT 1
$$;

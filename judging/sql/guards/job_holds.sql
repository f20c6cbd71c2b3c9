-- Check the rules that every row of the job table must keep. The table's only CHECK constraint,
-- `job_holds`, calls this.
--
-- Separate constraints would double the time of an UPDATE, because PostgreSQL compiles each one
-- again for every statement. The error names the broken rule as if it were a constraint of its own.
CREATE OR REPLACE FUNCTION judge_job_holds(r judging_job) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE SET search_path FROM CURRENT AS $$
DECLARE
    broken text := CASE
        WHEN (r.state IN ('queued', 'running', 'completed', 'cancelled', 'failed', 'superseded')) IS NOT TRUE THEN 'job_state_known'
        WHEN (num_nulls(r.token, r.runner_id, r.claimed_at, r.lease_until, r.granted)
            = CASE r.state WHEN 'running' THEN 0 ELSE 5 END AND (r.state = 'running' OR NOT r.heard)) IS NOT TRUE
            THEN 'job_lease_while_running'
        WHEN (r.state = 'running' AND r.channel OR NOT r.channel AND r.started_at IS NULL) IS NOT TRUE THEN 'job_channel_while_running'
        WHEN (r.lost IS NULL OR r.state = 'failed') IS NOT TRUE THEN 'job_lost_has_failed'
        WHEN (r.outcome IS NULL OR r.channel OR r.lost IS NOT NULL) IS NOT TRUE THEN 'job_outcome_has_sender'
        WHEN ((r.finished_at IS NULL) = (r.state IN ('queued', 'running'))) IS NOT TRUE THEN 'job_finished_has_time'
        WHEN (r.deliveries BETWEEN 0 AND r.cap AND r.cap >= 1 AND r.fence >= r.deliveries AND r.attempt >= 1
            AND least(r.priority, r.releases, r.refunds, r.granted, r.timeout) >= 0) IS NOT TRUE THEN 'job_counts_hold'
        WHEN (r.state <> 'running' OR r.deliveries >= 1) IS NOT TRUE THEN 'job_running_is_delivered'
        WHEN (r.state <> 'failed' OR r.reason IS NOT NULL) IS NOT TRUE THEN 'job_failed_has_reason'
        WHEN ((r.state = 'superseded') = (r.replaced_by IS NOT NULL)) IS NOT TRUE THEN 'job_superseded_names_its_heir'
        WHEN (r.voided_at IS NULL OR r.state = 'completed') IS NOT TRUE THEN 'job_voided_was_completed'
    END;
BEGIN
    IF broken IS NOT NULL THEN
        RAISE EXCEPTION 'row % of judging_job breaks %', r.id, broken
            USING ERRCODE = 'check_violation', TABLE = 'judging_job', CONSTRAINT = broken;
    END IF;
    RETURN true;
END
$$;

-- Store the verdict that a runner reports for the job it holds, and end the job: one statement, one transaction.
--
-- Answers: `taken`, with whom to notify, or `other` when nothing was done. Whatever is not a plain verdict of the present
-- holder (a repeat, an old lease, an infrastructure failure, files) is `other`; the caller then locks the thread and
-- decides by the rules in Python.
--
-- `p_data` is the record's data in canonical form. The thread is locked first, then the clock is read, then the job:
-- nothing that is read here is older than the lock. A job never leaves its thread, so the thread can be found before.
--
-- claim.sql explains the planner's settings.
CREATE OR REPLACE FUNCTION judge_report(
    p_job uuid, p_token uuid, p_runner uuid, p_result uuid, p_verdict text, p_score double precision, p_max_score double precision,
    p_failure_reason text, p_runner_version text, p_extra text, p_props text, p_salt text, p_data text, p_metrics text DEFAULT '')
RETURNS TABLE (answer text, submission uuid, fresh boolean, problem_type varchar, external boolean, pools varchar[])
LANGUAGE plpgsql VOLATILE SET enable_seqscan = off SET jit = off AS $$
DECLARE
    held record;
    r record;
    next judging_thread;
    moment timestamptz;
    written text;
    after bytea;
    chained bytea;
BEGIN
    SELECT t.id, t.n, t.tail, t.last_at, t.lane_id INTO held FROM judging_thread t
        WHERE t.id = (SELECT j.thread_id FROM judging_job j WHERE j.id = p_job) FOR NO KEY UPDATE;
    moment := greatest(judge_now(), held.last_at);
    SELECT j.attempt, j.priority, j.urgent, j.cap, j.created_at, j.place, j.fence, j.deliveries, j.releases, j.refunds, j.outside_id, j.marked,
            j.lane_id, j.version_id, j.submission_id, j.timeout,
            EXISTS (SELECT 1 FROM judging_job o WHERE o.thread_id = held.id AND o.state = 'queued' AND o.id <> j.id) AS more INTO r
        FROM judging_job j
        WHERE j.id = p_job AND j.thread_id = held.id AND j.state = 'running' AND j.token = p_token AND j.runner_id = p_runner
            AND j.outcome IS NULL;
    IF NOT FOUND THEN
        answer := 'other';
        RETURN NEXT;
        RETURN;
    END IF;

    -- The job's canonical form, as in claim.sql.
    written := to_char(moment AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"');
    after := sha256(convert_to(format(
        '{"admitted":true,"attempt":%s,"cap":%s,"channel":false,"claimed_at":null,"closed_at_seq":%s,"created_at":"%s","deliveries":%s,'
        '"fence":%s,"finished_at":"%s","granted":null,"heard":false,"id":"%s","lane":"%s","lease_until":null,"lost":null,"marked":%s,'
        '"outcome":null,"outside_id":%s,"place":%s,"priority":%s,"reason":null,"refunds":%s,"releases":%s,"replaced_by":null,"runner":null,'
        '"started_at":null,"state":"completed","submission":"%s","thread":"%s","timeout":%s,"token":null,"urgent":%s,"version":"%s",'
        '"voided_at":null}',
        r.attempt, r.cap, held.n + 1, to_char(r.created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'), r.deliveries, r.fence,
        written, p_job, r.lane_id, r.marked::text, coalesce(to_json(r.outside_id)::text, 'null'), r.place, r.priority, r.refunds, r.releases,
        r.submission_id, held.id, r.timeout, r.urgent::text, r.version_id), 'UTF8'));
    chained := sha256(held.tail || convert_to(format(
        '{"actor":"runner:%s","after":"%s","at":"%s","data":%s,"job":"%s","n":%s,"thread":"%s","type":"reported","v":1}',
        p_runner, encode(after, 'hex'), written, p_data, p_job, held.n + 1, held.id), 'UTF8'));

    INSERT INTO judging_ledgerrecord (thread, n, at, v, type, job, actor, data, after, hash)
        VALUES (held.id, held.n + 1, moment, 1, 'reported', p_job, 'runner:' || p_runner, p_data::jsonb, after, chained);
    INSERT INTO judging_result (id, token, job_id, submission_id, attempt, runner_id, verdict, score, max_score,
            infrastructure_failure, failure_reason, runner_version, extra, props, metrics, salt, created_at)
        VALUES (p_result, p_token, p_job, r.submission_id, r.attempt, p_runner, p_verdict, p_score, p_max_score,
            false, p_failure_reason, p_runner_version, p_extra, p_props, p_metrics, p_salt, moment);
    UPDATE judging_job j SET
        n = held.n + 1, closed_at_seq = held.n + 1, state = 'completed', finished_at = moment, admitted = true, reason = NULL,
        token = NULL, runner_id = NULL, claimed_at = NULL, lease_until = NULL, granted = NULL, heard = false, channel = false,
        started_at = NULL
        WHERE j.id = p_job AND j.state = 'running' AND j.token = p_token AND j.runner_id = p_runner AND j.outcome IS NULL;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'job % is not what it was under the lock', p_job USING ERRCODE = 'AZ001';
    END IF;
    UPDATE judging_delivery d SET ended_at = moment, ending = 'reported' WHERE d.token = p_token;
    UPDATE runners_runner u SET jobs_done = jobs_done + 1 WHERE u.id = p_runner;
    IF r.more THEN
        SELECT j.id, j.priority, j.created_at, j.place INTO next.head, next.head_priority, next.head_created_at, next.head_place
            FROM judging_job j
            WHERE j.thread_id = held.id AND j.state = 'queued'
            ORDER BY (j.deliveries = 0 AND NOT j.admitted), NOT j.urgent, j.place LIMIT 1;
    END IF;
    UPDATE judging_thread t SET
        n = held.n + 1, tail = chained, last_at = moment, head = next.head, head_priority = next.head_priority,
        head_created_at = next.head_created_at, head_place = next.head_place, running = NULL, claimable = r.more
        WHERE t.id = held.id AND t.n = held.n AND t.running = p_job;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'thread % is not what it was under the lock', held.id USING ERRCODE = 'AZ001';
    END IF;

    answer := 'taken';
    submission := r.submission_id;
    fresh := r.more;
    IF fresh THEN
        PERFORM judge_wake_lane(held.lane_id);
        SELECT l.problem_type, l.external, l.pools INTO problem_type, external, pools FROM judging_lane l WHERE l.id = held.lane_id;
    END IF;
    RETURN NEXT;
END
$$;

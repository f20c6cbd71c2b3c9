-- Store what one operation has changed in one locked thread. judging/ledger/append.py builds the
-- arguments.
--
-- p_records are the new ledger records. p_opened and p_moved are new and changed jobs, and p_handed
-- and p_ended are new and ended leases. p_was is the thread's number of records when it was locked.
-- The other arguments are the thread's new columns.
--
-- The records come first, because the trigger on the job table looks for them. Changed jobs come
-- before new ones, so that the partial unique indexes never see both as open. Each UPDATE checks
-- that its row is still as it was read, and raises an error otherwise.
--
-- `fresh` is true if a job has become claimable. The other columns then say which runners to wake,
-- and which runners have failed at that job.
--
-- judging/sql/__init__.py explains the planner's settings.
CREATE OR REPLACE FUNCTION judge_write(
    p_thread uuid, p_was bigint, p_n bigint, p_tail bytea, p_at timestamptz,
    p_head uuid, p_priority integer, p_created timestamptz, p_place bigint, p_running uuid,
    p_records jsonb, p_opened jsonb, p_moved jsonb, p_handed jsonb, p_ended jsonb)
RETURNS TABLE (fresh boolean, problem_type varchar, external boolean, pools varchar[], failed uuid[])
LANGUAGE plpgsql VOLATILE SET enable_seqscan = off SET jit = off AS $$
DECLARE
    item jsonb;
    r judging_job;
    was judging_thread;
BEGIN
    INSERT INTO judging_ledgerrecord (thread, n, at, v, type, job, actor, data, after, hash)
        SELECT p_thread, (e->>'n')::bigint, (e->>'at')::timestamptz, (e->>'v')::smallint, e->>'type',
               (e->>'job')::uuid, e->>'actor', e->'data', decode(e->>'after', 'hex'), decode(e->>'hash', 'hex')
        FROM jsonb_array_elements(p_records) e;
    FOR i IN 0 .. jsonb_array_length(p_moved) - 1 LOOP
        item := p_moved->i;
        r := jsonb_populate_record(NULL::judging_job, item->'row');
        UPDATE judging_job j SET
            n = r.n, priority = r.priority, state = r.state, fence = r.fence, deliveries = r.deliveries,
            releases = r.releases, refunds = r.refunds, token = r.token, runner_id = r.runner_id,
            claimed_at = r.claimed_at, lease_until = r.lease_until, granted = r.granted, heard = r.heard,
            admitted = r.admitted, outside_id = r.outside_id, finished_at = r.finished_at, reason = r.reason,
            replaced_by = r.replaced_by, voided_at = r.voided_at, marked = r.marked, closed_at_seq = r.closed_at_seq,
            channel = r.channel, started_at = r.started_at, outcome = r.outcome, lost = r.lost
        WHERE j.id = r.id AND j.state = item->>'state' AND j.token IS NOT DISTINCT FROM (item->>'token')::uuid;
        IF NOT FOUND THEN
            RAISE EXCEPTION 'job % is not what it was under the lock', r.id USING ERRCODE = 'AZ001';
        END IF;
    END LOOP;
    IF p_opened <> '[]'::jsonb THEN
        INSERT INTO judging_job SELECT * FROM jsonb_populate_recordset(NULL::judging_job, p_opened);
    END IF;
    -- Update the leases one by one. For a join, PostgreSQL would expect a hundred elements in the
    -- array, and scan the whole table.
    FOR i IN 0 .. jsonb_array_length(p_ended) - 1 LOOP
        item := p_ended->i;
        -- Any team can exhaust a runner's memory, so that is no failure of the runner or the
        -- problem.
        UPDATE judging_delivery d SET ended_at = p_at, ending = item->>'ending',
                failure = CASE WHEN d.needs_mib IS NULL THEN item->>'failure' ELSE '' END
            WHERE d.token = (item->>'token')::uuid;
    END LOOP;
    IF p_handed <> '[]'::jsonb THEN
        INSERT INTO judging_delivery SELECT * FROM jsonb_populate_recordset(NULL::judging_delivery, p_handed);
    END IF;
    IF p_head IS NOT NULL THEN
        SELECT t.* INTO was FROM judging_thread t WHERE t.id = p_thread;
    END IF;
    UPDATE judging_thread t SET
        n = p_n, tail = p_tail, last_at = p_at, head = p_head, head_priority = p_priority,
        head_created_at = p_created, head_place = p_place, running = p_running,
        claimable = (p_head IS NOT NULL AND p_running IS NULL)
        WHERE t.id = p_thread AND t.n = p_was;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'thread % is not what it was under the lock', p_thread USING ERRCODE = 'AZ001';
    END IF;
    fresh := p_head IS NOT NULL AND p_running IS NULL AND NOT (was.claimable AND was.head = p_head);
    IF fresh THEN
        PERFORM judge_wake_lane(was.lane_id);
        SELECT l.problem_type, l.external, l.pools INTO problem_type, external, pools FROM judging_lane l WHERE l.id = was.lane_id;
        IF p_ended <> '[]'::jsonb THEN
            failed := (SELECT array_agg(d.runner_id) FROM judging_delivery d WHERE d.job_id = p_head AND d.failure <> '');
        END IF;
    END IF;
    RETURN NEXT;
END
$$;

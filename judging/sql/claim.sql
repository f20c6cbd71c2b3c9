-- Choose the job that a runner gets next and lease it: one statement, one transaction.
--
-- Answers:
--   unapproved  the runner is not approved now, or it is gone
--   paused      the runner is paused, or unwell (is_unwell.sql)
--   shut        maintenance is not open, or the runner is external and external judging is off
--   held        a job was leased; the other columns describe it
--   ready       `thread` is locked, but all deliveries of its next job are used: the caller must fail that job first
--   expired     no work was ready, but `thread` is locked and its running job is past its deadline: the caller must end that lease first
--   passed      there was work, but other transactions had locked it: ask again soon
--   held back   no work is waiting for this runner but what it leaves to others (held_back.sql)
--   nothing     no work is waiting for this runner
--
-- matches.sql has the protocol's conditions. runners_for.sql asks the same functions for all runners and one lane.
-- This asks them for one runner and many lanes, with the runner's row read once. fallback_jobs.sql adds the work of other pools.
--
-- With p_granted NULL nothing is leased: the answer says what a claim would find, and `ready` names the thread.
-- p_seen is how recently a runner must have been seen for this one to leave a job to it (takers.sql).
-- A runner that gives way gets nothing of a class after p_last_class, and none of the jobs in p_passed_over.
--
-- The rules are those of `leased` in the Python rules and of `canonical` in the ledger's records; a test and every audit
-- compare them with this text.
--
-- A connection keeps its plans. One that was made for a new site's tiny tables would read them whole during a burst, until
-- the next ANALYZE. So scans are off. JIT is off too: a scan that cannot be avoided now looks costly enough to be compiled.
CREATE OR REPLACE FUNCTION judge_claim(p_runner uuid, p_granted integer, p_channel boolean, p_seen interval DEFAULT '2 minutes',
    p_last_class integer DEFAULT NULL, p_passed_over uuid[] DEFAULT '{}')
RETURNS TABLE (answer text, thread uuid, leased text, problem_type varchar, package uuid, package_sha256 varchar, files text, props text,
    version_props text, config text)
LANGUAGE plpgsql VOLATILE SET enable_seqscan = off SET jit = off AS $$
DECLARE
    -- The limit `silent_after`. A test compares them.
    silent constant interval := '45 seconds';
    held record;
    who record;
    switches record;
    others_first uuid[] := p_passed_over;
    held_back text[] := '{}';
    candidate record;
    passed boolean := false;
    helped record;
    is_fallback boolean := false;
    r record;
    next judging_thread;
    moment timestamptz;
    written text;
    data text;
    after bytea;
    chained bytea;
BEGIN
    -- This orders the claim against a revocation, a pause and a retag. A shared lock would not: PostgreSQL lets it pass those
    -- who wait. The statement reads nothing, because only later ones see all that was committed during the wait.
    PERFORM FROM runners_runner u WHERE u.id = p_runner FOR NO KEY UPDATE;
    SELECT u.state, u.paused_at, u.external, u.problem_types, u.tags,
            u.product, u.features, u.languages, u.missing_languages, u.withdrawn, u.room_mib, u.fleet_id, u.lacks_sandbox,
            judge_is_unwell(u.fault, u.product, u.version, u.max_members) AS is_unwell,
            EXISTS (SELECT 1 FROM judging_delivery d
                WHERE d.runner_id = p_runner AND d.failure <> '' AND d.ended_at > now() - interval '10 minutes') AS has_failed,
            EXISTS (SELECT 1 FROM runners_pool p WHERE p.fallback_id IS NOT NULL) AS may_help INTO who
        FROM runners_runner u WHERE u.id = p_runner;
    IF who.state IS DISTINCT FROM 'approved' THEN
        answer := 'unapproved';
        RETURN NEXT;
        RETURN;
    END IF;
    IF who.paused_at IS NOT NULL OR who.is_unwell THEN
        answer := 'paused';
        RETURN NEXT;
        RETURN;
    END IF;
    IF who.has_failed THEN
        others_first := others_first || judge_others_first(p_runner, silent, p_seen);
        held_back := judge_held_back(p_runner);
        IF held_back <> '{}' AND who.may_help THEN
            others_first := others_first || judge_left_to_fallback(held_back, silent, p_seen);
        END IF;
    END IF;

    -- Try the 16 oldest waiting threads in strict order, which is almost always enough. The lane is checked before the
    -- thread is locked, so work of other runners is never locked. OFFSET 0 keeps the planner from joining all lanes.
    SELECT t.id, t.n, t.tail, t.last_at, t.head, t.head_priority, t.head_needs, l.problem_type, l.config INTO held
        FROM (SELECT o.id, o.lane_id FROM judging_thread o
                WHERE o.claimable AND coalesce((SELECT i.level = 'open' AND (i.external_judging OR NOT who.external)
                    FROM judging_installation i WHERE i.id = 1), NOT who.external)
                ORDER BY o.head_priority, o.head_place, o.head LIMIT 16) c,
            LATERAL (SELECT n.id, n.problem_type, n.config, n.hold, n.is_trial FROM judging_lane n
                WHERE n.id = c.lane_id AND judge_matches(n.problem_type, n.external, n.pools, who.problem_types, who.external, who.tags)
                    AND n.paused_at IS NULL OFFSET 0) l,
            LATERAL (SELECT f.id, f.n, f.tail, f.last_at, f.head, f.head_priority, f.head_needs FROM judging_thread f
                WHERE judge_fits(f.head_needs, l.config, who.product, who.features, who.languages, who.missing_languages) = 'yes'
                    AND NOT judge_withdrawn(f.head_needs, who.withdrawn)
                    AND NOT (who.lacks_sandbox AND judge_needs_sandbox(f.head_needs, l.is_trial))
                    AND (who.room_mib < judge_least_room(l.id, f.head_needs)) IS NOT TRUE
                    AND NOT judge_is_held(l.hold, f.head_needs)
                    AND f.id = c.id AND f.lane_id = l.id AND f.claimable AND f.head <> ALL (others_first) FOR NO KEY UPDATE SKIP LOCKED) t
        WHERE held_back = '{}' LIMIT 1;

    -- Otherwise look at the first thread of each version and language, in each active lane that this runner may judge. The cost
    -- grows with the number of those, and never with the number of jobs that it may not take.
    IF held.id IS NULL THEN
        SELECT i.level, i.external_judging INTO switches FROM judging_installation i WHERE i.id = 1;
        IF coalesce(switches.level, 'open') <> 'open' OR who.external AND NOT coalesce(switches.external_judging, false) THEN
            answer := 'shut';
            RETURN NEXT;
            RETURN;
        END IF;
        FOR candidate IN
            SELECT l.id, l.config, h.head_needs FROM judging_lane l, LATERAL (
                WITH RECURSIVE firsts AS (
                    (SELECT o.head_needs, o.head_priority, o.head_place, o.head FROM judging_thread o
                        WHERE o.lane_id = l.id AND o.claimable AND o.head <> ALL (others_first)
                        ORDER BY o.head_needs, o.head_priority, o.head_place, o.head LIMIT 1)
                    UNION ALL
                    SELECT following.* FROM firsts, LATERAL (SELECT o.head_needs, o.head_priority, o.head_place, o.head FROM judging_thread o
                        WHERE o.lane_id = l.id AND o.head_needs > firsts.head_needs AND o.claimable AND o.head <> ALL (others_first)
                        ORDER BY o.head_needs, o.head_priority, o.head_place, o.head LIMIT 1) following)
                SELECT * FROM firsts) h
            WHERE l.active AND l.paused_at IS NULL AND NOT judge_is_held(l.hold, h.head_needs)
              AND judge_matches(l.problem_type, l.external, l.pools, who.problem_types, who.external, who.tags)
              AND NOT judge_withdrawn(h.head_needs, who.withdrawn)
              AND NOT (who.lacks_sandbox AND judge_needs_sandbox(h.head_needs, l.is_trial))
              AND (who.room_mib < judge_least_room(l.id, h.head_needs)) IS NOT TRUE
              AND judge_fits(h.head_needs, l.config, who.product, who.features, who.languages, who.missing_languages) = 'yes'
            ORDER BY h.head_priority, h.head_place, h.head
        LOOP
            CONTINUE WHEN left(candidate.head_needs, 36) = ANY (held_back)
                AND judge_has_stand_in(p_runner, candidate.id, candidate.head_needs, p_seen);
            -- BETWEEN, because with = the planner may walk the lane's other index, past all the jobs with other needs.
            SELECT t.id, t.n, t.tail, t.last_at, t.head, t.head_priority, t.head_needs, l.problem_type, l.config INTO held
                FROM judging_thread t JOIN judging_lane l ON l.id = t.lane_id
                WHERE t.lane_id = candidate.id AND t.claimable AND t.head <> ALL (others_first)
                    AND t.head_needs BETWEEN candidate.head_needs AND candidate.head_needs
                    AND l.config = candidate.config -- the runner may not fit a newer one
                ORDER BY t.head_needs, t.head_priority, t.head_place, t.head LIMIT 1 FOR NO KEY UPDATE OF t SKIP LOCKED;
            EXIT WHEN held.id IS NOT NULL;
            passed := true;
        END LOOP;
    END IF;

    -- The class decides first, and within a class the runner's own work. A few of each kind are enough, since others may lock some.
    IF who.may_help AND held.head_priority IS DISTINCT FROM 0 THEN
        FOR candidate IN
            SELECT * FROM judge_fallback_jobs(p_runner, 4, least(held.head_priority - 1, 2), others_first) o
            ORDER BY o.priority, o.place, o.job
        LOOP
            CONTINUE WHEN left(candidate.needs, 36) = ANY (held_back)
                AND judge_has_stand_in(p_runner, candidate.lane_id, candidate.needs, p_seen);
            -- With the same number of records, the job is still what was offered.
            SELECT t.id, t.n, t.tail, t.last_at, t.head, t.head_priority, t.head_needs, l.problem_type, l.config INTO helped
                FROM judging_thread t JOIN judging_lane l ON l.id = t.lane_id
                WHERE t.id = candidate.thread AND t.n = candidate.n AND l.config = candidate.config
                FOR NO KEY UPDATE OF t SKIP LOCKED;
            IF FOUND THEN
                held := helped;
                is_fallback := true;
                EXIT;
            END IF;
            passed := true;
        END LOOP;
    END IF;

    -- Expired leases come last: while there is other work, the sweep ends them, which is never more than seconds away.
    -- An earlier release stored deadlines before the end of the granted lease, so both times must have passed.
    IF held.id IS NULL THEN
        SELECT j.thread_id INTO thread FROM judging_job j JOIN judging_thread t ON t.id = j.thread_id
            WHERE j.state = 'running' AND j.lease_until <= judge_now() AND j.outcome IS NULL
                AND j.claimed_at + make_interval(secs => j.granted) <= judge_now()
            ORDER BY j.lease_until LIMIT 1 FOR NO KEY UPDATE OF t SKIP LOCKED;
        answer := CASE WHEN thread IS NOT NULL THEN 'expired' WHEN passed THEN 'passed'
            WHEN held_back <> '{}' THEN 'held back' ELSE 'nothing' END;
        RETURN NEXT;
        RETURN;
    END IF;

    IF held.head_priority > p_last_class THEN
        answer := 'nothing';
        RETURN NEXT;
        RETURN;
    END IF;
    thread := held.id;
    answer := 'ready';
    moment := greatest(judge_now(), held.last_at);
    SELECT j.id, j.attempt, j.priority, j.urgent, j.cap, j.created_at, j.place, j.fence + 1 AS fence, j.deliveries + 1 AS deliveries, j.releases,
            j.refunds, j.admitted, j.outside_id, j.marked, j.closed_at_seq, j.lane_id, j.version_id, j.submission_id, j.timeout,
            gen_random_uuid() AS token, moment + make_interval(secs => p_granted) AS lease_until,
            EXISTS (SELECT 1 FROM judging_job o WHERE o.thread_id = held.id AND o.state = 'queued' AND o.id <> j.id) AS more INTO r
        FROM judging_job j WHERE j.id = held.head AND j.state = 'queued' AND j.deliveries < j.cap;
    IF r.id IS NULL OR p_granted IS NULL THEN
        RETURN NEXT;
        RETURN;
    END IF;

    -- The job's canonical form: its columns in the order of their names. A column whose value is fixed by this move, or by
    -- the rules of a queued job, is written as that value.
    written := to_char(moment AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"');
    leased := format(
        '{"admitted":%s,"attempt":%s,"cap":%s,"channel":%s,"claimed_at":"%s","closed_at_seq":%s,"created_at":"%s","deliveries":%s,"fence":%s,'
        '"finished_at":null,"granted":%s,"heard":false,"id":"%s","lane":"%s","lease_until":"%s","lost":null,"marked":%s,"outcome":null,'
        '"outside_id":%s,"place":%s,"priority":%s,"reason":null,"refunds":%s,"releases":%s,"replaced_by":null,"runner":"%s","started_at":null,'
        '"state":"running","submission":"%s","thread":"%s","timeout":%s,"token":"%s","urgent":%s,"version":"%s","voided_at":null}',
        r.admitted::text, r.attempt, r.cap, p_channel::text, written, coalesce(r.closed_at_seq::text, 'null'),
        to_char(r.created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'), r.deliveries, r.fence, p_granted, r.id, r.lane_id,
        to_char(r.lease_until AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'), r.marked::text,
        coalesce(to_json(r.outside_id)::text, 'null'), r.place, r.priority, r.refunds, r.releases, p_runner, r.submission_id, held.id, r.timeout,
        r.token, r.urgent::text, r.version_id);
    after := sha256(convert_to(leased, 'UTF8'));
    data := format('{"channel":%s,"granted":%s,"runner":"%s","token":"%s"}', p_channel::text, p_granted, p_runner, r.token);
    chained := sha256(held.tail || convert_to(format(
        '{"actor":"runner:%s","after":"%s","at":"%s","data":%s,"job":"%s","n":%s,"thread":"%s","type":"leased","v":1}',
        p_runner, encode(after, 'hex'), written, data, r.id, held.n + 1, held.id), 'UTF8'));

    -- The record first: the trigger on the job table looks for it. Each update names the state it leaves; if no row
    -- matches, the thread was changed without its lock.
    INSERT INTO judging_ledgerrecord (thread, n, at, v, type, job, actor, data, after, hash)
        VALUES (held.id, held.n + 1, moment, 1, 'leased', r.id, 'runner:' || p_runner, data::jsonb, after, chained);
    UPDATE judging_job j SET
        n = held.n + 1, state = 'running', fence = r.fence, deliveries = r.deliveries, token = r.token, runner_id = p_runner,
        claimed_at = moment, lease_until = r.lease_until, granted = p_granted, heard = false, reason = NULL, channel = p_channel
        WHERE j.id = r.id AND j.state = 'queued' AND j.token IS NULL AND j.deliveries < j.cap;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'job % is not what it was under the lock', r.id USING ERRCODE = 'AZ001';
    END IF;
    INSERT INTO judging_delivery (token, job_id, fence, runner_id, claimed_at, ending, is_fallback, fallback_fleet)
        VALUES (r.token, r.id, r.fence, p_runner, moment, '', is_fallback, CASE WHEN is_fallback THEN who.fleet_id END);
    IF r.more THEN
        SELECT j.id, j.priority, j.created_at, j.place INTO next.head, next.head_priority, next.head_created_at, next.head_place
            FROM judging_job j
            WHERE j.thread_id = held.id AND j.state = 'queued'
            ORDER BY (j.deliveries = 0 AND NOT j.admitted), NOT j.urgent, j.place LIMIT 1;
    END IF;
    UPDATE judging_thread t SET
        n = held.n + 1, tail = chained, last_at = moment, head = next.head, head_priority = next.head_priority,
        head_created_at = next.head_created_at, head_place = next.head_place, running = r.id, claimable = false
        WHERE t.id = held.id AND t.n = held.n AND t.running IS NULL;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'thread % is not what it was under the lock', held.id USING ERRCODE = 'AZ001';
    END IF;

    -- The rows that go to the runner with the job. OFFSET 0 makes the planner begin with the submission's own files.
    SELECT p.id, coalesce(p.sha256, ''), v.props, s.props,
            (SELECT coalesce(json_agg(json_build_object('name', f.name, 'fileName', f.file_name, 'fileId', f.file_id,
                    'sha256', d.sha256, 'sizeBytes', d.size_bytes) ORDER BY f.position), '[]')::text
                FROM (SELECT * FROM judging_submissionfile o WHERE o.submission_id = s.id OFFSET 0) f,
                    LATERAL (SELECT o.sha256, o.size_bytes FROM judging_storedfile o WHERE o.id = f.file_id OFFSET 0) d)
            INTO package, package_sha256, version_props, props, files
        FROM judging_submission s JOIN judging_problemversion v ON v.id = r.version_id
        LEFT JOIN judging_storedfile p ON p.id = v.package_id
        WHERE s.id = r.submission_id;
    answer := 'held';
    problem_type := held.problem_type;
    config := held.config;
    RETURN NEXT;
END
$$;

-- Delete those of these members of a fleet that hold no job, and return their number. Their results
-- keep their ids.
--
-- The fleet takes over their count of jobs, and the files that they sent about themselves. A file
-- replaces an earlier one of the same name. A job whose output has arrived no longer needs its
-- runner.
CREATE OR REPLACE FUNCTION judge_forget_members(p_fleet uuid, p_members uuid[]) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    gone uuid[];
    judged bigint;
    file record;
BEGIN
    PERFORM FROM runners_runner f WHERE f.id = p_fleet FOR NO KEY UPDATE;
    -- This waits for a claim that is under way, so only the next statement is sure to see its job.
    PERFORM FROM runners_runner m WHERE m.id = ANY (p_members) ORDER BY m.id FOR UPDATE;
    -- A revoked member stays until an operator forgets it or its fleet, or its key could register again.
    SELECT array_agg(m.id), sum(m.jobs_done) INTO gone, judged
        FROM runners_runner m WHERE m.id = ANY (p_members) AND m.fleet_id = p_fleet AND m.state = 'approved'
            AND NOT EXISTS (SELECT FROM judging_job j WHERE j.runner_id = m.id AND j.state = 'running' AND j.outcome IS NULL);
    IF gone IS NULL THEN
        RETURN 0;
    END IF;

    FOR file IN SELECT a.id, a.name FROM judging_runnerattachment a WHERE a.runner_id = ANY (gone) ORDER BY a.created_at LOOP
        DELETE FROM judging_runnerattachment a WHERE a.runner_id = p_fleet AND a.name = file.name;
        UPDATE judging_runnerattachment a SET runner_id = p_fleet WHERE a.id = file.id;
    END LOOP;
    UPDATE runners_runner f SET jobs_done = f.jobs_done + judged WHERE f.id = p_fleet AND judged > 0;
    DELETE FROM runners_bearertoken t WHERE t.runner_id = ANY (gone);
    DELETE FROM runners_channelkey k WHERE k.runner_id = ANY (gone);
    DELETE FROM runners_runner m WHERE m.id = ANY (gone);
    RETURN cardinality(gone);
END
$$;

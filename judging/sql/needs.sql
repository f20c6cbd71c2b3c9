-- What a job needs of a runner besides its lane's type and pools.
--
-- Needs are one text: the id of the problem's version, a space, and the submission's language. A claimable thread keeps those of
-- its next job in an index, so that a claim steps over all jobs with the same needs at once.
-- For a program of the jury's own, a star stands in the place of the space (is_of_jury.sql).
-- After a runner had too little memory for the job, the text ends with MIB and the room that it asks for (least_room.sql).
-- A job that waits for a missing file has needs of its own, which keep it from every runner (is_held.sql).
CREATE OR REPLACE FUNCTION judge_needs(p_job uuid) RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    job record;
    named text;
    room text := '';
    mark text := ' ';
    misses_file boolean;
BEGIN
    SELECT j.version_id, j.fence, s.props, s.author, l.problem_type INTO job
        FROM judging_job j JOIN judging_submission s ON s.id = j.submission_id JOIN judging_lane l ON l.id = j.lane_id WHERE j.id = p_job;
    IF job.fence > 0 THEN
        -- Through JSON, because an early migration calls this function before the columns exist.
        SELECT coalesce('MIB' || max((to_jsonb(d)->>'needs_mib')::integer), ''), bool_or(to_jsonb(d)->>'missed_at' IS NOT NULL)
            INTO room, misses_file FROM judging_delivery d WHERE d.job_id = p_job;
        IF misses_file THEN
            RETURN job.version_id || '*MISSING';
        END IF;
    END IF;
    -- A job that generates tests needs only its type, unless its plan is too new for some runners. Nobody can judge its version,
    -- so the needs say what the job does, in capitals, which no language has.
    IF job.problem_type = 'generate-tests@1' THEN
        IF EXISTS (SELECT 1 FROM judging_versionfacts f WHERE f.version_id = job.version_id
                AND f.features && '{recipes,function-calls,hidden-code,eval-macro}') THEN
            RETURN job.version_id || '*GENERATING' || room;
        END IF;
        RETURN room;
    END IF;
    IF job.props <> '' AND job.problem_type <> 'output-only@1' THEN
        BEGIN
            named := nullif(lower(left(job.props::json->>'language', 100)), 'zip');
        EXCEPTION WHEN data_exception OR statement_too_complex THEN
            -- JSON allows characters that PostgreSQL cannot read. The runner then decides about the language.
            named := NULL;
        END;
    END IF;
    -- A team's run has no author either.
    IF job.author IS NULL AND job.problem_type <> 'run@1' THEN
        mark := '*';
    END IF;
    RETURN coalesce(job.version_id || mark || coalesce(named, '') || room, '');
END
$$;

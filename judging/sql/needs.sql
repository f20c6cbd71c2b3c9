-- What a job needs of a runner besides its lane's type and pools, and whether a runner has it.
--
-- Needs are one text: the id of the problem's version, a space, and the submission's language. A claimable thread keeps those of
-- its next job in an index, so that a claim steps over all jobs with the same needs at once.
CREATE OR REPLACE FUNCTION judge_needs(p_job uuid) RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    job record;
    named text;
BEGIN
    SELECT j.version_id, s.props, l.problem_type INTO job
        FROM judging_job j JOIN judging_submission s ON s.id = j.submission_id JOIN judging_lane l ON l.id = j.lane_id WHERE j.id = p_job;
    IF job.props <> '' AND job.problem_type <> 'output-only@1' THEN
        BEGIN
            named := nullif(lower(left(job.props::json->>'language', 100)), 'zip');
        EXCEPTION WHEN data_exception OR statement_too_complex THEN
            -- JSON allows characters that PostgreSQL cannot read. The runner then decides about the language.
            named := NULL;
        END;
    END IF;
    RETURN coalesce(job.version_id || ' ' || coalesce(named, ''), '');
END
$$;

CREATE OR REPLACE FUNCTION judge_keep_needs() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.head_needs := judge_needs(NEW.head);
    RETURN NEW;
END
$$;
CREATE OR REPLACE TRIGGER threads_keep_needs BEFORE UPDATE OF head, claimable ON judging_thread
    FOR EACH ROW WHEN (NEW.claimable) EXECUTE FUNCTION judge_keep_needs();

-- Answers:
--   language  the runner declared its languages and lacks this one. A name that neither the server nor any runner knows is no
--             obstacle: a runner then tells the author that there is no such language
--   old       it is a generation of our runner that would misread the package
--   unread    it is an older generation, and the package has to be read to know more
--   yes       it can judge the job
-- The newest generation, 3, is GENERATION in runners/agent.
CREATE OR REPLACE FUNCTION judge_fits(p_needs text, p_config text, p_generation smallint, p_languages text[], p_missing text[])
RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    named text := substr(p_needs, 38);
    needed smallint;
BEGIN
    IF named = ANY (p_missing) THEN
        RETURN 'language';
    END IF;
    IF named <> '' AND named <> ALL (p_languages) THEN
        IF EXISTS (SELECT 1 FROM runners_runner u WHERE u.state = 'approved' AND named = ANY (u.languages)) THEN
            RETURN 'language';
        END IF;
    END IF;
    IF p_generation < 3 AND p_needs <> '' THEN
        SELECT g.generation INTO needed FROM judging_packagegeneration g
            WHERE g.version = left(p_needs, 36)::uuid AND g.config_sha256 = encode(sha256(convert_to(p_config, 'UTF8')), 'hex');
        RETURN CASE WHEN needed IS NULL THEN 'unread' WHEN needed > p_generation THEN 'old' ELSE 'yes' END;
    END IF;
    RETURN 'yes';
END
$$;

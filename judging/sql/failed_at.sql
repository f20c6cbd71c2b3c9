-- The runners whose lease of this job brought no verdict. None of them gets it as a fallback.
CREATE OR REPLACE FUNCTION judge_failed_at(p_job uuid) RETURNS uuid[] LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(SELECT d.runner_id FROM judging_delivery d WHERE d.job_id = p_job AND (d.failure <> '' OR d.needs_mib IS NOT NULL));
END
$$;

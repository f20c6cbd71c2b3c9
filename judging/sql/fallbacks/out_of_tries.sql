-- Return the runners and fleets that no longer get this job as a fallback.
--
-- A fallback's leases do not count as the job's tries. So without these limits, a job that breaks
-- every runner would circle for ever. A runner gets a job twice. A fleet gets it five times in all,
-- because it replaces its members. Every lease counts here, unless the server missed a file.
CREATE OR REPLACE FUNCTION judge_out_of_tries(p_job uuid) RETURNS uuid[] LANGUAGE plpgsql STABLE AS $$
DECLARE
    runners uuid[];
    fleets uuid[];
BEGIN
    runners := ARRAY(SELECT d.runner_id FROM judging_delivery d
        WHERE d.job_id = p_job AND d.is_fallback AND d.missed_by IS NULL GROUP BY d.runner_id HAVING count(*) >= 2);
    fleets := ARRAY(SELECT d.fallback_fleet FROM judging_delivery d
        WHERE d.job_id = p_job AND d.fallback_fleet IS NOT NULL AND d.missed_by IS NULL GROUP BY d.fallback_fleet HAVING count(*) >= 5);
    IF fleets = '{}' THEN
        RETURN runners;
    END IF;
    RETURN runners || fleets || ARRAY(SELECT m.id FROM runners_runner m WHERE m.fleet_id = ANY (fleets));
END
$$;

-- Whether a runner matches a lane. `matches` in runners/matching.py is the same rule in Python.
--
-- The protocol offers a job only if four questions are answered with yes:
--   1. Has the runner declared the problem's type?
--   2. Is its external flag that of the problem?
--   3. Does it serve one of the work's pools? (shares_pool.sql; p_any_pool leaves this out)
--   4. Is no other attempt at the submission being judged? That is the thread's `claimable`, which write.sql keeps.
--
-- Assize adds what one job needs: fits.sql, withdrawn.sql, least_room.sql and needs_sandbox.sql.
-- To ask for all of it, call runners_for.sql.
--
-- One expression, so that PostgreSQL puts it into the query that calls it.
CREATE OR REPLACE FUNCTION judge_matches(p_type text, p_external boolean, p_pools varchar[],
    p_runner_types text[], p_runner_external boolean, p_runner_tags varchar[], p_any_pool boolean DEFAULT false)
RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT p_type = ANY (p_runner_types)
    AND p_external = p_runner_external
    AND (p_any_pool OR judge_shares_pool(p_pools, p_runner_tags))
$$;

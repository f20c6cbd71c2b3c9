-- Return those of these pools that are not paused. A runner gets a job only through such a pool.
--
-- This is PL/pgSQL, so that a connection keeps the query's plan.
CREATE OR REPLACE FUNCTION judge_open_pools(p_pools varchar[]) RETURNS varchar[] LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT pool FROM unnest(p_pools) pool
        WHERE NOT EXISTS (SELECT FROM runners_pool p WHERE p.name = pool AND p.paused_at IS NOT NULL));
END
$$;

-- Return true if a runner with these tags serves one of a lane's pools. A runner without tags
-- serves `default`.
--
-- This is a single expression, so that PostgreSQL inlines it.
CREATE OR REPLACE FUNCTION judge_shares_pool(p_pools varchar[], p_tags varchar[]) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT p_pools && CASE WHEN cardinality(p_tags) = 0 THEN '{default}' ELSE p_tags END
$$;

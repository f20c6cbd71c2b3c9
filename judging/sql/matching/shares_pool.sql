-- Whether a runner with these tags serves one of a lane's pools. No tags mean `default`, and a lane always names its pools.
--
-- One expression, as in matches.sql.
CREATE OR REPLACE FUNCTION judge_shares_pool(p_pools varchar[], p_tags varchar[]) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
SELECT p_pools && CASE WHEN cardinality(p_tags) = 0 THEN '{default}' ELSE p_tags END
$$;

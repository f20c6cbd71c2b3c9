-- Answer the points of each subtask in a runner's report; empty when it has none, or something else than finite numbers.
--
-- The checker of results reads the same with `subtasks_in` (contests/standings/published.py).
CREATE OR REPLACE FUNCTION contest_reported_subtasks(p_props text) RETURNS double precision[] LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    scores json := contest_member(p_props, 'groupScores');
BEGIN
    IF json_typeof(scores) IS DISTINCT FROM 'array' THEN
        RETURN '{}';
    END IF;
    IF EXISTS (SELECT FROM json_array_elements(scores) score WHERE json_typeof(score) <> 'number') THEN
        RETURN '{}';
    END IF;
    -- PostgreSQL refuses a number that is too close to 0, where other readers of JSON round it.
    RETURN ARRAY(
        SELECT CASE WHEN abs(score::numeric) < 1e-323 THEN 0 ELSE score::double precision END
        FROM json_array_elements_text(scores) score);
EXCEPTION WHEN numeric_value_out_of_range THEN
    RETURN '{}';
END
$$;

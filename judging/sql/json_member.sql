-- Return the JSON text at this path of a stored document. Return NULL if it is absent, or if the
-- document is not JSON.
CREATE OR REPLACE FUNCTION judge_json_member(p_document text, VARIADIC p_path text[]) RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    -- JSON allows an escaped NUL or half of a surrogate pair, but PostgreSQL would refuse the whole document.
    RETURN regexp_replace(nullif(p_document, ''), '\\u(0000|d[89a-f]\w\w)', '\\ufffd', 'gi')::json #> p_path;
EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
    RETURN NULL;
END
$$;

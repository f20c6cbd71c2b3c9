-- Return a configuration as the ledger stores it. A judge's own settings are replaced by their
-- salted digest, in the member `rest`.
CREATE OR REPLACE FUNCTION judge_public_configuration(p_config text, p_salt text) RETURNS text
LANGUAGE plpgsql IMMUTABLE SET search_path FROM CURRENT AS $$
DECLARE
    own jsonb := judge_own_settings(p_config);
    rest jsonb := jsonb_build_object('rest', encode(sha256(convert_to(p_salt || own::text, 'UTF8')), 'hex'));
BEGIN
    IF coalesce(p_salt, '') = '' OR own = '{}' THEN
        RETURN p_config;
    END IF;
    RETURN (coalesce(judge_json_member(p_config, VARIADIC '{}')::jsonb, '{}') - ARRAY(SELECT jsonb_object_keys(own)) || rest)::text;
EXCEPTION WHEN data_exception THEN
    RETURN rest::text;
END
$$;

-- Return a judge's own settings, which can be secret. They are the members of a configuration that
-- affect neither limits nor points.
CREATE OR REPLACE FUNCTION judge_own_settings(p_config text) RETURNS jsonb LANGUAGE plpgsql IMMUTABLE SET search_path FROM CURRENT AS $$
BEGIN
    RETURN coalesce(judge_json_member(p_config, VARIADIC '{}')::jsonb, CASE WHEN p_config <> '' THEN jsonb_build_object('', p_config) END, '{}')
        - '{allTests,contestTimeFactors,groups,languages,limits,overrideLimits,scaleToPoints}'::text[];
EXCEPTION WHEN data_exception THEN
    RETURN jsonb_build_object('', p_config);
END
$$;

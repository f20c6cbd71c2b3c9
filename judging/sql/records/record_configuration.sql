-- Record what runners are told of a problem in a contest besides its package, such as another time limit: in the thread of the lane.
CREATE OR REPLACE FUNCTION judge_record_configuration() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
    -- The first migrations run this too, before the salt exists.
    was text := judge_public_configuration(OLD.config, to_jsonb(OLD)->>'config_salt');
    now text := judge_public_configuration(NEW.config, to_jsonb(NEW)->>'config_salt');
BEGIN
    PERFORM judge_record_change(
        coalesce(NEW.id, OLD.id), 'configuration', coalesce(NEW.id, OLD.id),
        CASE WHEN OLD.config <> '' THEN jsonb_build_object('config', was) END,
        CASE WHEN NEW.config <> '' THEN jsonb_build_object('config', now) END,
        CASE WHEN was <> OLD.config OR now <> NEW.config THEN 2 ELSE 1 END);
    RETURN NULL;
END
$$;
DROP TRIGGER IF EXISTS configurations_are_recorded ON judging_lane;
CREATE CONSTRAINT TRIGGER configurations_are_recorded AFTER INSERT OR UPDATE OF config OR DELETE ON judging_lane
    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION judge_record_configuration();

-- A configuration without the members that limits and points are computed from: what is left is a judge's own, and can be secret.
CREATE OR REPLACE FUNCTION judge_own_settings(p_config text) RETURNS jsonb LANGUAGE plpgsql IMMUTABLE SET search_path FROM CURRENT AS $$
BEGIN
    RETURN coalesce(judge_json_member(p_config, VARIADIC '{}')::jsonb, CASE WHEN p_config <> '' THEN jsonb_build_object('', p_config) END, '{}')
        - '{allTests,contestTimeFactors,groups,languages,limits,overrideLimits,scaleToPoints}'::text[];
EXCEPTION WHEN data_exception THEN
    RETURN jsonb_build_object('', p_config);
END
$$;

-- A configuration as the ledger has it: a judge's own settings give way to the member `rest`, which is their salted digest.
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

-- A lane gets its salt with the first new settings, and keeps it: equal settings then have equal digests, and outdate no verdict.
CREATE OR REPLACE FUNCTION judge_salt_configuration() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
    NEW.config_salt := coalesce(OLD.config_salt, '');
    IF NEW.config_salt = '' AND judge_own_settings(NEW.config) <> judge_own_settings(OLD.config) THEN
        NEW.config_salt := replace(gen_random_uuid()::text, '-', '');
    END IF;
    RETURN NEW;
END
$$;
DO $$ BEGIN IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('judging_lane') AND attname = 'config_salt') THEN
    CREATE OR REPLACE TRIGGER configurations_are_salted BEFORE INSERT OR UPDATE OF config, config_salt ON judging_lane
        FOR EACH ROW EXECUTE FUNCTION judge_salt_configuration();
END IF; END $$;

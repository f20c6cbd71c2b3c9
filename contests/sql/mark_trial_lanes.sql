-- Mark a contest's lanes (mark_lanes_of.sql) when the contest becomes a trial run or stops being one.
CREATE OR REPLACE FUNCTION contest_mark_trial_lanes() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
    PERFORM contest_mark_lanes_of(NEW.id, NEW.demo);
    RETURN NULL;
END
$$;
-- An upgrade installs the functions before the column is there, and again afterwards. That marks the trial runs that exist.
DO $triggers$
BEGIN
    IF to_regclass('contests_runlane') IS NOT NULL
        AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('judging_lane') AND attname = 'is_trial') THEN
        CREATE OR REPLACE TRIGGER trial_lanes_are_marked AFTER UPDATE OF demo ON contests_activity
            FOR EACH ROW WHEN (OLD.demo <> NEW.demo) EXECUTE FUNCTION contest_mark_trial_lanes();
        PERFORM contest_mark_lanes_of(id, true) FROM contests_activity WHERE demo;
    END IF;
END
$triggers$;

-- Return a name for this database cluster and its timeline. A restored dump or a promoted standby
-- has another name.
--
-- The name is empty if the role may not call the control functions, or a managed service such as
-- Aurora refuses them.
CREATE OR REPLACE FUNCTION judge_server() RETURNS text LANGUAGE plpgsql STABLE AS $$
DECLARE
    promoted_to integer;
BEGIN
    -- After a promotion, the checkpoint keeps the old timeline for up to some minutes. Meanwhile the recovery's record
    -- has the new one. The next checkpoint clears that record, so read it first.
    SELECT r.min_recovery_end_timeline INTO promoted_to FROM pg_control_recovery() r;
    RETURN (
        SELECT s.system_identifier || '/' || greatest(c.timeline_id, promoted_to)
        FROM pg_control_system() s, pg_control_checkpoint() c);
EXCEPTION WHEN insufficient_privilege OR object_not_in_prerequisite_state OR feature_not_supported THEN
    RETURN '';
END
$$;

-- Copy the needs (needs.sql) and the turn (turn_of.sql) of a claimable thread's next job into the
-- thread's row.
CREATE OR REPLACE FUNCTION judge_keep_needs() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.head_needs := judge_needs(NEW.head);
    SELECT judge_turn_of(l.problem_type, l.event) INTO NEW.head_turn
        FROM judging_lane l WHERE l.id = NEW.lane_id;
    RETURN NEW;
END
$$;
CREATE OR REPLACE TRIGGER threads_keep_needs BEFORE UPDATE OF head, claimable ON judging_thread
    FOR EACH ROW WHEN (NEW.claimable) EXECUTE FUNCTION judge_keep_needs();

-- When a thread's row is deleted, store where its records ended. Otherwise its last records could
-- be removed unnoticed.
CREATE OR REPLACE FUNCTION judge_seal_thread() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
    IF OLD.n > 0 THEN
        INSERT INTO judging_threadseal (thread, n, tail) VALUES (OLD.id, OLD.n, OLD.tail);
    END IF;
    RETURN NULL;
END
$$;
CREATE OR REPLACE TRIGGER thread_leaves_seal AFTER DELETE ON judging_thread FOR EACH ROW EXECUTE FUNCTION judge_seal_thread();

CREATE FUNCTION after(milliseconds float8) RETURNS timestamptz STABLE
  RETURN now() + milliseconds * interval '1 millisecond';

CREATE FUNCTION retry(attempts int) RETURNS timestamptz STABLE
  RETURN after(1000 * least(2 ^ least(attempts, 10), 600));

-- Returns true if no transaction has locked a row, except for the one that has committed it. This
-- spares the usual request a lock of its own.
CREATE FUNCTION is_free(creator xid, locker xid) RETURNS bool IMMUTABLE
  RETURN locker = '0' OR locker = creator;

-- Locks the row of an actor. Returns false if another transaction has it, and `waits` is not set.
CREATE FUNCTION lock_row(i text, waits bool) RETURNS bool AS $$ BEGIN
  IF waits THEN
    PERFORM FROM actors WHERE id = i FOR NO KEY UPDATE;
    RETURN true;
  END IF;
  PERFORM FROM actors WHERE id = i FOR NO KEY UPDATE SKIP LOCKED;
  RETURN FOUND OR NOT EXISTS (SELECT FROM actors WHERE id = i);
END $$ LANGUAGE plpgsql;

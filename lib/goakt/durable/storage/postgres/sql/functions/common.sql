CREATE FUNCTION after(milliseconds float8) RETURNS timestamptz STABLE
  RETURN now() + milliseconds * interval '1 millisecond';

-- Returns true if no transaction has locked a row, except for the one that has committed it. This
-- spares the usual request a lock of its own. The arguments are the row's xmin and xmax.
CREATE FUNCTION is_free(creator xid, locker xid) RETURNS bool IMMUTABLE
  RETURN locker = '0' OR locker = creator;

-- Finds the row of an actor. An old snapshot keeps all versions of it, and the live one is usually the
-- last. A range, unlike an equality, can be scanned from its end. The planner inlines this function.
-- No other row gets the address during a request, because its snapshot keeps that version from being removed.
CREATE FUNCTION row_of(actor text)
RETURNS TABLE (address tid, token uuid, created bigint, version bigint, type text, state bytea, fronts queue_fronts)
STABLE AS $$
  SELECT ctid, token, created, version, type, state, fronts FROM actors
  WHERE id BETWEEN actor AND actor ORDER BY id DESC LIMIT 1
$$ LANGUAGE sql;

-- Locks the row of an actor. Returns false if another transaction has it, and `waits` is not set.
CREATE FUNCTION lock_row(actor text, waits bool) RETURNS bool AS $$ BEGIN
  IF waits THEN
    PERFORM FROM actors WHERE id = actor FOR NO KEY UPDATE;
    RETURN true;
  END IF;
  PERFORM FROM actors WHERE id = actor FOR NO KEY UPDATE SKIP LOCKED;
  RETURN FOUND OR NOT EXISTS (SELECT FROM actors WHERE id = actor);
END $$ LANGUAGE plpgsql;

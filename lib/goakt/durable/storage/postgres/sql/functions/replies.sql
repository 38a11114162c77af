-- The replies that are stored under idempotency keys. A key may be used again when it has expired,
-- even if no poll has removed its row yet.

-- The caller has locked the actor's row, so nobody else adds the key. A new one thus needs no ON CONFLICT,
-- which would write a second record to the log.
CREATE FUNCTION store_reply(actor text, reply new_reply) RETURNS void AS $$ BEGIN
  INSERT INTO replies (id, key, body, expires) SELECT actor, reply.key, reply.body, after(reply.retention_ms)
  WHERE NOT EXISTS (SELECT FROM replies WHERE id = actor AND key = reply.key);
  IF FOUND THEN RETURN; END IF;
  INSERT INTO replies (id, key, body, expires) VALUES (actor, reply.key, reply.body, after(reply.retention_ms))
  ON CONFLICT (id, key) DO UPDATE SET body = excluded.body, expires = excluded.expires;
END $$ LANGUAGE plpgsql;

-- Stores each reply for the actor in the same place. Of two with the same actor and key, the later remains.
CREATE FUNCTION store_replies(ids text[], added new_reply[]) RETURNS void AS $$
DECLARE
  inserted bigint;
BEGIN
  INSERT INTO replies (id, key, body, expires)
  SELECT DISTINCT ON (actor COLLATE "C", (reply).key COLLATE "C") actor, (reply).key, (reply).body, after((reply).retention_ms)
  FROM (SELECT unnest(ids) AS actor, unnest(added) AS reply) batch
  WHERE NOT EXISTS (SELECT FROM replies WHERE id = actor AND key = (reply).key OFFSET 0);
  GET DIAGNOSTICS inserted = ROW_COUNT;
  IF inserted = cardinality(ids) THEN RETURN; END IF;
  FOR place IN 1..cardinality(ids) LOOP
    PERFORM store_reply(ids[place], added[place]);
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Returns up to `max_keys` keys of an actor that have not expired. The scan begins at the present, so
-- it meets neither expired rows nor the dead ones that their removal leaves. If two ids have the same
-- hash, each gets the keys of the other as well, which costs at most a lookup.
CREATE FUNCTION some_keys(actor text, max_keys bigint) RETURNS TABLE (key text) STABLE AS $$
  SELECT key FROM replies
  WHERE (hashtextextended(id, 0), expires) > (hashtextextended(actor, 0), now())
    AND hashtextextended(id, 0) <= hashtextextended(actor, 0)
  ORDER BY hashtextextended(id, 0), expires LIMIT max_keys
$$ LANGUAGE sql;

-- Returns the reply for each pair of id and key, or NULL if there is none. It ends after the reply with
-- which they reach `max_bytes`.
CREATE FUNCTION look_up(caller text[], ids text[], keys text[], max_bytes bigint) RETURNS SETOF bytea AS $$
DECLARE
  reply bytea;
  bytes bigint := 0;
BEGIN
  PERFORM guard(caller);
  FOR reply IN
    SELECT (SELECT CASE WHEN expires > now() THEN body END FROM replies WHERE id = wanted.id AND key = wanted.key)
    FROM unnest(ids, keys) WITH ORDINALITY wanted (id, key, place) ORDER BY place
  LOOP
    RETURN NEXT reply;
    bytes := bytes + coalesce(length(reply), 0);
    EXIT WHEN bytes >= max_bytes;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Removes up to `max_rows` replies that have expired since that time, without waiting for any. Returns
-- where to continue; see bookmarks.sql.
CREATE FUNCTION expire_replies(since timestamptz, max_rows bigint) RETURNS timestamptz AS $$
DECLARE
  front timestamptz;
BEGIN
  SELECT expires INTO front FROM replies WHERE expires BETWEEN since AND now() ORDER BY expires LIMIT 1;
  IF NOT FOUND THEN RETURN now(); END IF;
  DELETE FROM replies WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM replies WHERE expires BETWEEN front AND now() ORDER BY expires LIMIT max_rows FOR UPDATE SKIP LOCKED));
  RETURN front;
END $$ LANGUAGE plpgsql;

-- Returns one row for each request, which is NULL if there is no reply.
CREATE FUNCTION look_up(caller text[], ids text[], keys text[]) RETURNS SETOF bytea AS $$ BEGIN
  PERFORM guard(caller);
  RETURN QUERY SELECT (SELECT CASE WHEN expires > now() THEN body END FROM replies WHERE id = i AND key = k)
    FROM unnest(ids, keys) WITH ORDINALITY w (i, k, o) ORDER BY o;
END $$ LANGUAGE plpgsql;

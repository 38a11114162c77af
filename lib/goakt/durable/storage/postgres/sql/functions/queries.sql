-- A statement cannot set its own statement_timeout, and a pooler allows no setting beyond one statement.
-- So a query looks at the clock for each row.
CREATE FUNCTION time_out() RETURNS bool AS $$ BEGIN
  RAISE query_canceled USING MESSAGE = 'the query has examined too many index entries to end in time';
END $$ LANGUAGE plpgsql COST 1;

CREATE FUNCTION in_time(deadline timestamptz) RETURNS bool
  RETURN clock_timestamp() < deadline OR time_out();

-- Returns the first `most` positions between (v0, i0) and (v1, i1) in the index of the field `f`.
CREATE FUNCTION in_order(k text, f text, v0 bytea, i0 text, v1 bytea, i1 text, descends bool, most bigint)
RETURNS TABLE (v bytea, i text) STABLE AS $$
  (SELECT value, id FROM index_entries WHERE NOT descends AND kind = k AND field = f
    AND (value, id COLLATE "POSIX") > (v0, i0) AND (value, id COLLATE "POSIX") < (v1, i1)
    ORDER BY value, id COLLATE "POSIX" LIMIT most)
  UNION ALL (SELECT value, id FROM index_entries WHERE descends AND kind = k AND field = f
    AND (value, id COLLATE "POSIX") > (v0, i0) AND (value, id COLLATE "POSIX") < (v1, i1)
    ORDER BY value DESC, id COLLATE "POSIX" DESC LIMIT most)
$$ LANGUAGE sql;

-- Returns the ids behind `i0` that have the value `v`, in their order.
CREATE FUNCTION with_value(k text, f text, v bytea, i0 text) RETURNS TABLE (i text) STABLE AS $$
  SELECT id FROM index_entries WHERE kind = k AND field = f AND value = v AND id > i0 COLLATE "POSIX"
    ORDER BY id COLLATE "POSIX"
$$ LANGUAGE sql;

-- Returns the positions of a query, with the equalities in `fields` and `vals` and the range in `f`, `low`
-- and `high`. It chooses its own way, because statistics do not know how rare a value is: it walks
-- through the entries of one condition, and probes those of the others. That is the range, in rounds
-- of growing length, until sorting the actors of an equality proves cheaper.
CREATE FUNCTION find_matches(k text, fields text[], vals bytea[], f text, low bytea, high bytea, descends bool,
  repeats bool, v0 bytea, i0 text, v1 bytea, i1 text, most bigint, steps bigint, deadline timestamptz)
RETURNS TABLE (found_value bytea, found_id text) STABLE AS $$
DECLARE way text; n int := 1; reach text; ef text; ev bytea; last record; added bigint; BEGIN
  LOOP
    IF cardinality(fields) > 1 OR cardinality(fields) = 1 AND f <> '' THEN
      -- The equality whose next entries reach furthest.
      SELECT o, (SELECT i FROM with_value(k, uf, uv, CASE f WHEN '' THEN i0 ELSE '' END)
          OFFSET CASE f WHEN '' THEN 100 ELSE steps END LIMIT 1) COLLATE "C" AS furthest INTO n, reach
        FROM unnest(fields, vals) WITH ORDINALITY u (uf, uv, o) ORDER BY furthest DESC NULLS FIRST LIMIT 1;
    END IF;
    way := CASE WHEN fields = '{}' THEN CASE f WHEN '' THEN 'kind' ELSE 'range' END
      WHEN f = '' THEN 'equality' WHEN reach IS NULL THEN 'sort' ELSE 'range' END;
    IF way IN ('equality', 'sort') THEN
      ef := fields[n];
      ev := vals[n];
      fields := fields[:n - 1] || fields[n + 1:];
      vals := vals[:n - 1] || vals[n + 1:];
    END IF;
    RETURN QUERY SELECT v, i FROM (
        (SELECT ''::bytea AS v, id AS i FROM actors WHERE way = 'kind' AND id > i0 AND id < i1 AND type <> ''
          ORDER BY id)
        UNION ALL SELECT '', i FROM with_value(k, ef, ev, i0) WHERE way = 'equality'
        UNION ALL SELECT v, i FROM in_order(k, f, v0, i0, v1, i1, descends, steps) WHERE way = 'range'
        UNION ALL (SELECT value, i FROM with_value(k, ef, ev, ''), LATERAL (SELECT value FROM index_entries
            WHERE id = i AND field = f AND value BETWEEN v0 AND v1 AND in_time(deadline) OFFSET 0) r
          WHERE way = 'sort' AND (value, i) > (v0, i0) AND (value, i) < (v1, i1)
          ORDER BY CASE WHEN descends THEN value END DESC, CASE WHEN descends THEN i END DESC, value, i)
        OFFSET 0) candidates
      WHERE in_time(deadline)
        -- The first equality is probed without the cost of a loop.
        AND (cardinality(fields) = 0 OR EXISTS (SELECT FROM index_entries
          WHERE id = i AND field = fields[1] AND value = vals[1] OFFSET 0))
        AND (cardinality(fields) <= 1 OR NOT EXISTS (SELECT FROM unnest(fields[2:], vals[2:]) u (uf, uv)
          WHERE (SELECT true FROM index_entries WHERE id = i AND field = uf AND value = uv) IS NULL))
        AND (NOT repeats OR (SELECT true FROM index_entries WHERE id = i AND field = f
          AND value >= CASE WHEN descends THEN v || '\x00'::bytea ELSE low END
          AND value < CASE WHEN descends THEN high ELSE v END LIMIT 1) IS NULL)
      LIMIT most;
    GET DIAGNOSTICS added = ROW_COUNT;
    most := most - added;
    EXIT WHEN way <> 'range' OR most = 0;
    SELECT * INTO last FROM in_order(k, f, v0, i0, v1, i1, descends, steps) OFFSET steps - 1;
    EXIT WHEN NOT FOUND;
    IF descends THEN v1 := last.v; i1 := last.i; ELSE v0 := last.v; i0 := last.i; END IF;
    steps := 4 * steps;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Returns one row without `i` that has a count in `x`, or a stale stamp in `t`; or else a page, in which
-- the rows beyond `max_bytes` have no version. STABLE gives all its statements one snapshot.
CREATE FUNCTION query_index(caller text[], k text, fields text[], vals bytea[], f text, low bytea, high bytea,
  descends bool, repeats bool, v0 bytea, i0 text, v1 bytea, i1 text, most bigint, steps bigint,
  output text, max_bytes bigint, timeout bigint)
RETURNS TABLE (v bytea, i text, x bigint, t text, b bytea) STABLE AS $$
DECLARE deadline timestamptz := after(timeout); BEGIN
  PERFORM guard(caller);
  SELECT s INTO t FROM stale_stamps(k, array_remove(fields || f, ''), false);
  IF FOUND THEN
    RETURN NEXT;
  ELSIF output = 'count' THEN
    SELECT count(*) INTO x
      FROM find_matches(k, fields, vals, f, low, high, descends, repeats, v0, i0, v1, i1, NULL, steps, deadline);
    RETURN NEXT;
  ELSIF output = 'ids' THEN
    RETURN QUERY SELECT *, 0::bigint, NULL::text, NULL::bytea
      FROM find_matches(k, fields, vals, f, low, high, descends, repeats, v0, i0, v1, i1, most, steps, deadline);
  ELSE
    RETURN QUERY SELECT found_value, found_id, CASE WHEN fits THEN version END, type,
        CASE WHEN fits THEN state END
      FROM (SELECT *, sum(length(state)) OVER (ROWS UNBOUNDED PRECEDING) - length(state) < max_bytes AS fits
        FROM find_matches(k, fields, vals, f, low, high, descends, repeats, v0, i0, v1, i1, most, steps, deadline),
          LATERAL (SELECT version, type, state FROM actors WHERE id = found_id OFFSET 0) a) r;
  END IF;
END $$ LANGUAGE plpgsql;

-- Answers an IndexQuery of durable/storage/index.h. Read it from the end.
--
-- Statistics do not know how rare a value is, so a query chooses its own way: it walks through the
-- entries of one condition, and probes those of the others. Each scan asks for the order of the index
-- that it needs, which the other index of the table could deliver only with a sort.

-- The condition that a field has a value.
CREATE TYPE index_equality AS (field text COLLATE "C", value bytea);

-- A place in the order of a query. Without a range, the value is empty.
CREATE TYPE index_position AS (value bytea, id text COLLATE "C");

-- Where a query searches, and in which order.
CREATE TYPE index_scope AS (
  kind text,
  -- See IndexRange. The field is empty if the query has none.
  field text,
  from_value bytea,
  to_value bytea,
  is_descending bool,
  is_repeated bool,
  -- What is left to search lies between these two positions.
  lower_value bytea,
  lower_id text,
  upper_value bytea,
  upper_id text
);

CREATE TYPE query_limits AS (
  max_rows bigint,  -- NULL for all
  max_bytes bigint,  -- of the states
  steps bigint,  -- the number of entries in the next round through a range
  milliseconds bigint
);

-- A statement cannot set its own statement_timeout, and a pooler allows no setting beyond one statement.
-- So a query looks at the clock for each entry.
CREATE FUNCTION time_out() RETURNS bool AS $$ BEGIN
  RAISE query_canceled USING MESSAGE = 'the query has examined too many index entries to end in time';
END $$ LANGUAGE plpgsql COST 1;

-- The time counts from the beginning of the transaction, so the queries of one round trip share it.
CREATE FUNCTION in_time(limits query_limits) RETURNS bool
  RETURN clock_timestamp() - now() < (limits).milliseconds * interval '1 millisecond' OR time_out();

-- Returns the first positions of a range.
CREATE FUNCTION positions_in(scope index_scope, steps bigint) RETURNS SETOF index_position STABLE AS $$
  (SELECT value, id FROM index_entries
    WHERE NOT scope.is_descending AND kind = scope.kind AND field = scope.field
      AND (value, id) > (scope.lower_value, scope.lower_id) AND (value, id) < (scope.upper_value, scope.upper_id)
    ORDER BY value, id LIMIT steps)
  UNION ALL
  (SELECT value, id FROM index_entries
    WHERE scope.is_descending AND kind = scope.kind AND field = scope.field
      AND (value, id) > (scope.lower_value, scope.lower_id) AND (value, id) < (scope.upper_value, scope.upper_id)
    ORDER BY value DESC, id DESC LIMIT steps)
$$ LANGUAGE sql;

-- Returns the actors behind `after_id` that meet an equality, in the order of their ids.
CREATE FUNCTION actors_with(of_kind text, equality index_equality, after_id text)
RETURNS SETOF index_position STABLE AS $$
  SELECT value, id FROM index_entries
    WHERE kind = of_kind AND field = equality.field
      AND (value, id) > (equality.value, after_id) AND value <= equality.value
    ORDER BY value, id
$$ LANGUAGE sql;

-- Returns the values that an actor has in a field, from `from_value` up to but not including `to_value`.
CREATE FUNCTION values_of(actor_id text, of_field text, from_value bytea, to_value bytea)
RETURNS TABLE (value bytea) STABLE AS $$
  SELECT value FROM index_entries
    WHERE id = actor_id AND (field, value) >= (of_field, from_value) AND (field, value) < (of_field, to_value)
    ORDER BY field, value
$$ LANGUAGE sql;

-- Returns one row if the actor meets all equalities. Unlike a function that returns a bool, it becomes
-- part of the caller's plan. OFFSET 0 keeps each probe from becoming a scan of all entries with the value.
CREATE FUNCTION if_meets_all(of_kind text, actor_id text, equalities index_equality[]) RETURNS SETOF bool STABLE AS $$
  SELECT true
    -- The first equality is probed without the cost of a loop.
    WHERE (cardinality(equalities) = 0 OR EXISTS (
      SELECT FROM index_entries
        WHERE (kind, field, value, id) = (of_kind, equalities[1].field, equalities[1].value, actor_id) OFFSET 0))
    AND (cardinality(equalities) <= 1 OR NOT EXISTS (
      SELECT FROM unnest(equalities[2:]) equality WHERE NOT EXISTS (
        SELECT FROM index_entries
          WHERE (kind, field, value, id) = (of_kind, equality.field, equality.value, actor_id) OFFSET 0)))
$$ LANGUAGE sql;

-- Returns one row unless the actor has an earlier value in the range, at which the query returns it instead.
CREATE FUNCTION if_first_value(scope index_scope, actor_id text, own_value bytea) RETURNS SETOF bool STABLE AS $$
  SELECT true WHERE NOT scope.is_repeated OR NOT EXISTS (
    SELECT FROM values_of(actor_id, scope.field,
      CASE WHEN scope.is_descending THEN own_value || E'\\x00'::bytea ELSE scope.from_value END,
      CASE WHEN scope.is_descending THEN scope.to_value ELSE own_value END))
$$ LANGUAGE sql;

-- Returns the equality whose next `steps` entries reach furthest, and whether it has no more than those.
CREATE FUNCTION sparsest(of_kind text, equalities index_equality[], after_id text, steps bigint)
RETURNS TABLE (field text, value bytea, is_short bool) STABLE AS $$
  SELECT equality.field, equality.value, reached.id IS NULL
    FROM unnest(equalities) equality
      LEFT JOIN LATERAL (SELECT id FROM actors_with(of_kind, equality, after_id) OFFSET steps LIMIT 1) reached ON true
    ORDER BY reached.id DESC NULLS FIRST LIMIT 1
$$ LANGUAGE sql;

-- Answers a query that has only equalities.
CREATE FUNCTION walk_equality(scope index_scope, equalities index_equality[], limits query_limits)
RETURNS SETOF index_position STABLE AS $$
DECLARE
  walked index_equality := equalities[1];
BEGIN
  IF cardinality(equalities) > 1 THEN
    SELECT field, value INTO walked FROM sparsest(scope.kind, equalities, scope.lower_id, steps => 100);
  END IF;
  equalities := array_remove(equalities, walked);
  RETURN QUERY SELECT ''::bytea, id
    FROM (SELECT id FROM actors_with(scope.kind, walked, scope.lower_id) WHERE in_time(limits) OFFSET 0) candidate,
      if_meets_all(scope.kind, id, equalities)
    LIMIT limits.max_rows;
END $$ LANGUAGE plpgsql;

-- Answers a query with a range by sorting the few actors that meet the equality `walked`.
CREATE FUNCTION sort_equality(scope index_scope, walked index_equality, others index_equality[], limits query_limits)
RETURNS SETOF index_position STABLE AS $$ BEGIN
  RETURN QUERY SELECT value, id
    FROM (
      SELECT own.value, id
        FROM actors_with(scope.kind, walked, ''),
          values_of(id, scope.field, scope.lower_value, scope.upper_value || E'\\x00'::bytea) own
        WHERE in_time(limits) AND (own.value, id) > (scope.lower_value, scope.lower_id)
          AND (own.value, id) < (scope.upper_value, scope.upper_id)
        ORDER BY CASE WHEN scope.is_descending THEN own.value END DESC,
          CASE WHEN scope.is_descending THEN id END DESC, own.value, id
        OFFSET 0) candidate,
      if_meets_all(scope.kind, id, others), if_first_value(scope, id, value)
    WHERE in_time(limits)
    LIMIT limits.max_rows;
END $$ LANGUAGE plpgsql;

-- Answers a query with a range. It walks through the range in rounds of growing length, until an
-- equality proves to be shorter than the next round.
CREATE FUNCTION walk_range(scope index_scope, equalities index_equality[], limits query_limits)
RETURNS SETOF index_position STABLE AS $$
DECLARE
  short index_equality;
  returned bigint;
  reached index_position;
BEGIN
  LOOP
    SELECT field, value INTO short FROM sparsest(scope.kind, equalities, '', limits.steps) WHERE is_short;
    IF FOUND THEN
      RETURN QUERY SELECT * FROM sort_equality(scope, short, array_remove(equalities, short), limits);
      RETURN;
    END IF;

    RETURN QUERY SELECT value, id
      FROM (SELECT * FROM positions_in(scope, limits.steps) WHERE in_time(limits) OFFSET 0) candidate,
        if_meets_all(scope.kind, id, equalities), if_first_value(scope, id, value)
      LIMIT limits.max_rows;
    GET DIAGNOSTICS returned = ROW_COUNT;
    limits.max_rows := limits.max_rows - returned;
    EXIT WHEN limits.max_rows = 0;

    SELECT * INTO reached FROM positions_in(scope, limits.steps) OFFSET limits.steps - 1;
    EXIT WHEN NOT FOUND;
    IF scope.is_descending THEN
      scope.upper_value := reached.value;
      scope.upper_id := reached.id;
    ELSE
      scope.lower_value := reached.value;
      scope.lower_id := reached.id;
    END IF;
    limits.steps := 4 * limits.steps;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Returns the positions of the actors that a query selects, in its order.
CREATE FUNCTION find_matches(scope index_scope, equalities index_equality[], limits query_limits)
RETURNS SETOF index_position STABLE AS $$
  SELECT * FROM walk_range(scope, equalities, limits) WHERE scope.field <> ''
  UNION ALL
  SELECT * FROM walk_equality(scope, equalities, limits) WHERE scope.field = '' AND cardinality(equalities) > 0
  UNION ALL
  (SELECT '', id FROM actors
    WHERE scope.field = '' AND cardinality(equalities) = 0
      AND id > scope.lower_id AND id < scope.upper_id AND type <> '' AND in_time(limits)
    ORDER BY id LIMIT limits.max_rows)
$$ LANGUAGE sql;

-- Returns one row with `incomplete_stamp` if a state lacks the entries of a field that the query uses.
-- Otherwise it returns one row with `total` if `output` is 'count', and a page if it is 'ids' or 'states'.
-- The rows beyond `max_bytes` have no version. STABLE gives all its statements one snapshot.
CREATE FUNCTION query_index(caller text[], scope index_scope, equalities index_equality[], output text,
  limits query_limits)
RETURNS TABLE (value bytea, id text, version bigint, type text, state bytea, total bigint, incomplete_stamp text)
STABLE SET enable_sort = off AS $$
#variable_conflict use_column
DECLARE
  fields text[] := array_remove(ARRAY[scope.field], '');
BEGIN
  PERFORM guard(caller);
  FOR place IN 1..cardinality(equalities) LOOP
    fields := fields || equalities[place].field;
  END LOOP;
  SELECT stale_stamp INTO incomplete_stamp FROM stale_stamps(scope.kind, fields, is_exact => false) LIMIT 1;
  IF FOUND THEN
    RETURN NEXT;
  ELSIF output = 'count' THEN
    limits.max_rows := NULL;
    SELECT count(*) INTO total FROM find_matches(scope, equalities, limits);
    RETURN NEXT;
  ELSIF output = 'ids' THEN
    RETURN QUERY SELECT value, id, 0::bigint, NULL::text, NULL::bytea, NULL::bigint, NULL::text
      FROM find_matches(scope, equalities, limits);
  ELSE
    RETURN QUERY SELECT value, id, CASE WHEN fits THEN version END, type, CASE WHEN fits THEN state END,
        NULL::bigint, NULL::text
      FROM (
        SELECT *, sum(length(state)) OVER (ROWS UNBOUNDED PRECEDING) - length(state) < limits.max_bytes AS fits
          FROM find_matches(scope, equalities, limits) matched,
            LATERAL (SELECT version, type, state FROM actors WHERE id = matched.id OFFSET 0) actor) page;
  END IF;
END $$ LANGUAGE plpgsql;

-- The store lease; see durable/storage/lease/. The nodes decide, and these functions only compare, set
-- and renew. Keys, ids and tickets are unsigned numbers in the nodes, so they can be negative here.

CREATE TYPE lease_node AS (process bigint, name text, address text, datacenter text, cluster bigint);

CREATE TYPE lease_condition AS (
  epoch bigint,
  epoch_token bigint,
  server bigint,  -- 0 for any
  unrenewed bigint[],
  renewals bigint[]  -- of each of these processes
);

CREATE TYPE lease_record AS (
  datacenter text,
  cluster bigint,
  epoch bigint,
  epoch_token bigint,
  lease_nanoseconds bigint,
  arbiter bigint,
  members bigint[],
  tickets bigint[]
);

-- Finds the live version of a row without reading those that an old snapshot keeps. The planner inlines it.
CREATE FUNCTION last_exchange(wanted bigint) RETURNS SETOF lease_exchanges STABLE AS $$
  SELECT * FROM {schema}.lease_exchanges WHERE process = wanted ORDER BY serial DESC LIMIT 1
$$ LANGUAGE sql;

-- Returns the names of the members whose last renewal still lasts by the server's clock, or NULL.
CREATE FUNCTION serving_nodes() RETURNS text STABLE AS $$ BEGIN
  RETURN (SELECT string_agg(coalesce(nullif(node.name, ''), node.address), ', ' ORDER BY node.name)
    FROM {schema}.meta, {schema}.lease_nodes node, {schema}.last_exchange(node.process) latest
    WHERE node.process = ANY (members) AND latest.renewed_at > {schema}.after(-lease_nanoseconds / 1e6));
END $$ LANGUAGE plpgsql;

-- The part of `guard` for a request that it cannot admit at a glance. After the SQLSTATE 55L01, a node
-- keeps its session. It leaves a server that has been rewound, because that may be a former primary.
CREATE FUNCTION guard_lease(has_pass bool, seen_epoch bigint, stored_epoch bigint) RETURNS void STABLE AS $$ BEGIN
  IF has_pass AND seen_epoch > stored_epoch THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE =
      format('the store has been rewound from epoch %s of its lease to epoch %s', seen_epoch, stored_epoch);
  ELSIF seen_epoch IS NOT NULL THEN
    RAISE SQLSTATE '55L01' USING MESSAGE = 'this node does not hold the store lease'
      || (SELECT coalesce(': it could not renew it in time, or is a standby; then use --dc '
        || nullif(datacenter, ''), '') FROM {schema}.meta);
  ELSIF {schema}.serving_nodes() IS NOT NULL THEN
    RAISE SQLSTATE '55L01' USING MESSAGE = format('a cluster serves the store, with the nodes %s; join it, '
      'or give this node its own state.postgres.schema; in a fresh copy of its database, wait some seconds',
      {schema}.serving_nodes());
  END IF;
END $$ LANGUAGE plpgsql;

-- Keeps a change of the record from overlapping other exchanges, whose renewals it would not see.
CREATE FUNCTION lock_lease(changes bool) RETURNS void AS $$ BEGIN
  IF changes THEN
    PERFORM pg_advisory_xact_lock(hashtext('goakt.lease'), hashtext('{schema}'));
  ELSE
    PERFORM pg_advisory_xact_lock_shared(hashtext('goakt.lease'), hashtext('{schema}'));
  END IF;
END $$ LANGUAGE plpgsql;

CREATE FUNCTION change_lease(expected lease_condition, fresh lease_record, server bigint) RETURNS void AS $$ BEGIN
  UPDATE meta SET (datacenter, cluster, epoch, epoch_token, lease_nanoseconds, arbiter, members, tickets) = ROW(fresh.*)
  WHERE epoch = expected.epoch AND epoch_token = expected.epoch_token AND expected.server IN (0, server)
    AND NOT EXISTS (
      SELECT FROM unnest(expected.unrenewed, expected.renewals) seen (process, renewals)
      WHERE seen.renewals <> coalesce((SELECT renewals FROM last_exchange(seen.process)), 0));
END $$ LANGUAGE plpgsql;

-- The first statement locks the node's row even if it writes no new version.
CREATE FUNCTION note_exchange(own lease_node, renews bool) RETURNS void AS $$ BEGIN
  INSERT INTO lease_nodes AS node (process, name, address, datacenter, cluster) VALUES (own.*)
  ON CONFLICT (process) DO UPDATE
    SET name = own.name, address = own.address, datacenter = own.datacenter, cluster = own.cluster
    WHERE (node.name, node.address, node.datacenter, node.cluster) <> (own.name, own.address, own.datacenter, own.cluster);
  UPDATE lease_exchanges SET serial = serial + 1, seen_at = now(), renewals = renewals + renews::int,
    renewed_at = CASE WHEN renews THEN now() ELSE renewed_at END
  WHERE process = own.process AND serial = (SELECT serial FROM last_exchange(own.process));
  IF NOT FOUND THEN
    INSERT INTO lease_exchanges (process, serial, seen_at, renewals, renewed_at)
    VALUES (own.process, 1, now(), renews::int, CASE WHEN renews THEN now() END);
  END IF;
END $$ LANGUAGE plpgsql;

-- Removes the nodes that are no members, and that leave or have been silent since that time.
CREATE FUNCTION forget_nodes(leaving bigint, silent_since timestamptz) RETURNS void AS $$
DECLARE
  gone bigint;
BEGIN
  FOR gone IN
    SELECT node.process FROM meta, lease_nodes node
    WHERE node.process <> ALL (members)
      AND (node.process = leaving OR (SELECT seen_at FROM last_exchange(node.process)) < silent_since)
    FOR UPDATE OF node SKIP LOCKED
  LOOP
    DELETE FROM lease_nodes WHERE process = gone;
    DELETE FROM lease_exchanges WHERE process = gone;
  END LOOP;
END $$ LANGUAGE plpgsql;

-- Returns at least one row, and one for each process that is a member (`place`) or a node (`name`).
CREATE FUNCTION exchange_lease(caller text[], own lease_node, renews bool, leaves bool, retention_ms bigint,
  changes bool, expected lease_condition, fresh lease_record)
RETURNS TABLE (server bigint, datacenter text, cluster bigint, epoch bigint, epoch_token bigint,
  lease_nanoseconds bigint, arbiter bigint, process bigint, place bigint, ticket bigint,
  name text, address text, node_datacenter text, node_cluster bigint, renewals bigint, silence_ms bigint)
SET lock_timeout = '2s' AS $$ BEGIN
  PERFORM guard(caller);
  PERFORM lock_lease(changes);
  server := hashtextextended(current_history(), 0) | 1;
  IF changes THEN PERFORM change_lease(expected, fresh, server); END IF;
  PERFORM note_exchange(own, renews);
  PERFORM forget_nodes(CASE WHEN leaves THEN own.process END, after(-retention_ms));
  RETURN QUERY
    SELECT server, meta.datacenter, meta.cluster, meta.epoch, meta.epoch_token, meta.lease_nanoseconds, meta.arbiter,
      coalesce(member.process, node.process), member.place, member.ticket,
      node.name, node.address, node.datacenter, node.cluster, latest.renewals,
      greatest(0, extract(epoch FROM now() - latest.seen_at) * 1000)::bigint
    FROM meta LEFT JOIN (
      unnest(meta.members, meta.tickets) WITH ORDINALITY member (process, ticket, place)
      FULL JOIN lease_nodes node ON node.process = member.process) ON true
    LEFT JOIN last_exchange(node.process) latest ON true
    ORDER BY member.place;
END $$ LANGUAGE plpgsql;

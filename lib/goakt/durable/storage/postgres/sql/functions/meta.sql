-- Which nodes may use the store.
--
-- Each function that nodes call has the parameter `caller`, with four texts: the id of the store that
-- the node expects, the name of its actor system (empty for a tool), its schema version, and the id of
-- the server that it has examined (0 for any). A request that is subject to the store lease also has a
-- ticket, which may be 0, and that of a cluster's member then has the highest epoch that it has seen. A
-- seventh text marks a read of a standby datacenter, which needs no ticket.

-- Returns why the store does not admit a caller, or NULL.
CREATE FUNCTION caller_problem(expected_store uuid, own_system text, own_version int) RETURNS text STABLE AS $$
  SELECT CASE
    WHEN store <> expected_store THEN format('the store has the id %s instead of %s', store, expected_store)
    WHEN own_version < oldest_version THEN
      format('the store has schema version %s, which nodes of schema version %s cannot use; upgrade this node',
        layout, own_version)
    WHEN own_version > layout THEN
      format('the store has schema version %s, and has yet to be migrated to version %s', layout, own_version)
    WHEN own_system NOT IN ('', system) THEN
      format('the store belongs to the actor system "%s", not to "%s"; give each system its own '
        'state.postgres.schema, or take the store over with goaktctl state reassign', system, own_system)
  END FROM {schema}.meta
$$ LANGUAGE sql;

-- Fails unless the caller may use the store on this server. It is part of every request, because
-- settings and the store's system can change, and a pooler can change the server. It reads one page,
-- because `meta` changes only with the members of the cluster.
--
-- All schema versions must keep this signature, so that older nodes learn why they are refused.
CREATE FUNCTION guard(caller text[]) RETURNS bool STABLE AS $$
DECLARE
  admitted record;
BEGIN
  SELECT store, system, oldest_version, layout, epoch, tickets, generation, tableoid AS meta_table
  INTO STRICT admitted FROM {schema}.meta;
  IF caller[1]::uuid <> admitted.store OR caller[2] NOT IN ('', admitted.system)
      OR caller[3]::int NOT BETWEEN admitted.oldest_version AND admitted.layout
      OR {schema}.server_problem() IS NOT NULL THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE =
      coalesce({schema}.caller_problem(caller[1]::uuid, caller[2], caller[3]::int), {schema}.server_problem());
  END IF;
  IF caller[4]::bigint NOT IN (0, {schema}.server_id(admitted.meta_table, admitted.generation)) THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE = 'the session leads to another server than before';
  END IF;
  IF (CASE cardinality(caller)
      WHEN 5 THEN cardinality(admitted.tickets) > 0
      WHEN 6 THEN caller[5]::bigint <> ALL (admitted.tickets) OR caller[6]::bigint > admitted.epoch
      WHEN 7 THEN caller[6]::bigint > admitted.epoch END) THEN
    PERFORM {schema}.guard_lease(caller[5] <> '0' OR cardinality(caller) = 7, caller[6]::bigint, admitted.epoch);
  END IF;
  -- Only a warning tells that a commit has not reached the standby.
  IF current_setting('client_min_messages') = 'error' THEN
    PERFORM set_config('client_min_messages', 'warning', true);
  END IF;
  RETURN true;
END $$ LANGUAGE plpgsql;

-- Each new session calls this, which adds the checks that are too expensive for each request.
CREATE FUNCTION guard_session(caller text[]) RETURNS void STABLE AS $$ BEGIN
  PERFORM guard(caller);
  PERFORM check_sequences();
END $$ LANGUAGE plpgsql;

-- Refuses the nodes of schema version 1, which call this for each new connection.
CREATE FUNCTION guard(expected_store uuid) RETURNS bool STABLE AS $$
  SELECT {schema}.guard(ARRAY[expected_store::text, '', '1'])
$$ LANGUAGE sql;

-- Returns the name of the actor system that the store belongs to.
CREATE FUNCTION store_owner(caller text[]) RETURNS text STABLE AS $$ BEGIN
  PERFORM guard(caller);
  RETURN (SELECT system FROM meta);
END $$ LANGUAGE plpgsql;

-- Gives the store to an actor system, unless it belongs to one. Connections that start together wait
-- for the commit of the first.
CREATE FUNCTION claim_store(caller text[], new_system text) RETURNS void SET lock_timeout = '5s' AS $$ BEGIN
  PERFORM guard(caller);
  UPDATE meta SET system = new_system WHERE system = '';
END $$ LANGUAGE plpgsql;

-- The lease of another system ends at once. A store that no cluster serves also forgets its datacenter.
CREATE FUNCTION reassign_store(caller text[], new_system text) RETURNS void SET lock_timeout = '5s' AS $$ BEGIN
  PERFORM guard(caller);
  PERFORM lock_lease(true);
  UPDATE meta SET system = new_system, epoch = epoch + 1, cluster = 0, arbiter = 0, members = '{}', tickets = '{}'
  WHERE system <> new_system;
  IF FOUND THEN PERFORM forget_nodes(NULL, 'infinity'); END IF;
  UPDATE meta SET datacenter = '', epoch = epoch + 1 WHERE datacenter <> '' AND serving_nodes() IS NULL;
END $$ LANGUAGE plpgsql;

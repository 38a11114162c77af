-- The catalog of the application's types. Only nodes interpret it; see durable/catalog/type_catalog.h.

CREATE FUNCTION read_catalog(caller text[]) RETURNS bytea STABLE AS $$ BEGIN
  PERFORM guard(caller);
  RETURN coalesce((SELECT document FROM type_catalog WHERE is_only_row), '');
END $$ LANGUAGE plpgsql;

-- Returns false if another node has changed the catalog since the caller has read it.
CREATE FUNCTION replace_catalog(caller text[], expected bytea, replacement bytea) RETURNS bool AS $$ BEGIN
  PERFORM guard(caller);
  INSERT INTO type_catalog (document) VALUES (replacement)
    ON CONFLICT (is_only_row) DO UPDATE SET document = replacement WHERE type_catalog.document = expected;
  RETURN FOUND;
END $$ LANGUAGE plpgsql;
